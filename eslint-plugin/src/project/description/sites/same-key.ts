/** Compares the operands of two sites symbolically. Traces cover only some paths, and often miss a release in a `catch` block. */
import { isAlikeOrUnread, isOneValue, isOneValueInHelpers } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { isLoop } from 'lockproof-engine/syntax';
import { calledOn, classOf, functionOf, unwrap, wrapped } from '../../../semantic/syntax/ast.ts';
import { isEmptyValue, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, asParameter, isInTryHandler } from '../../../semantic/syntax/functions.ts';
import { argumentFor, inputOf } from '../../../semantic/syntax/inputs.ts';
import { fallbackOf, findForwardedInput, findPreferredRead } from '../../../semantic/redis/optional-token.ts';
import { readsOfReply } from '../../../semantic/flow/reply-uses.ts';
import { textOf } from '../../../semantic/sources.ts';
import { evaluateString, identityOf, keyReadingOf, type Part } from '../../../semantic/strings/evaluate.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { wholeKeyOf } from '../uses/generic-wrappers.ts';
import { chainOf, evaluateAt, storesValue, type Site } from './index.ts';

export const keyAt = tracked((site: Site): Part[] => evaluateAt(site, ...wholeKeyOf(site.use)));
const identify = (node: Node): string => identityOf(evaluateString(node));

/** True if a site gets the very key of an acquire: as the same value, through its handle, or from the same arguments. */
export function getsAcquiredKey(acquire: Site, other: Site): boolean {
  const [first, second] = [keyAt(acquire), keyAt(other)];
  if (!acquire.inner || !other.inner) return isOneValue(keyReadingOf(first), keyReadingOf(second));
  const hasHandle = receivesHandle(other, acquire);
  const spell = (parts: readonly Part[]): string =>
    parts.map((part) => ('text' in part ? part.text : textOf(part.node))).join('');
  const passed = acquire.call.arguments.map(textOf);
  return isOneValueInHelpers(keyReadingOf(first), keyReadingOf(second), {
    hasHandle,
    hasOtherReceiver: !hasHandle && haveOtherReceivers(acquire, other),
    hasSameInputs:
      spell(first) === spell(second) &&
      other.call.arguments.every((argument, index) => textOf(argument) === passed[index]),
  });
}

/** Two objects of one class or factory have two keys, although these are spelt alike. */
function haveOtherReceivers(acquire: Site, other: Site): boolean {
  const [one, two] = [acquire, other]
    .map(({ call }) => calledOn(call))
    .map((receiver) => receiver && (singletonOf(receiver) ?? [identify(receiver), textOf(receiver)].join()));
  return (
    !!one &&
    !!two &&
    one !== two &&
    classOf(acquire.inner?.call ?? acquire.call) === classOf(other.inner?.call ?? other.call)
  );
}

/** The object literal at the top of a module that an expression always names. */
function singletonOf(expression: Node): Node | null {
  const [only, another] = valuesOf(expression);
  return only?.node?.type === 'ObjectExpression' && !another && !functionOf(only.node) ? only.node : null;
}

/** True for `handle.release()` and `release(handle)`, where the acquire returned the handle. */
function receivesHandle({ call }: Site, acquire: Site): boolean {
  const operand = call.arguments.length === 0 ? calledOn(call) : call.arguments[0];
  const reads = readsOfReply(acquire.call);
  // Outside the clean-up, a key from the result may be that of a refusal, whose holder is to be evicted.
  return !!operand && (reads.includes(operand) || (isInTryHandler(call) && holdsReply(operand, reads)));
}

const MAX_ALIASES = 4;

/** True for one of the reads, its property, or a variable that holds either. */
function holdsReply(expression: Node, reads: readonly Node[], depth = 0): boolean {
  const node = unwrap(expression);
  if (reads.includes(wrapped(node))) return true;
  if (node.type === 'MemberExpression') return holdsReply(node.object, reads, depth);
  const written = (bindingOf(node)?.references ?? []).flatMap(({ writeExpr }) =>
    writeExpr && !isEmptyValue(writeExpr) ? writeExpr : [],
  );
  return (
    depth < MAX_ALIASES &&
    written.length > 0 &&
    written.every((value) => reads.includes(value) || holdsReply(value, reads, depth + 1))
  );
}

/** Keys that one loop acquires and another releases cannot be matched one by one, but may share the request's token. */
export function isKeyOfBatch(acquire: Site, other: Site): boolean {
  const [first, second] = [keyAt(acquire), keyAt(other)];
  return (
    first.some(isLoopItem) &&
    second.some(isLoopItem) &&
    isAlikeOrUnread(keyReadingOf(first), keyReadingOf(second))
  );
}

export function isLoopItem({ node }: Pick<Part, 'node'>): boolean {
  if (node.type === 'MemberExpression')
    return isLoopItem({ node: node.computed ? node.property : node.object });
  const callback = asParameter(node)?.fn;
  const declaration: Node | null | undefined = bindingOf(node)?.defs[0]?.parent;
  return callback
    ? activationOf(callback.body) !== callback
    : !!declaration?.parent && isLoop(declaration.parent);
}

/** A comparison with another value than the stored one is about some other holder. */
export function expectsStoredValue(site: Site, acquire: Site): boolean {
  const [expected, stored] = [site.use.value, acquire.use.value];
  if (!expected || !stored) return true;
  // Without a token, the helper releases whatever is stored.
  const parameter = site.use.tokenCheck && site.inner && !site.inner.inner ? asParameter(expected) : null;
  if (parameter && parameter.index >= site.call.arguments.length) return true;
  if (usesFallback(site) && usesFallback(acquire))
    return textOf(fallbackOf(expected)) === textOf(fallbackOf(stored));
  if (storesValue(acquire, evaluateAt(site, expected))) return true;
  const spell = (value: Node): string =>
    valuesOf(value)
      .map(({ node }) => node && textOf(node))
      .join();
  return receivesHandle(site, acquire) && spell(expected) === spell(stored);
}

/** True if the command prefers a token to its own value, and the calls from this site pass none. */
function usesFallback(site: Site): boolean {
  const read = site.use.value && findPreferredRead(site.use.value);
  let input = read && inputOf(read);
  for (const { call } of chainOf(site).slice(0, -1).reverse()) {
    if (input && argumentFor(input, call) === 'omitted') return true;
    input = input && findForwardedInput(input, call);
  }
  return false;
}
