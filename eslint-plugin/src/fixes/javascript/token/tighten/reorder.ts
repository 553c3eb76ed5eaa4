/**
 * An optional token follows each parameter that some caller passes. Once it is required, it moves in front of the optional ones:
 *
 *     async function lock(key, ttl = 30, token = '1')        async function lock(key, token, ttl = 30)
 *     await lock(key, undefined, token);                     await lock(key, token);
 */
import { functionName } from 'lockproof-engine/syntax';
import { expectedArguments } from '../../../../project/description/tests/stubs.ts';
import { listCalls, type Search } from '../../../../project/description/sites/callers.ts';
import { isOptional, parametersOf, patternOf } from '../../../../semantic/syntax/functions.ts';
import { isTypeScript, textOf } from '../../../../semantic/sources.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { ANY_TOKEN, listSignatureUses } from '../../tests/assertions.ts';
import { listTestsNaming, mayShiftParameters } from '../signature.ts';
import { insertParameter, moveParameterTag } from '../../text/parameters.ts';
import { insertArgument, replaceRange, withParentheses } from '../../text/edits.ts';
import { isInFallback, type Tightening } from './match.ts';
import { removeFallbacks } from './write.ts';

export interface Reordering extends Tightening {
  /** The token's new index. */
  readonly position: number;
  /** The helper's calls, and the assertions of tests that expect a token. */
  readonly calls: readonly CallExpression[];
}

/**
 * Null unless the token follows an optional parameter, and every call of the helper can change with it.
 * @param given the calls to which the same fix gives a token
 */
export function matchReordering(
  tightening: Tightening,
  search: Search,
  given: readonly Node[] = [],
): Reordering | null {
  const { fn, index, option, signatures } = tightening;
  const position = parametersOf(fn).findIndex(isOptional);
  if (option !== null || position < 0 || position >= index) return null;
  const { calls } = listCalls(fn, search, true);
  const hasToken = (items: readonly Node[]): boolean => patternOf(items[index] ?? fn).type === 'Identifier';
  // A call within the helper may be a part of the fallback, which is removed.
  const isMovable =
    [fn, ...signatures].every((one) => one.params[0] === parametersOf(one)[0] && hasToken(one.params)) &&
    calls.every(
      (call) => (given.includes(call) || hasToken(call.arguments)) && !isInFallback(call, tightening.checks),
    );
  const assertions = listSignatureUses(listTestsNaming(fn), functionName(fn) ?? '', position).flatMap(
    (use) => {
      const [first, last] = [expectedArguments(use)?.[0], use.call?.arguments[index]];
      return use.call && first === use.call.arguments[0] && last && textOf(last) === ANY_TOKEN
        ? use.call
        : [];
    },
  );
  return isMovable && mayShiftParameters({ fn, index: position, assertions }, search)
    ? { ...tightening, position, calls: [...calls, ...new Set(assertions)] }
    : null;
}

/** @param tokens the new token of each call that gets one */
export function writeReordering(reordering: Reordering, tokens?: ReadonlyMap<Node, string>): DraftEdit[] {
  const { fn, name, index, position, signatures, calls } = reordering;
  return [
    ...removeFallbacks(reordering),
    ...[fn, ...signatures].flatMap((one) => [
      ...insertParameter(one, isTypeScript(one) ? `${name}: string` : name, position),
      ...removeItemsFrom(one.params.slice(0, index + 1), index),
      ...moveParameterTag(one, name, index, position),
    ]),
    ...calls.flatMap((call) => moveArgument(call, index, position, tokens?.get(call))),
  ];
}

/** Also drops each `undefined` that only filled the places before a last argument. */
function moveArgument(call: CallExpression, from: number, to: number, given?: string): DraftEdit[] {
  const args = call.arguments;
  const [token, first = call] = [args[from], args[to]];
  const text = given ?? textOf(token ?? call);
  if (!token) return [insertArgument(call, to, text)];
  const count = Math.min(from, args.findLastIndex((one) => one !== token && textOf(one) !== 'undefined') + 1);
  return count > to
    ? [insertArgument(call, to, text), ...removeItemsFrom(args.slice(0, from + 1), count)]
    : [replaceRange(call, [first.range[0], token.range[1]], text)];
}

function removeItemsFrom(items: readonly Node[], index: number): DraftEdit[] {
  const [kept, last] = [items[index - 1], items.at(-1)];
  return kept && last ? [replaceRange(last, [withParentheses(kept)[1], last.range[1]], '')] : [];
}
