/**
 * The step that makes a release or a renewal compare the owner.
 *
 *     await redis.del(key);          await releaseLease(redis, key, token);
 */
import { hasBooleanFlags, type ClientLibrary } from 'lockproof-engine/clients';
import { commandSpec } from 'lockproof-engine/commands';
import { RUNTIME } from '../../workspace/manifests.ts';
import { findAwaitingStatement } from '../../project/description/uses/check-branches.ts';
import { functionOf } from '../../semantic/syntax/ast.ts';
import { replyNode } from '../../semantic/redis/commands.ts';
import { isReplyTested } from '../../semantic/flow/replies.ts';
import { isCondition, isDropped, outcomeAt, testsOf } from '../../semantic/flow/reply-uses.ts';
import { fileOf, isTypeScript, nodesIn, textOf } from '../../semantic/sources.ts';
import { statementsAfter } from '../../semantic/syntax/statements.ts';
import type { Node } from '../../support/types.ts';
import { installedMajor } from '../../workspace/packages.ts';
import { writeCall } from '../javascript/text/edits.ts';
import { isRuntimeInProduction, supportsRuntime } from '../manifest.ts';
import type { Owner } from './owner.ts';
import { checkReply, findCallback, keepCallback, writeIf, type Check } from './replace-command.ts';
import { asWord, findChannel, inMilliseconds, unitOf, type Channel, type Site } from './sites.ts';
import { giveUp, sentences, type Change, type Subject } from './step.ts';
import { copyOf, HOLE, indent, quoteAt, replace, replaceStatement } from './syntax.ts';
import { STEPS } from './texts.ts';
import type { StepWriter } from './writer.ts';

/** A release or a renewal, with what its new code depends on. */
interface Guard extends Site, Check {
  readonly writer: StepWriter;
  readonly channel: Channel;
  readonly isRelease: boolean;
  /** The field of a stored JSON record that holds the owner. */
  readonly field: string | null;
}

export const LUA_OWNER_TEST = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end";
export const LUA_RELEASE = "return redis.call('del', KEYS[1])";

/** @param rewrites true for a renewal that stores its record again */
function writeLua({ isRelease, field, channel: { ttl } }: Guard, rewrites: boolean): string[] {
  const test = field
    ? [
        "local stored = redis.call('get', KEYS[1])",
        `if not stored or tostring(cjson.decode(stored).${field}) ~= ARGV[1] then return 0 end`,
      ]
    : [LUA_OWNER_TEST];
  if (isRelease) return [...test, LUA_RELEASE];
  return rewrites
    ? [...test, `redis.call('set', KEYS[1], ARGV[3], '${unitOf(ttl)}', ARGV[2])`, 'return 1']
    : [...test, `return redis.call('${ttl.unit === 's' ? 'expire' : 'pexpire'}', KEYS[1], ARGV[2])`];
}

/** What a process does when its renewal fails: it clears the flag that its acquire has set, and leaves the rest to the user. */
export function writeStop(acquires: readonly Site[], renewal: Node, { lifetime }: Subject): string[] {
  const flags = (lifetime === 'leadership' ? acquires : []).flatMap(({ own: acquire }) =>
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

const isWrite = ({ record }: Site): boolean => commandSpec(record.name ?? '')?.kind === 'write';

function hasOtherKeys({ call, key, record }: Site): boolean {
  const list = key?.parent?.type === 'ArrayExpression' ? key.parent.elements : call.arguments;
  const last = list.findLast((one) => one !== findCallback(call));
  const isFirst =
    list[0] === key || list.some((one) => one && textOf(one).toLowerCase().includes(`'${record.name}'`));
  return record.role === 'release' && (last !== key || !isFirst);
}

export function writeGuard(
  writer: StepWriter,
  site: Site,
  acquires: readonly Site[],
  { code: owner, field }: Owner,
): void {
  const channel = findChannel(writer, site);
  const { key, ttl } = channel;
  const isRelease = site.record.role === 'release';
  const check = isRelease
    ? { name: 'released', onFailure: [`console.warn('The lock had expired:', ${key});`] }
    : { name: 'renewed', onFailure: writeStop(acquires, site.own, writer.subject) };
  const guard = { ...site, ...check, writer, channel, isRelease, field };
  const stop = !isRelease && (writer.subject.lifetime === 'leadership' ? STEPS.stepDown : STEPS.stopWork);
  if (!isRelease && ttl.text === HOLE) giveUp('no TTL');
  if (hasOtherKeys(site)) giveUp('a DEL of several keys');
  const text = sentences(isRelease ? STEPS.replaceRelease : STEPS.replaceRenewal, stop);
  writer.write(replaceCommand(guard, owner), text);
}

/** Null where the runtime cannot be used, or where code depends on the reply. */
function writeLeaseCall(guard: Guard, owner: string): string | null {
  const { writer, call, isRelease, field } = guard;
  const { client, key, ttl } = guard.channel;
  const { hasScripts, hasPromises } = writer.subject.style;
  const file = fileOf(call);
  const hasRuntime = hasScripts && hasPromises && isRuntimeInProduction(file.path) && supportsRuntime(file);
  // `renewLease` can reject, so it replaces only a renewal that is awaited.
  const fits = isRelease ? isDropped(call) : !!findAwaitingStatement(call);
  if (!hasRuntime || !fits || !client || field || findCallback(call)) return null;
  const callee = writer.import(call, isRelease ? 'releaseLease' : 'renewLease', RUNTIME);
  return writeCall(callee, [client, key, owner, ...(isRelease ? [] : [inMilliseconds(ttl)])]);
}

function writeScriptCall(guard: Guard, owner: string): string {
  const { writer, call, value, channel, isRelease, field } = guard;
  if (!writer.subject.style.hasScripts) giveUp('no scripts');
  const record = field && isWrite(guard) ? [copyOf(value ?? giveUp('no record'))] : [];
  const lua = writeLua(guard, record.length > 0).join('\n  ');
  const declare = (name: string): string => `const ${name} = \`\n  ${lua}\`;`;
  const script = writer.define(call, isRelease ? 'RELEASE_LOCK' : 'RENEW_LOCK', declare, lua);
  const renewal = isRelease ? [] : [asWord(channel.ttl.text), ...record];
  return channel.evaluate(script, [owner, ...renewal]);
}

function replaceCommand(guard: Guard, owner: string): Change {
  const { writer, call, isRelease, name, onFailure, channel } = guard;
  const { hasScripts, library } = writer.subject.style;
  if (!hasScripts) return replaceByTransaction(guard, owner);
  const leaseCall = writeLeaseCall(guard, owner);
  // The runtime records a lost lease by itself.
  if (leaseCall && isRelease) return keepCallback(call, leaseCall);
  const send = leaseCall ?? writeScriptCall(guard, owner);
  const isUsed = !isDropped(call) && (!findCallback(call) || testsOf(call).length > 0);
  if (!isUsed || (isRelease && !isReplyTested(call)))
    return checkReply(writer, call, send, { name, onFailure, needsCallback: channel.needsCallback });
  if (findCallback(call)) return isWrite(guard) ? giveUp('the reply of a SET') : keepCallback(call, send);
  if (isWrite(guard)) return replace(call, `${send}.then((renewed) => (renewed ? 'OK' : null))`);
  const isBoolean =
    !isRelease && hasBooleanFlags(library as ClientLibrary, installedMajor(fileOf(call).path, 'redis'));
  const needsType = (isBoolean === true || isTypeScript(call)) && !isCondition(replyNode(call));
  return replace(call, needsType ? `${send}.then(${isBoolean ? 'Boolean' : 'Number'})` : send);
}

/** A platform without EVAL compares the owner under WATCH. */
function replaceByTransaction(guard: Guard, owner: string): Change {
  const { writer, call, isRelease, field } = guard;
  const { client, key, ttl } = guard.channel;
  const statement = findAwaitingStatement(call);
  if (!statement?.parent || !client || isWrite(guard)) giveUp('no transaction');
  const transaction = writer.names.declare(statement.parent, 'transaction');
  const result = writer.names.declare(statement.parent, guard.name);
  const reply = `(await ${client}.get(${key}))`;
  const stored = field ? `JSON.parse(${reply} ?? '{}').${field}` : reply;
  const seconds = ttl.unit === 's' ? ttl.text : `Math.ceil((${ttl.text}) / 1000)`;
  return replaceStatement(statement, [
    `const ${transaction} = await ${client}.watch(${key});`,
    `let ${result} = false;`,
    `if (${stored} === ${owner}) {`,
    indent(`await ${transaction}.multi();`),
    indent(`await ${transaction}.${isRelease ? `del(${key})` : `expire(${key}, ${seconds})`};`),
    indent(`${result} = Boolean((await ${transaction}.exec())?.length);`),
    `} else await ${transaction}.unwatch();`,
    writeIf(`!${result}`, guard.onFailure),
  ]);
}
