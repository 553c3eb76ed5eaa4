/** Replaces a SET NX by the acquire of a renewing lease, which brings its own token. */
import { SHORTEST_TTL_MS } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import { listsKeys } from '../../../project/key-search/mentions.js';
import { calleeName, functionOf, isOptionalChain } from '../../../semantic/ast.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { asParameter } from '../../../semantic/functions.js';
import { fileOf, textOf } from '../../../semantic/sources.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf } from '../../../semantic/variables.js';
import { Obstacle, decline } from '../../plan/draft.js';
import { suitsRuntime, ttlOf } from '../lock/atomic-call.js';
import { identifyClient } from '../lock/client.js';
import { labelToken, type TokenPlan } from '../lock/token.js';
import type { KeyUses, JavaScriptUse } from '../lock/uses.js';
import { isPure } from '../text/purity.js';
import { formatCall, statementOf } from '../text/edits.js';
import type { WriteCall } from './replies.js';

export function writeAcquire(
  { names, caveats }: TokenPlan,
  lock: FileLock,
  command: RedisCommand,
): WriteCall {
  const { call, op, options, receiver, keys, value } = command;
  if (op !== 'set' || options.get || options.hidden || !value) decline('notPlainAcquire', call);
  if (!isPure(value)) decline('sideEffect', value);
  if (!options.nx) decline('withoutNx', call);
  const { certainty } = identifyClient(command);
  const [key] = keys;
  if (!receiver || !key || isOptionalChain(call)) decline('otherClient', call);
  const ttl = ttlOf({ command, wrappers: [] }) ?? decline('notPlainAcquire', call);
  // Redis refuses a missing TTL among the arguments too, but a client drops it from an object of options.
  const node = options.ttl?.node ?? call;
  const isGiven =
    options.spelling === 'positional' ||
    hasType(node, 'number') ||
    ((!!lock.ttl || mayHaveType(node, 'number')) && !mayHaveType(node, 'empty'));
  const isTtlValid = ttl.suitsLease || (isGiven && (lock.ttl?.ms ?? Infinity) >= SHORTEST_TTL_MS);
  if (!isTtlValid) decline('unknownDuration', call);
  if (!suitsRuntime(key)) decline('notPlainAcquire', key);
  caveats.push({ change: 'runtimeErrors' });
  if (labelToken(value, key, '') !== '') caveats.push({ change: 'newValue' });
  if (listsKeys(fileOf(call))) caveats.push({ change: 'unknownUse' });
  if (certainty === 'guessed') caveats.push({ change: 'unknownClient' });
  const settings = [ttl.text === 'ttlMs' ? ttl.text : `ttlMs: ${ttl.text}`, 'renew: true'];
  const callee = names.import(call, 'tryAcquireLease');
  return (before) =>
    formatCall(statementOf(call) ?? call, before, callee, [textOf(receiver), textOf(key), settings]);
}

/** The lease stores another value, so no other code may depend on the old one. */
export function assertNoOtherReader(
  lock: FileLock,
  { uses, findReaders, gaps }: KeyUses,
  { call, value }: Pick<RedisCommand, 'call' | 'value'>,
  releases: readonly JavaScriptUse[],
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
  const isOfOtherRequest = ({ call: other, value: expected }: JavaScriptUse): boolean =>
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
      !releases.includes(use) &&
      !isOfOtherRequest(use) &&
      use.role !== 'acquire' &&
      use.role !== 'testExists' &&
      (use.role !== 'release' || use.isAtomic),
  );
  if (reader) decline('ownerRead', reader.call);
  const [elsewhere] = findReaders();
  if (elsewhere) throw new Obstacle('ownerRead', elsewhere);
  if (gaps[0]) throw new Obstacle('unknownUse', gaps[0]);
}
