/**
 * The outer layer of a store hands its keys to the next one. Their copies take one key, so the list between them goes:
 *
 *     del(...keys) {                        delIfOwner(key, token) {
 *       return adapter.del(keys.map(full));   return adapter.delIfOwner(full(key), token);
 */
import { contains } from 'lockproof-engine/syntax';
import type { Site } from '../../../project/description/sites/index.ts';
import { unpackKey } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { withoutSpread } from '../../../semantic/flow/key-lists.ts';
import { findStringArgument } from '../../../semantic/flow/string-argument.ts';
import { isTypeScript } from '../../../semantic/sources.ts';
import { hasSpreadArgument, parametersOf, patternOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf, variableNamesIn } from '../../../semantic/syntax/variables.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';
import type { Implementation } from './implementations.ts';
import { findKeysParameter, findPassedList, matchListParameter, type ListParameter } from './one-key.ts';

/** How a call passes the lock's key. */
export interface KeyArgument {
  /** Undefined if no argument is known to have it. */
  readonly argument: Node | undefined;
  readonly isArray: boolean;
  /** The `key` of `delMany([key])`. */
  readonly listed?: Node;
  /** The parameter of the forwarder from which the argument is made, if that takes a list. */
  readonly list?: ListParameter;
}

/** @param implementations each function with a call that reaches it, outer layers first */
export function matchKeyArguments(
  use: JavaScriptUse,
  implementations: ReadonlyMap<Implementation, CallExpression>,
  site: Site | undefined,
): Map<CallExpression, KeyArgument> {
  if (hasSpreadArgument(use.call)) decline('severalKeys', use.call);
  const argument = use.call.arguments.find((one) => contains(one, use.key));
  const found = new Map<CallExpression, KeyArgument>([
    [use.call, { argument, isArray: !!findPassedList(use) }],
  ]);
  for (const [one, outer] of implementations) {
    const given = found.get(outer);
    const index = outer.arguments.findIndex((each) => each === given?.argument);
    for (const call of one.kind === 'forwards' ? one.calls : []) {
      const passed = matchForwardedKey(use, { fn: one.fn, call, index, getsArray: !!given?.isArray }, site);
      const spreadsMore = call.arguments.some(
        (each) => each.type === 'SpreadElement' && !(passed.list && each === passed.argument),
      );
      if (spreadsMore || (given?.isArray && !passed.list)) decline('severalKeys', one.fn);
      found.set(call, passed);
    }
  }
  return found;
}

interface Forwarding {
  readonly fn: FunctionNode;
  readonly call: CallExpression;
  /** The position of the parameter that gets the key. */
  readonly index: number;
  readonly getsArray: boolean;
}

function matchForwardedKey(
  use: JavaScriptUse,
  { fn, call, index, getsArray }: Forwarding,
  site: Site | undefined,
): KeyArgument {
  const parameter = parametersOf(fn)[index];
  const variable = parameter && bindingOf(patternOf(parameter));
  const hasKey = (argument: Node): boolean =>
    findKeysParameter(withoutSpread(argument))?.index === index ||
    (!!variable && variableNamesIn(argument).some((name) => bindingOf(name) === variable));
  const argument = call.arguments.find(hasKey) ?? call.arguments[0];
  if (!argument) return { argument, isArray: false };
  const [key, listed] = [withoutSpread(argument), unpackKey(argument)];
  if (listed !== argument && !getsArray && isOneString(listed)) return { argument, isArray: true, listed };
  const list = hasKey(argument) && matchListParameter(use, { sent: call, key, getsArray }, site);
  if (!list) return { argument, isArray: false };
  const isList = !list.takesOne || findStringArgument(key)?.form !== 'string';
  return { argument, isArray: isList && key === argument && !list.isIterated, list };
}

/** In JavaScript, a parameter that is handed on unchanged has what the request has passed, which `matchListParameter` checks. */
export const isOneString = (key: Node): boolean =>
  hasType(key, 'string') || (!isTypeScript(key) && findStringArgument(key)?.form === 'string');
