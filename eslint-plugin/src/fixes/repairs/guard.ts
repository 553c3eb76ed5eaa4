/**
 * The step that makes a release or a renewal compare the owner.
 *
 *     await redis.del(key);          await releaseLease(redis, key, token);
 */
import { hasBooleanFlags, type ClientLibrary } from 'lockproof-engine/clients';
import { commandSpec } from 'lockproof-engine/commands';
import { functionOf } from '../../semantic/ast.js';
import { replyNode } from '../../semantic/commands.js';
import { isReplyTested } from '../../semantic/replies.js';
import { isCondition, isDropped, outcomeAt, testsOf } from '../../semantic/reply-uses.js';
import { fileOf, isTypeScript, locate, nodesIn, textOf } from '../../semantic/sources.js';
import { statementsAfter } from '../../semantic/statements.js';
import type { Text } from '../../support/text.js';
import type { CallExpression, Node } from '../../support/types.js';
import { installedMajor } from '../../workspace/packages.js';
import { isRuntimeInProduction, RUNTIME, supportsRuntime } from '../manifest.js';
import {
  checkReply,
  copyWrapper,
  findCallback,
  findWrapper,
  keepCallback,
  returnOutcome,
  writeIf,
} from './replace-command.js';
import { findChannel, inMilliseconds, quoteTtl, type Channel, type Site, type Ttl } from './sites.js';
import { giveUp, sentences, type Change, type Subject } from './step.js';
import {
  awaitingStatement,
  block,
  copyOf,
  HOLE,
  indexOfNewParameter,
  insertArgument,
  insertParameter,
  quoteAt,
  replaceStatement,
  rewriteRange,
} from './syntax.js';
import { COMMAND_STEPS as STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

/** How a command finds the owner in the stored value. */
interface Comparison {
  /** The field of a stored JSON record. */
  readonly field: string | null;
  /** True if the value is stored as JSON. */
  readonly isEncoded: boolean;
}

/** @param rewrites true for a renewal that stores its record again */
export function writeLua(
  role: 'release' | 'renew',
  field: string | null,
  { unit }: Pick<Ttl, 'unit'>,
  rewrites = false,
): string[] {
  const test = field
    ? [
        "local stored = redis.call('get', KEYS[1])",
        `if not stored or tostring(cjson.decode(stored).${field}) ~= ARGV[1] then return 0 end`,
      ]
    : ["if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end"];
  if (role === 'release') return [...test, "return redis.call('del', KEYS[1])"];
  return rewrites
    ? [...test, `redis.call('set', KEYS[1], ARGV[3], '${unit === 's' ? 'EX' : 'PX'}', ARGV[2])`, 'return 1']
    : [...test, `return redis.call('${unit === 's' ? 'expire' : 'pexpire'}', KEYS[1], ARGV[2])`];
}

/** What a process does when its renewal fails: it clears the flag that its acquire has set, and leaves the rest to the user. */
export function writeStop(
  acquires: readonly CallExpression[],
  renewal: Node,
  { lifetime }: Subject,
): string[] {
  const flags = (lifetime === 'leadership' ? acquires : []).flatMap((acquire) =>
    nodesIn(functionOf(acquire) ?? acquire).flatMap((node) => {
      if (node.type !== 'AssignmentExpression') return [];
      const isSet =
        textOf(node.right) === 'true'
          ? outcomeAt(node, acquire) === true
          : ['BinaryExpression', 'CallExpression', 'UnaryExpression'].includes(node.right.type) &&
            testsOf(acquire).some((test) => test.isPositive && test.node === node.right);
      return (isSet ? quoteAt(node.left, renewal) : null) ?? [];
    }),
  );
  const isComplete = flags.length > 0 && statementsAfter(renewal).length === 0;
  return [...new Set(flags.map((flag) => `${flag} = false;`)), ...(isComplete ? [] : [`// ${HOLE}`])];
}

export const describeStop = ({ lifetime }: Subject): Text =>
  lifetime === 'leadership' ? STEPS.stepDown : STEPS.stopWork;

const isWrite = ({ record }: Site): boolean => commandSpec(record.name ?? '')?.kind === 'write';

function hasOtherKeys({ call, key, record }: Site): boolean {
  const list = key?.parent?.type === 'ArrayExpression' ? key.parent.elements : call.arguments;
  const last = list.findLast((one) => one !== findCallback(call));
  const isFirst =
    list[0] === key || list.some((one) => one && textOf(one).toLowerCase().includes(`'${record.name}'`));
  return record.role === 'release' && (last !== key || !isFirst);
}

export class GuardWriter {
  private readonly writer: StepWriter;
  private readonly subject: Subject;
  private readonly site: Site;
  private readonly comparison: Comparison;
  private readonly channel: Channel;
  private readonly isRelease: boolean;
  private readonly key: string;
  private readonly ttl: Ttl;
  private readonly onFailure: readonly string[];

  constructor(
    writer: StepWriter,
    subject: Subject,
    site: Site,
    comparison: Comparison,
    acquires: readonly Site[],
  ) {
    this.writer = writer;
    this.subject = subject;
    this.site = site;
    this.comparison = comparison;
    this.channel = findChannel(site, subject.style);
    this.isRelease = site.record.role === 'release';
    this.key = copyOf(site.key ?? giveUp('no key'));
    this.ttl = quoteTtl(site, subject.style);
    this.onFailure = this.isRelease
      ? [`console.warn('The lock had expired:', ${this.key});`]
      : writeStop(
          acquires.map(({ own }) => own),
          site.own,
          subject,
        );
  }

  /** @param owner null if only the user can get it there */
  write(owner: string | null): void {
    const { writer, site, isRelease, channel } = this;
    const lacksTtl = !isRelease && this.ttl.text === HOLE;
    const isApart = channel.isQueued || hasOtherKeys(site);
    if (site.own !== site.call) {
      if (lacksTtl || isApart) giveUp('the wrapper');
      this.writeInWrapper(owner);
    } else if (owner && !lacksTtl && !isApart)
      writer.write(this.replaceCommand(owner), [
        isRelease ? STEPS.replaceRelease : STEPS.replaceRenewal,
        !isRelease && describeStop(this.subject),
      ]);
    else {
      const leaseCall = this.writeLeaseCall(owner ?? HOLE);
      const text = sentences(
        channel.isQueued ? STEPS.leavePipeline : isApart ? STEPS.leaveOtherKeys : STEPS.replaceBy,
        !owner && STEPS.fillOwner,
        lacksTtl && STEPS.fillTtl,
        isRelease ? !leaseCall && STEPS.logLoss : describeStop(this.subject),
      );
      const call = leaseCall ?? this.writeScriptCall(owner ?? HOLE);
      writer.say({ text, data: { call }, places: [site.record] });
    }
  }

  private encode(owner: string): string {
    return this.comparison.isEncoded ? `JSON.stringify(${owner})` : owner;
  }

  /** Null where the runtime cannot be used, or where code depends on the reply. */
  private writeLeaseCall(owner: string): string | null {
    const { writer, site, channel, subject, isRelease } = this;
    const file = fileOf(site.call);
    const hasRuntime =
      subject.style.hasScripts &&
      subject.style.hasPromises &&
      isRuntimeInProduction(file.path) &&
      supportsRuntime(file);
    // A renewal that nobody awaits would leave the runtime's rejection unhandled.
    const fits = isRelease ? channel.isQueued || isDropped(site.call) : !!awaitingStatement(site.call);
    if (!hasRuntime || !fits || !channel.client || this.comparison.field || findCallback(site.call))
      return null;
    const operands = [
      channel.client,
      this.key,
      this.encode(owner),
      ...(isRelease ? [] : [inMilliseconds(this.ttl)]),
    ];
    return `${writer.import(site.call, isRelease ? 'releaseLease' : 'renewLease', RUNTIME)}(${operands.join(', ')})`;
  }

  private writeScriptCall(owner: string): string {
    const { writer, site, isRelease, ttl } = this;
    if (!this.subject.style.hasScripts) giveUp('no scripts');
    const { field } = this.comparison;
    const record = field && isWrite(site) ? copyOf(site.value ?? giveUp('no record')) : null;
    const lua = writeLua(isRelease ? 'release' : 'renew', field, ttl, !!record).join('\n  ');
    const script = writer.define(
      site.call,
      isRelease ? 'RELEASE_LOCK' : 'RENEW_LOCK',
      (name) => `const ${name} = \`\n  ${lua}\`;`,
      lua,
    );
    const renewal = [ttl.text === HOLE ? HOLE : `String(${ttl.text})`, ...(record ? [record] : [])];
    return this.channel.evaluate(script, this.key, [this.encode(owner), ...(isRelease ? [] : renewal)]);
  }

  private replaceCommand(owner: string): Change {
    const { writer, isRelease, onFailure, channel, subject } = this;
    const { call } = this.site;
    if (!subject.style.hasScripts) return this.watch(owner);
    const leaseCall = this.writeLeaseCall(owner);
    // The runtime records a lost lease by itself.
    if (leaseCall && isRelease) return keepCallback(call, leaseCall);
    const send = leaseCall ?? this.writeScriptCall(owner);
    const isUsed = findCallback(call) ? testsOf(call).length > 0 && !isDropped(call) : !isDropped(call);
    if (!isUsed || (isRelease && !isReplyTested(call)))
      return checkReply(writer, call, send, {
        name: isRelease ? 'released' : 'renewed',
        onFailure,
        needsCallback: channel.needsCallback,
      });
    if (isWrite(this.site))
      return findCallback(call)
        ? giveUp('the reply of a SET')
        : keepCallback(call, `${send}.then((renewed) => (renewed ? 'OK' : null))`);
    const isBoolean =
      !isRelease &&
      hasBooleanFlags(subject.style.library as ClientLibrary, installedMajor(fileOf(call).path, 'redis'));
    const needsType =
      (isBoolean === true || isTypeScript(call)) && !findCallback(call) && !isCondition(replyNode(call));
    return keepCallback(call, needsType ? `${send}.then(${isBoolean ? 'Boolean' : 'Number'})` : send);
  }

  /** For a platform without EVAL. */
  private watch(owner: string): Change {
    const { writer, site, key, ttl, isRelease } = this;
    const [statement, { client }, { field }] = [awaitingStatement(site.call), this.channel, this.comparison];
    if (!statement?.parent || !client || isWrite(site)) giveUp('no transaction');
    const [transaction, result] = ['transaction', isRelease ? 'released' : 'renewed'].map((name) =>
      writer.declare(statement.parent, name),
    );
    const stored = `(await ${client}.get(${key}))`;
    const seconds = ttl.unit === 's' ? ttl.text : `Math.ceil((${ttl.text}) / 1000)`;
    return replaceStatement(statement, [
      `const ${transaction} = await ${client}.watch(${key});`,
      `let ${result} = false;`,
      `${block(
        `if (${field ? `JSON.parse(${stored} ?? '{}').${field}` : stored} === ${this.encode(owner)})`,
        [
          `await ${transaction}.multi();`,
          `await ${transaction}.${isRelease ? `del(${key})` : `expire(${key}, ${seconds})`};`,
          `${result} = Boolean((await ${transaction}.exec())?.length);`,
        ],
      )} else await ${transaction}.unwatch();`,
      writeIf(`!${result}`, this.onFailure),
    ]);
  }

  private writeInWrapper(owner: string | null): void {
    const { writer, site, isRelease, onFailure } = this;
    const wrapper = findWrapper(site);
    const { commandOf } = fileOf(wrapper).facts();
    if (nodesIn(wrapper).some((node) => node !== site.call && commandOf.has(node)))
      giveUp('a wrapper with several commands');
    const rename = copyWrapper(writer, site, 'IfOwner', () => {
      const name = writer.declare(wrapper, 'token', 'owner');
      const command = isRelease
        ? [this.replaceCommand(name)]
        : returnOutcome(site.call, this.writeScriptCall(name));
      return [...insertParameter(wrapper, name), ...command];
    });
    const call = rewriteRange(site.own, site.own.range, [
      rename,
      insertArgument(site.own, indexOfNewParameter(wrapper), owner ?? HOLE),
    ]);
    const stop = !isRelease && describeStop(this.subject);
    if (!owner) {
      const places = [locate(site.own)];
      writer.say({
        text: sentences(STEPS.replaceBy, STEPS.fillOwner, stop),
        data: { call: call.text },
        places,
      });
    } else if (isRelease || !isDropped(site.own)) writer.write(call, [STEPS.callCopy, stop]);
    else
      writer.write(checkReply(writer, site.own, call.text, { name: 'renewed', onFailure }), [
        STEPS.callCopy,
        stop,
      ]);
  }
}
