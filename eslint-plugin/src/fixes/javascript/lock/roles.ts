/** Decides what a command on the lock's key does to the lock. */
import type { LockCall, Lock } from '../../../locks/index.js';
import { calledOn, functionOf } from '../../../semantic/ast.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { activationOf } from '../../../semantic/functions.js';
import { isEquality, otherOperand, readsOfReply, testsPresence } from '../../../semantic/reply-uses.js';
import { evaluateString, identityOf } from '../../../semantic/strings.js';
import { textOf } from '../../../semantic/sources.js';
import { parsesValue } from './generic-wrappers.js';
import type { Use } from './uses.js';

interface Description {
  readonly role: Use['role'];
  readonly value?: Node | null | undefined;
  readonly isAtomic?: boolean;
}

export function describeCommand(
  command: RedisCommand,
  call: CallExpression,
  executed: { act: LockCall; lock: Lock } | undefined,
): Description {
  switch (command.op) {
    case 'set':
    case 'setnx':
    case 'setex':
      return { role: command.options.nx ? 'acquire' : 'overwrite', value: command.value };
    case 'acquireHelper':
      return { role: 'acquire', value: command.value };
    case 'releaseHelper':
    case 'renewHelper':
      return command.args[0]
        ? { role: command.op === 'renewHelper' ? 'renew' : 'release', value: command.args[0], isAtomic: true }
        : { role: 'unknown' };
    case 'del':
      return { role: 'release' };
    case 'expire':
      return { role: 'renew' };
    case 'get':
      return command.callback || command.queued ? { role: 'readValue' } : describeRead(call);
    case 'mget':
      return { role: 'readValue' };
    case 'delex':
      return { role: 'release', value: command.args.at(-1), isAtomic: true };
    case 'releaseLease':
    case 'renewLease':
      if (command.call.arguments.length < 3) return { role: 'testExists' };
      return {
        role: command.op === 'renewLease' ? 'renew' : 'release',
        value: command.call.arguments[2],
        isAtomic: true,
      };
    case 'script':
      return describeScript(command, executed);
    // A lease brings its own token, and depends only on whether the key exists.
    case 'acquireLease':
    case 'withLock':
    case 'exists':
    case 'watch':
      return { role: 'testExists' };
    default:
      return { role: 'unknown' };
  }
}

function describeRead(call: CallExpression): Description {
  const [read, another] = readsOfReply(call).filter((node) => !testsPresence(node));
  if (!read) return { role: 'testExists' };
  return !another && isEquality(read.parent)
    ? { role: 'compareOwner', value: otherOperand(read.parent, read) }
    : { role: 'readValue' };
}

function describeScript(
  { script, args, call }: RedisCommand,
  executed: { act: LockCall; lock: Lock } | undefined,
): Description {
  const [first] = call.arguments;
  const text = script?.text ?? (first ? identityOf(evaluateString(first)) : '');
  if (/^\s*(?:return\s+)?redis\.call\(\s*['"](?:del|unlink)['"]\s*,\s*KEYS\[1\]\s*\);?\s*$/i.test(text))
    return { role: 'release' };
  if (/cjson|string\.|:(?:sub|match|find)\b|tonumber\((?!ARGV)/.test(text)) return { role: 'readValue' };
  if (/['"]p?set(?:nx|ex)?['"]/i.test(text) || (executed && !executed.act.compares))
    return { role: 'unknown' };
  const compared = /[=~]=\s*ARGV\[(\d)\]|ARGV\[(\d)\]\s*[=~]=/.exec(text);
  const position = Number(compared?.[1] ?? compared?.[2] ?? (executed && args.length === 1 ? 1 : 0));
  const value = args[position - 1];
  // The value may also be published or stored, and is then more than a token.
  if (!value || text.split(`ARGV[${position}]`).length > 2) return { role: 'unknown' };
  const releases = executed
    ? executed.lock.releases.includes(executed.act)
    : /['"](?:del|unlink)['"]/i.test(text);
  return { role: releases ? 'release' : 'renew', value, isAtomic: true };
}

/** Roles that depend on the acquire. */
export function refineRole(use: Use, all: readonly Use[]): Use {
  const acquires = all.filter(({ role }) => role === 'acquire');
  const { role, value, command, call } = use;
  if (
    role === 'overwrite' &&
    value &&
    (command.op === 'setex' || command.options.ttl) &&
    !command.options.get
  ) {
    const storesSame = acquires.some(
      (acquire) =>
        acquire.value && identityOf(evaluateString(acquire.value)) === identityOf(evaluateString(value)),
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
        all[all.indexOf(acquire) + 1] === use &&
        activationOf(acquire.call) === activationOf(call),
    );
  return completesAcquire ? { ...use, role: 'testExists' } : use;
}

/** A function that acquires and releases on one client, and also deletes on another, may talk to two servers. */
function isOnSecondClient({ call }: Use, all: readonly Use[]): boolean {
  const clientOf = (one: CallExpression): string => textOf(calledOn(one) ?? one.callee);
  const others = all.filter(
    (use) => functionOf(use.call) === functionOf(call) && clientOf(use.call) !== clientOf(call),
  );
  return ['acquire', 'release'].every((role) => others.some((use) => use.role === role));
}
