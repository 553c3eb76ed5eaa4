/** Decides what a command on the lock's key does to the lock. */
import type { LockCall, FileLock } from '../../../locks/index.ts';
import { calledOn, functionOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { batchOf, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { fallbackOf } from '../../../semantic/redis/optional-token.ts';
import { findGivenClient } from '../../../semantic/redis/runtime-calls.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { activationOf } from '../../../semantic/syntax/functions.ts';
import {
  holderOf,
  isDropped,
  isEquality,
  otherOperand,
  readsOfReply,
  testsPresence,
  withEmptyFallback,
} from '../../../semantic/flow/reply-uses.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { isConcatenation, logCallAround } from '../../../semantic/flow/trace.ts';
import { textOf } from '../../../semantic/sources.ts';
import { liftOperand, parsesValue } from './generic-wrappers.ts';
import type { JavaScriptUse } from './index.ts';
import { shapeOfKeepScript } from './keep-script.ts';
import { deletesBlindly, holeName, outlineScript } from 'lockproof-engine/lua';
import { propertyName } from 'lockproof-engine/syntax';
import { roleOfCommand } from '../../../semantic/redis/roles.ts';
import { isNamedAsLog, isSentence } from '../../../semantic/effects/logging.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { readsOf } from '../../../semantic/syntax/variables.ts';

interface Description {
  readonly role: JavaScriptUse['role'];
  readonly value?: Node | null | undefined;
  readonly isAtomic?: boolean;
}

/** A command that a run has sent, as the lock's record has it. */
interface Executed {
  readonly lockCall: LockCall;
  readonly lock: FileLock;
}

export function describeCommand(
  command: RedisCommand,
  call: CallExpression,
  key: Node,
  executed?: Executed,
): Description {
  const role = roleOfCommand(command);
  switch (command.op) {
    case 'releaseHelper':
    case 'renewHelper':
      return command.args[0] ? { role, value: command.args[0], isAtomic: true } : { role: 'unknown' };
    case 'get':
      return command.callback || command.queued ? { role } : describeRead(call);
    case 'getdel':
      return describeGetDel(command);
    case 'expire':
      return { role: deletesByExpiry(command) ? 'release' : role };
    case 'delex':
      return { role, value: command.args.at(-1), isAtomic: true };
    case 'script':
      return describeScript(command, key, executed);
    // A lease brings its own token, and depends only on whether the key exists.
    case 'releaseLease':
    case 'renewLease': {
      const value = command.call.arguments[2];
      return value ? { role, value, isAtomic: true } : { role: 'testExists' };
    }
    case 'acquireLease':
    case 'withLock':
      return { role: 'testExists' };
    default:
      return { role, value: command.value };
  }
}

/** True for a part of a log line. The message of an error does not count, because callers see it. */
function isOnlyLogged(node: Node): boolean {
  const call = logCallAround(node) ?? findMessageCall(node);
  return call?.parent?.type === 'ExpressionStatement';
}

/** A logger that cannot be resolved counts for a value within a sentence, from which no code would read it back. */
function findMessageCall({ parent: message }: Node): Node | null {
  return message?.type === 'TemplateLiteral' &&
    isSentence(message) &&
    message.parent.type === 'CallExpression' &&
    isNamedAsLog(message.parent)
    ? message.parent
    : null;
}

/** True for a GET whose reply is only parsed and asked for named fields. A further field makes no difference to it. */
export function readsOnlyFields({ call, command, wrappers }: JavaScriptUse): boolean {
  if (command.op !== 'get' || wrappers.length > 0 || command.callback || command.queued) return false;
  return readsOfReply(call).every((read) => {
    if (testsPresence(read)) return true;
    const parse = withDefault(read).parent;
    if (!parse || !isParsedAsJson(read)) return false;
    const record = withDefault(parse);
    if (record.parent?.type === 'VariableDeclarator' && record.parent.id.type === 'ObjectPattern')
      return record.parent.id.properties.every((one) => one.type === 'Property' && !one.computed);
    const holder = holderOf(record);
    return (holder ? readsOf(holder).map(wrapped) : [record]).every(
      (one) => testsPresence(one) || isAskedForField(one),
    );
  });
}

/** True for a GET whose reply only becomes a part of a message or of a result, such as "locked by …". No code of its function decides by it. */
export function onlyShowsValue({ call, command, wrappers }: JavaScriptUse): boolean {
  if (command.op !== 'get' || wrappers.length > 0 || command.callback || command.queued) return false;
  return readsOfReply(call).every((read) => {
    const { parent } = withDefault(read);
    return testsPresence(read) || (!!parent && (isConcatenation(parent) || parent.type === 'Property'));
  });
}

export function isParsedAsJson(read: Node): boolean {
  const { parent } = withDefault(read);
  return parent?.type === 'CallExpression' && qualifiedNameOf(parent.callee) === 'JSON.parse';
}

/** Widens a value to `value ?? other` and `test ? value : other`. */
function withDefault(value: Node): Node {
  const node = wrapped(value);
  const { parent } = node;
  return parent?.type === 'LogicalExpression' ||
    (parent?.type === 'ConditionalExpression' && parent.test !== node)
    ? withDefault(parent)
    : node;
}

const isAskedForField = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression' && ![null, 'token'].includes(propertyName(parent));

function describeRead(call: CallExpression): Description {
  const reads = readsOfReply(withEmptyFallback(call));
  const [read, another] = reads.filter((node) => !testsPresence(node) && !isOnlyLogged(node));
  if (!read) return { role: 'testExists' };
  return !another && isEquality(read.parent)
    ? { role: 'compareOwner', value: otherOperand(read.parent, read) }
    : { role: 'readValue' };
}

/** A GETDEL is a DEL if its reply is dropped, and tells of a lost lease if that is tested, or compared with the token. */
function describeGetDel({ call, callback, queued }: RedisCommand): Description {
  if (callback || queued) return { role: 'readValue' };
  if (isDropped(call)) return { role: 'release' };
  const [read, another] = readsOfReply(call);
  if (!read || another) return { role: 'readValue' };
  if (testsPresence(read)) return { role: 'release' };
  return isEquality(read.parent)
    ? { role: 'release', value: otherOperand(read.parent, read) }
    : { role: 'readValue' };
}

/** True for `expire(key, 0)` and a negative TTL. An option such as GT makes it conditional. */
function deletesByExpiry({ args: [ttl, option] }: RedisCommand): boolean {
  const time = ttl && !option ? resolve(ttl) : null;
  const negated = time?.type === 'UnaryExpression' && time.operator === '-' ? time.argument : null;
  if (negated) return negated.type === 'Literal' && Number.isInteger(negated.value);
  return time?.type === 'Literal' && time.value === 0;
}

function describeScript(command: RedisCommand, key: Node, executed?: Executed): Description {
  const { args, call } = command;
  const outline = outlineScript(scriptTextOf(command));
  const onKey = outline?.commandsOnKey(command.keys.indexOf(key) + 1);
  if (onKey?.every((kind) => kind === 'exists')) return { role: 'testExists' };
  if (outline && executed && executed.lockCall === executed.lock.acquire) {
    const position = findStoredArgument(executed.lock, call, args.length);
    const isOnlyStored = outline.argumentReads.filter((read) => read === position).length === 1;
    const ignoresValue =
      !outline.inspectsValue || onKey?.every((kind) => kind === 'exists' || kind === 'write');
    return isOnlyStored && ignoresValue
      ? { role: 'acquire', value: args[position - 1] }
      : { role: 'unknown' };
  }
  if (outline && outline.shape === shapeOfKeepScript() && args[0])
    return { role: 'renew', value: args[0], isAtomic: true };
  if (outline?.onlyDeletes) return { role: 'release' };
  const hasReleased = executed?.lock.releases.includes(executed.lockCall);
  if (executed && hasReleased && deletesAmongOtherWork(command, executed.lockCall.keyNode))
    return { role: 'release' };
  if (outline?.inspectsValue) return { role: 'readValue' };
  if (!outline || outline.commands.includes('write') || (executed && !executed.lockCall.compares))
    return { role: 'unknown' };
  // A script that is out of sight shows no commands, and a single one may be a conditional DEL.
  const readsValue = outline.commands.includes('read') || outline.commands.length <= 1;
  const position =
    outline.comparedArgument ??
    (executed && args.length === 1 && readsValue && !outline.hasModeArgument ? 1 : 0);
  const value = args[position - 1];
  // The value may also be published or stored, and is then more than a token.
  if (!value || outline.argumentReads.filter((read) => read === position).length > 1)
    return { role: 'unknown' };
  const releases = hasReleased ?? outline.commands.includes('delete');
  return { role: releases ? 'release' : 'renew', value, isAtomic: true };
}

/** True for a script that deletes the key blindly, and does more besides. */
export function deletesAmongOtherWork(command: RedisCommand, key: Node | null): boolean {
  const text = command.op === 'script' ? scriptTextOf(command) : '';
  const position = key ? command.keys.indexOf(key) + 1 : 0;
  return !!text && position > 0 && !outlineScript(text)?.onlyDeletes && deletesBlindly(text, position);
}

/** The position in ARGV of the value that a script has stored when it acquired the lock; 0 if it stores none of them as it is. */
function findStoredArgument({ commands }: FileLock, call: Node, count: number): number {
  const { command, effect } =
    commands.find((one) => one.command.site === call && ['acquire', 'write'].includes(one.effect.kind)) ?? {};
  const stored = command?.args.slice(-count).filter(({ id }) => id === effect?.keyState?.value.id) ?? [];
  return command && stored[0] && stored.length === 1 ? command.args.slice(-count).indexOf(stored[0]) + 1 : 0;
}

/** Also that of a script from another file; empty if no part of it is in sight. */
export function scriptTextOf({ script, call }: RedisCommand): string {
  const [argument] = call.arguments;
  if (script) return script.text;
  const parts = argument ? evaluateString(argument) : [];
  return parts.some((part) => 'text' in part)
    ? parts.map((part) => ('text' in part ? part.text : holeName(0))).join('')
    : '';
}

/** Roles that depend on the acquire. */
export function refineRole(use: JavaScriptUse, all: readonly JavaScriptUse[]): JavaScriptUse {
  const acquires = all.filter(({ role }) => role === 'acquire');
  const { role, value, command, call } = use;
  if (role === 'overwrite' && value && command.options.ttl && !command.options.get) {
    const identify = (stored: Node): string => identityOf(evaluateString(fallbackOf(stored)));
    const storesSame = acquires.some(
      (acquire) => acquire.value && identify(acquire.value) === identify(value),
    );
    return storesSame ? { ...use, role: 'renew' } : use;
  }
  if (role === 'testExists' && parsesValue(use)) return { ...use, role: 'readValue' };
  if (role === 'release' && isOnSecondClient(use, all)) return { ...use, role: 'unknown' };
  // The EXPIRE after SETNX is the second half of the acquire, and has a fix of its own.
  const completesAcquire =
    command.op === 'expire' &&
    acquires.some(
      (acquire) =>
        !acquire.command.options.ttl &&
        !acquire.command.options.hidden &&
        all[all.indexOf(acquire) + 1] === use &&
        [activationOf(acquire.call), acquire.command.callback].includes(activationOf(call)),
    );
  return completesAcquire ? { ...use, role: 'testExists' } : use;
}

/** A function that acquires and releases on one client, and also deletes on another, may talk to two servers. */
function isOnSecondClient(release: JavaScriptUse, all: readonly JavaScriptUse[]): boolean {
  const others = all.filter(
    (use) => functionOf(use.call) === functionOf(release.call) && nameClient(use) !== nameClient(release),
  );
  return [...Map.groupBy(others, nameClient).values()].some((uses) =>
    ['acquire', 'release'].every((role) => uses.some((use) => use.role === role)),
  );
}

/** The `redis` of `redis.del(key)`, of `releaseLease(redis, key, token)`, and of a function beside the request that sends either. */
function nameClient({ call, command, wrappers }: JavaScriptUse): string {
  const isOwnFunction = (calledOn(call)?.type ?? 'ThisExpression') === 'ThisExpression';
  const sent = isOwnFunction ? command.call : call;
  const sender = batchOf(calledOn(sent)) ?? sent;
  const client = findGivenClient(sender) ?? calledOn(sender) ?? sender.callee;
  return textOf((isOwnFunction ? liftOperand(client, wrappers) : null) ?? client);
}
