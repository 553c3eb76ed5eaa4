/**
 * Finds the calls that name a lock's owner to a helper without having acquired the lock. A new token would no longer match.
 *
 *     await lock(key, orderId);        // checkout
 *     await unlock(key, orderId);      // cancel, in another request
 */
import { contains } from 'lockproof-engine/syntax';
import { listPatterns } from '../key-search/spellings.ts';
import { functionOf, functionsAround } from '../../semantic/syntax/ast.ts';
import { isEmptyValue } from '../../semantic/resolution/definitions.ts';
import { activationOf, type Invocation } from '../../semantic/syntax/functions.ts';
import { argumentFor, type Input } from '../../semantic/syntax/inputs.ts';
import { findForwardedInput, findTokenBranch } from '../../semantic/redis/optional-token.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import { outcomeAt } from '../../semantic/flow/reply-uses.ts';
import { fileOf } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import type { JavaScriptUse } from './uses/index.ts';
import { bounded } from '../../semantic/budget.ts';

/** An acquire may be wrapped this many times, as in `waitForLock` around `lock` around `store.set`. */
const MAX_WRAPPERS = 3;

/** @param mayBeKey tests a key pattern */
export function listCallsNamingOwner(
  uses: readonly JavaScriptUse[],
  mayBeKey: (pattern: string) => boolean,
): Node[] {
  const acquires = uses.filter(({ role }) => role === 'acquire').map(({ call }) => call);
  const search = bounded((key: Node, input: Input, below: readonly Invocation[]): Node[] =>
    callersOf(input.fn).calls.flatMap((call) => {
      const [stack, owner] = [[...below, call], argumentFor(input, call)];
      if (below.includes(call) || typeof owner === 'string' || isEmptyValue(owner)) return [];
      const patterns = listPatterns(key, stack);
      if (!patterns.some(mayBeKey) || followsOneOf(call, acquires, MAX_WRAPPERS)) return [];
      const forwarded = findForwardedInput(input, call);
      const isWrapper = forwarded && (patterns.includes('*') || callersOf(forwarded.fn).calls.length > 0);
      return isWrapper ? search(key, forwarded, stack) : [call];
    }),
  );
  return uses.flatMap((use) => {
    const input = findTokenBranch(use.call)?.input;
    return input ? search(use.key, input, []) : [];
  });
}

/** True if the call's own request makes one of these acquires, or calls a function that does. */
function followsOneOf(call: Node, acquires: readonly Node[], depth: number): boolean {
  const isOwn = (acquire: Node): boolean =>
    acquire.type === 'CallExpression' &&
    fileOf(acquire) === fileOf(call) &&
    contains(activationOf(acquire), call) &&
    (acquire.range[0] < call.range[0] || functionOf(acquire) !== functionOf(call)) &&
    outcomeAt(call, acquire) !== false;
  // A helper that acquires may also start the renewal.
  if (acquires.includes(call) || acquires.some(isOwn)) return true;
  const wrappers = new Set(depth > 0 ? acquires.flatMap((one) => functionsAround(one).slice(-1)) : []);
  const calls = [...wrappers].flatMap((fn) => callersOf(fn).calls);
  return calls.length > 0 && followsOneOf(call, calls, depth - 1);
}
