/** Writes compare-and-delete and compare-and-expire: as a call of the runtime, or as the client's own `eval`. */
import { contains } from 'lockproof-engine/syntax';
import { calledOn, calleeName, functionOf, isOptionalChain, unwrap } from '../../../semantic/ast.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { replyNode } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { evaluateString, identityOf } from '../../../semantic/strings.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { fileOf, isTypeScript, nodesIn, textOf } from '../../../semantic/sources.js';
import { decline } from '../../plan/draft.js';
import {
  formatCall,
  insertBefore,
  operandText,
  statementStartingWith,
  stringLiteral,
} from '../text/edits.js';
import { clientText, identifyClient, type IdentifiedClient } from './client.js';
import { convertedBy, type TokenPlan, type TokenRef } from './token.js';
import { mayRejectUnhandled } from './unhandled.js';
import type { JavaScriptUse } from './uses.js';
import { liftOperand } from './generic-wrappers.js';

export interface AtomicCall {
  /** @param before the code in front of the call on its line */
  readonly write: (at: Node, before: string) => string;
  /** The property of the result that says whether it succeeded; empty if the result itself does. */
  readonly outcome: '.released' | '';
  /** The runtime records a lost lease by itself. */
  readonly recordsLoss: boolean;
  /** Guard for the generated call, such as `token`. Null if the call always runs. */
  readonly precondition: string | null;
}

export interface CallOptions {
  /** True if the code depends on an error from Redis. */
  readonly throws: boolean;
  /** True if a renewal sets the TTL that the lock was acquired with. */
  readonly keepsTtl: boolean;
  /** The name for one key, if the command acts on a list of them. */
  readonly element?: string | undefined;
}

/** @param mayBeMissing lets an empty string stand for a missing key */
const ifOwner = (command: string, mayBeMissing = false): string[] => [
  `\tif ${mayBeMissing ? "(redis.call('get', KEYS[1]) or '')" : "redis.call('get', KEYS[1])"} == ARGV[1] then`,
  `\t\treturn redis.call(${command})`,
  '\tend',
  '\treturn 0',
];

export function writeAtomicCall(
  plan: TokenPlan,
  use: JavaScriptUse,
  token: TokenRef,
  { throws, keepsTtl, element }: CallOptions,
): AtomicCall {
  const { call, command } = use;
  const { library, certainty } = identifyClient(command, use.wrappers.length > 0 || !!element);
  if (certainty === 'guessed') plan.caveats.push({ change: 'unknownClient', at: use });
  if (!element && mayBeList(use.key)) decline('severalKeys', call);
  const client = isOptionalChain(call) ? nameOptionalClient(plan, use) : clientText(use);
  const key = element ?? textOf(use.key);
  const newValue = use.role === 'overwrite' ? readNewValue(use, library) : null;
  const ttl = use.role !== 'release' ? (ttlOf(use) ?? decline('otherCommand', call)) : null;
  const conditions = isOptionalChain(call) ? [client] : [];
  // The runtime rejects when Redis stalls, where the client would have waited.
  const mayCrash = (!!ttl || throws) && mayRejectUnhandled(call);
  const prefersRuntime = !mayCrash && mayImportRuntime(fileOf(call)) && (!!element || suitsRuntime(use.key));
  // Only the runtime can tell how an unidentified client spells `eval`.
  if (!library || (!newValue && (token.isLease || prefersRuntime))) {
    if (mayCrash) plan.caveats.push({ change: 'runtimeErrors', at: use });
    const callee = plan.names.import(call, ttl ? 'renewLease' : 'releaseLease');
    const rest = ttl
      ? [ttl.text, ...(keepsTtl && ttl.suitsLease ? [] : [['exact: true']])]
      : throws
        ? [['throws: true']]
        : [];
    const args = [
      ...(token.isLease
        ? []
        : [
            command.receiver && client === `(${textOf(command.receiver)})`
              ? textOf(command.receiver)
              : client,
            key,
          ]),
      needsConversion(use, token, library) ? `String(${token.text})` : token.text,
      ...rest,
    ];
    return {
      write: (at, before) => formatCall(at, before, callee, args),
      outcome: ttl ? '' : '.released',
      recordsLoss: true,
      precondition: [...conditions, ...(narrowsToken(use, token) ? [token.text] : [])].join(' && ') || null,
    };
  }
  const [method, ...args] = writeScriptCall(plan, use, token, library, { ttl, newValue, key });
  return {
    write: (at, before) => formatCall(at, before, `${client}.${method}`, args),
    outcome: '',
    recordsLoss: false,
    precondition:
      [...conditions, ...(token.isNullable && !newValue ? [token.text] : [])].join(' && ') || null,
  };
}

/** TypeScript lets a GET's reply be compared with a header or an `unknown`, but the runtime takes neither. */
const needsConversion = (
  { call, guard }: JavaScriptUse,
  { isString, isLease }: TokenRef,
  library: IdentifiedClient['library'],
): boolean =>
  isTypeScript(call) &&
  !isString &&
  !isLease &&
  library !== 'upstash' &&
  !!guard?.owner &&
  calleeName(guard.read.command.call) === 'get' &&
  !mayHaveType(guard.owner, 'bytes');

/** True if other code behind the check relies on it to show that there is a token. */
const narrowsToken = ({ call, guard }: JavaScriptUse, { isNullable, text }: TokenRef): boolean =>
  isTypeScript(call) &&
  isNullable &&
  !!guard &&
  nodesIn(functionOf(call) ?? call).some(
    (node) => node.range[0] > guard.test.node.range[1] && !contains(call, node) && textOf(node) === text,
  );

/** The client of `client?.del(key)` is tested and then used, so one that a call or an index yields goes into a constant first. */
function nameOptionalClient(plan: TokenPlan, use: JavaScriptUse): string {
  const { call, command, guard } = use;
  const isComputed = (node: Node): boolean =>
    node.type === 'CallExpression' ||
    node.type === 'AwaitExpression' ||
    (node.type === 'MemberExpression' && node.computed);
  if (!command.receiver || !nodesIn(command.receiver).some(isComputed)) return clientText(use);
  const [statement, fn] = [statementStartingWith(replyNode(call)), functionOf(call)];
  if (!statement?.parent || guard || (fn && plan.twins.has(fn))) decline('computedClient', call);
  const name = plan.names.declare(statement.parent, 'client', 'lockClient');
  plan.edits.push(insertBefore(statement, `const ${name} = ${textOf(command.receiver)};`));
  return name;
}

export const mayBeList = (key: Node): boolean =>
  valuesOf(key).some(
    ({ node }) => node?.type === 'ArrayExpression' || (node?.type === 'CallExpression' && returnsList(node)),
  );

function returnsList(call: CallExpression): boolean {
  const [name, receiver] = [calleeName(call) ?? '', calledOn(call)];
  // Strings have these two methods too.
  if (name === 'slice' || name === 'concat') return !!receiver && mayHaveType(receiver, 'object');
  return (
    /^(?:map|flatMap|flat|keys|values|filter|split|sort|toSorted)$/.test(name) ||
    qualifiedNameOf(call.callee) === 'Array.from'
  );
}

interface ScriptOperands {
  readonly key?: string;
  readonly ttl?: Ttl | null;
  readonly newValue?: string | null;
}

/** The method and the arguments with which a client runs the script itself. Without a TTL, it is that of a release. */
export function writeScriptCall(
  plan: TokenPlan,
  { call, key: keyNode }: JavaScriptUse,
  token: TokenRef,
  library: NonNullable<IdentifiedClient['library']>,
  { ttl, newValue, key = textOf(keyNode) }: ScriptOperands = {},
): readonly [method: string, ...args: (string | readonly string[])[]] {
  const script = newValue
    ? plan.names.script(
        call,
        'UPDATE_LOCK_SCRIPT',
        ifOwner("'set', KEYS[1], ARGV[3], 'PX', ARGV[2]", token.isNullable),
      )
    : ttl
      ? plan.names.script(call, 'RENEW_LOCK_SCRIPT', ifOwner("'pexpire', KEYS[1], ARGV[2]"))
      : plan.names.script(call, 'RELEASE_LOCK_SCRIPT', ifOwner("'del', KEYS[1]"));
  // These two clients convert arguments themselves; the others accept only strings.
  const converts = library === 'upstash' || library === 'ioredis';
  const values = [
    token.isString || library === 'upstash' || (converts && !isTypeScript(call))
      ? token.text + (newValue && token.isNullable ? ` ?? ${stringLiteral(call, '')}` : '')
      : `String(${token.text})`,
    ...(ttl
      ? [
          converts
            ? ttl.text
            : Number.isInteger(Number(ttl.text))
              ? stringLiteral(call, ttl.text)
              : `String(${ttl.text})`,
        ]
      : []),
    ...(newValue ? [newValue] : []),
  ];
  const raw = [script, stringLiteral(call, '1'), key, ...values].join(', ');
  const forms = {
    ioredis: ['eval', script, '1', key, ...values],
    'node-redis': ['eval', script, [`keys: [${key}]`, `arguments: [${values.join(', ')}]`]],
    upstash: ['eval', script, `[${key}]`, `[${values.join(', ')}]`],
    glide: ['customCommand', `[${stringLiteral(call, 'EVAL')}, ${raw}]`],
    bun: ['send', stringLiteral(call, 'EVAL'), `[${raw}]`],
  } as const;
  if (library === 'lockproof' || library === 'redis-mock') decline('otherClient', call);
  return forms[library];
}

/** The value of a plain SET with a TTL. The runtime has no such command, so the client has to be known. */
function readNewValue(
  { call, command: { value, options }, wrappers }: JavaScriptUse,
  library: IdentifiedClient['library'],
): string {
  if (!library) decline('otherClient', call);
  if (!value || wrappers.length > 0 || options.get || options.hidden) decline('otherCommand', call);
  return hasType(value, 'string') ? textOf(value) : decline('valueType', value);
}

/** Clients take other keys than strings too. */
export const suitsRuntime = (key: Node): boolean => !mayHaveType(key, 'bytes', 'number', 'object');

/** The runtime refuses shorter leases. */
const MIN_LEASE_MS = 100;

interface Ttl {
  /** An expression in milliseconds. */
  readonly text: string;
  readonly identity: string;
  readonly suitsLease: boolean;
}

/** The TTL that an acquire or renewal sets; null for a deadline, and for an EXPIRE that is conditional or deletes. */
export function ttlOf({
  command: { options, args, call },
  wrappers,
}: Pick<JavaScriptUse, 'command' | 'wrappers'>): Ttl | null {
  const method = /^(p?)expire$/i.exec(calleeName(call) ?? '');
  const unit = method ? (method[1] ? 'ms' : 's') : options.ttl?.unit;
  const node = liftOperand(method ? call.arguments[1] : options.ttl?.node, wrappers);
  if (!node || options.hidden || (unit !== 's' && unit !== 'ms') || args.length > 1) return null;
  const identity = identityOf(evaluateString(node));
  const ms = Number(identity) * (unit === 's' ? 1000 : 1);
  if (ms <= 0) return null;
  const text =
    unit === 'ms'
      ? (writeNumber(node) ?? textOf(node))
      : unwrap(node).type === 'Literal'
        ? String(ms)
        : `${writeFactor(node)} * 1000`;
  return {
    text,
    identity: Number.isNaN(ms) ? identity + unit : String(ms),
    suitsLease: Number.isNaN(ms) ? unit === 's' && hasType(node, 'number', 'string') : ms >= MIN_LEASE_MS,
  };
}

/** Clients take a TTL as a string too, or do without one, but TypeScript multiplies only numbers. */
const writeNumber = (node: Node): string | null =>
  isTypeScript(node) && !hasType(node, 'number') ? `Number(${textOf(node)})` : null;

function writeFactor(seconds: Node): string {
  // A raw command takes only strings, as in `String(seconds)`.
  const inner = seconds.type === 'CallExpression' ? convertedBy(seconds) : null;
  if (inner && inner.type !== 'SpreadElement')
    return hasType(inner, 'number') ? writeFactor(inner) : `Number(${textOf(inner)})`;
  return (
    writeNumber(seconds) ??
    (seconds.type === 'BinaryExpression' && seconds.operator === '*' ? textOf(seconds) : operandText(seconds))
  );
}
