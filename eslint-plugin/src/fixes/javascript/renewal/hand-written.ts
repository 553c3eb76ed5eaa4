/** Replaces a SET NX and its release by a renewing lease, which brings its own token. */
import { SHORTEST_TTL_MS } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { OpenFile } from '../../../project/open-file.js';
import type { Lock } from '../../../locks/index.js';
import { calleeName, functionOf, isOptionalChain } from '../../../semantic/ast.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { fileOf, textOf } from '../../../semantic/sources.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import { Obstacle, decline, type Caveat } from '../../plan/draft.js';
import { listsKeys } from '../../../project/key-search/mentions.js';
import { suitsRuntime, ttlOf } from '../lock/atomic-call.js';
import { identifyClient } from '../lock/client.js';
import { onlyDeletes } from '../lock/index.js';
import { findUses } from '../lock/uses.js';
import { isPure } from '../text/dead-code.js';
import type { Names } from '../text/names.js';
import { bindLease, releaseLease } from './replies.js';
import { findSection, isAcquiredAt, type RenewingLease } from './section.js';

export function swapInLease(file: OpenFile, names: Names, lock: Lock, command: RedisCommand): RenewingLease {
  const { call, op, options, receiver, keys, value } = command;
  if (op !== 'set' || options.get || options.hidden || !value || !isPure(value))
    decline('otherCommand', call);
  if (!options.nx) decline('withoutNx', call);
  const { certainty } = identifyClient(command);
  const [key] = keys;
  if (!receiver || !key || isOptionalChain(call)) decline('otherClient', call);
  const ttl = ttlOf({ command, wrappers: [] }) ?? decline('unknownDuration', call);
  // Redis refuses a missing TTL among the arguments too, but a client drops it from an object of options.
  const isTtlValid =
    ttl.suitsLease || (options.spelling === 'positional' && (lock.ttl?.ms ?? Infinity) >= SHORTEST_TTL_MS);
  if (!isTtlValid) decline('unknownDuration', call);
  if (!suitsRuntime(key)) decline('otherCommand', key);
  const { release, statement } = findSection(lock, call);
  const releasing = findPlainRelease(release);
  assertValueUnread(file, lock, command, value, release);
  const lease = bindLease(names, call, release, [
    names.import(call, 'tryAcquireLease'),
    [textOf(receiver), textOf(key), [ttl.text === 'ttlMs' ? ttl.text : `ttlMs: ${ttl.text}`, 'renew: true']],
  ]);
  const isHeldAt = (place: Node): boolean => isAcquiredAt(place, call);
  const caveats: Caveat[] = [{ change: 'runtimeErrors' }];
  if (listsKeys(fileOf(call))) caveats.push({ change: 'unknownUse' });
  if (certainty === 'guessed') caveats.push({ change: 'unknownClient' });
  return {
    acquire: call,
    name: lease.name,
    work: [statement.block],
    isHeldAt,
    reachesCallbacks: lease.isConstant,
    edits: [...lease.edits, ...releaseLease(releasing, lease.name, isHeldAt(release))],
    replaced: [call, release],
    caveats,
  };
}

/** A release that does more than remove this one key has to stay. */
function findPlainRelease(call: Node): RedisCommand {
  const command = fileOf(call).facts().commandOf.get(call) ?? decline('sentElsewhere', call);
  if (command.op === 'releaseLease') return command;
  identifyClient(command);
  const isPlain = ['del', 'delex', 'script'].includes(command.op) && onlyDeletes(command);
  return isPlain ? command : decline('otherCommand', call);
}

/** The lease stores another value, so nothing may depend on the old one. */
function assertValueUnread(
  file: OpenFile,
  lock: Lock,
  { call }: RedisCommand,
  value: Node,
  release: Node,
): void {
  const variable = bindingOf(value);
  const isLocal = variable?.scope.variableScope.block === functionOf(call);
  const read =
    variable && isLocal && readsOf(variable).find((one) => !contains(call, one) && !contains(release, one));
  if (read) decline('ownerRead', read);
  const source = resolve(value);
  // To other code, one random token is as good as another.
  if (
    lock.token.isUnique &&
    source.type === 'CallExpression' &&
    contains(functionOf(call) ?? call, source) &&
    calleeName(source) !== 'stringify'
  )
    return;
  const { uses, readers, gaps } = findUses(file, lock);
  const reader = uses.find(
    (use) =>
      use.call !== release &&
      use.role !== 'acquire' &&
      use.role !== 'testExists' &&
      (use.role !== 'release' || use.isAtomic),
  );
  if (reader) decline('ownerRead', reader.call);
  if (readers[0]) throw new Obstacle('ownerRead', readers[0]);
  if (gaps[0]) throw new Obstacle('unknownUse', gaps[0]);
}
