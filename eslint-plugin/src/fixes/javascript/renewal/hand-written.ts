/** Replaces a SET NX and its release by a renewing lease, which brings its own token. */
import { SHORTEST_TTL_MS } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { Lock } from '../../../locks/index.js';
import { calleeName, functionOf, isOptionalChain } from '../../../semantic/ast.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { asParameter } from '../../../semantic/functions.js';
import { fileOf, textOf } from '../../../semantic/sources.js';
import { hasType } from '../../../semantic/types.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import { Obstacle, decline } from '../../plan/draft.js';
import { listsKeys } from '../../../project/key-search/mentions.js';
import { suitsRuntime, ttlOf } from '../lock/atomic-call.js';
import { identifyClient } from '../lock/client.js';
import type { KeyUses, Use } from '../lock/uses.js';
import { isPure } from '../text/dead-code.js';
import { bindLease, type Call } from './replies.js';
import { assertInFinally, isAcquiredAt, type RenewingLease } from './section.js';
import type { TokenPlan } from '../lock/token.js';
import type { Release } from './release.js';
import { formatCall, statementOf } from '../text/edits.js';

export function swapInLease(
  plan: TokenPlan,
  lock: Lock,
  command: RedisCommand,
  found: KeyUses,
  release: Release,
): RenewingLease {
  const { call, value } = command;
  const [callee, args] = writeAcquire(plan, lock, command);
  const { block } = assertInFinally(call, release.anchor);
  const token = value && bindingOf(value);
  const reader =
    token?.scope.variableScope.block === functionOf(call) &&
    readsOf(token).find((read) => ![call, ...release.replaced].some((part) => contains(part, read)));
  if (reader) decline('ownerRead', reader);
  assertNoOtherReader(lock, found, command, release.command);
  const write = (before: string): string => formatCall(statementOf(call) ?? call, before, callee, args);
  const lease = bindLease(plan.names, call, release.replaced, write, false);
  const isHeldAt = (place: Node): boolean => isAcquiredAt(place, call);
  const releasing = release.write(lease.name, isHeldAt(release.anchor));
  plan.edits.push(...lease.edits, ...releasing);
  plan.replaced.push(call, ...release.replaced);
  return { acquire: call, name: lease.name, work: [block], isHeldAt, reachesCallbacks: lease.isConstant };
}

/** The call of the runtime that replaces a SET NX. */
export function writeAcquire({ names, caveats }: TokenPlan, lock: Lock, command: RedisCommand): Call {
  const { call, op, options, receiver, keys, value } = command;
  if (op !== 'set' || options.get || options.hidden || !value || !isPure(value))
    decline('otherCommand', call);
  if (!options.nx) decline('withoutNx', call);
  const { certainty } = identifyClient(command);
  const [key] = keys;
  if (!receiver || !key || isOptionalChain(call)) decline('otherClient', call);
  const ttl = ttlOf({ command, wrappers: [] }) ?? decline('unknownDuration', call);
  // Redis refuses a missing TTL among the arguments too, but a client drops it from an object of options.
  const isGiven = options.spelling === 'positional' || (!!options.ttl && hasType(options.ttl.node, 'number'));
  const isTtlValid = ttl.suitsLease || (isGiven && (lock.ttl?.ms ?? Infinity) >= SHORTEST_TTL_MS);
  if (!isTtlValid) decline('unknownDuration', call);
  if (!suitsRuntime(key)) decline('otherCommand', key);
  caveats.push({ change: 'runtimeErrors' });
  if (listsKeys(fileOf(call))) caveats.push({ change: 'unknownUse' });
  if (certainty === 'guessed') caveats.push({ change: 'unknownClient' });
  const settings = [ttl.text === 'ttlMs' ? ttl.text : `ttlMs: ${ttl.text}`, 'renew: true'];
  return [names.import(call, 'tryAcquireLease'), [textOf(receiver), textOf(key), settings]];
}

/** The lease stores another value, so no other code may depend on the old one. */
export function assertNoOtherReader(
  lock: Lock,
  { uses, readers, gaps }: KeyUses,
  { call, value }: Pick<RedisCommand, 'call' | 'value'>,
  release: Node,
): void {
  const source = value && resolve(value);
  // To other code, one random token is as good as another.
  if (
    lock.token.isUnique &&
    source?.type === 'CallExpression' &&
    contains(functionOf(call) ?? call, source) &&
    calleeName(source) !== 'stringify'
  )
    return;
  const isOfOtherRequest = ({ call: other, value: expected }: Use): boolean =>
    uses.some(
      (own) =>
        own.role === 'acquire' &&
        own.call !== call &&
        functionOf(own.call) === functionOf(other) &&
        !!own.value &&
        !!expected &&
        !!bindingOf(expected) &&
        bindingOf(own.value) === bindingOf(expected) &&
        !asParameter(expected),
    );
  const reader = uses.find(
    (use) =>
      use.call !== release &&
      !isOfOtherRequest(use) &&
      use.role !== 'acquire' &&
      use.role !== 'testExists' &&
      (use.role !== 'release' || use.isAtomic),
  );
  if (reader) decline('ownerRead', reader.call);
  if (readers[0]) throw new Obstacle('ownerRead', readers[0]);
  if (gaps[0]) throw new Obstacle('unknownUse', gaps[0]);
}
