/** Whether the value that a fix stores or compares fits its types, and reaches Redis as it is. */
import { evaluateString } from '../../../semantic/strings/evaluate.ts';
import { isPresenceAt } from '../../../semantic/flow/reply-uses.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { isTypeScript, nodesIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { calledOn, calleeName, unwrap } from '../../../semantic/syntax/ast.ts';
import { parametersOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { signaturesOf } from '../../../semantic/types/contracts.ts';
import { acceptsString, includesString } from '../../../semantic/types/infer.ts';
import { annotationOf } from '../../../semantic/types/type-annotations.ts';
import type { Node } from '../../../support/types.ts';
import { chainOf, withCallers, type Site } from '../sites/index.ts';
import { serialisedOperandOf, valueParameterOf } from '../uses/generic-wrappers.ts';
import { listDecorators, listOtherImplementations } from './dispatch.ts';
import type { Objection } from './objection.ts';
import { listLayers, type Layer } from './wrappers.ts';

type Parameter = NonNullable<ReturnType<typeof valueParameterOf>>;

/** The wrappers and helpers that are given the value of an acquire, each with its parameter for it. */
export function listValueLayers(acquire: Site): (Layer & { readonly parameter: Parameter })[] {
  const root = chainOf(acquire).at(-1) ?? acquire;
  const sites = root === acquire ? withCallers(root) : chainOf(acquire).reverse();
  const helpers = sites.flatMap(({ call, inner }) =>
    inner?.helper ? { call, fn: inner.helper.fn, sent: inner.call } : [],
  );
  const values = new Map<Node, Node | null | undefined>([
    [root.use.command.call, serialisedOperandOf(root.use) ?? root.use.command.value],
  ]);
  return [...listLayers(root.use), ...helpers].flatMap((layer) => {
    const value = values.get(layer.sent);
    const parameter = value && valueParameterOf(value);
    if (!parameter) return [];
    values.set(layer.call, layer.call.arguments[parameter.index]);
    return { ...layer, parameter };
  });
}

/** The calls at which a declaration of the callee, or a type argument of its receiver, may keep a string out. */
export const listNarrowTypes = (acquire: Site): Objection[] =>
  listValueLayers(acquire).flatMap(({ call, fn, parameter: { index } }) => {
    if (!isTypeScript(call)) return [];
    const declared = [fn, ...signaturesOf(fn)].flatMap((one) => parametersOf(one)[index] ?? []);
    const receiver = calledOn(call);
    const given = receiver ? listTypeArguments(receiver) : [];
    const isGeneric = declared.flatMap(nodesIn).some(isParameterOfType);
    const fits =
      declared.every(acceptsString) &&
      (!isGeneric || (given.length > 0 && given.every((type) => includesString(type))));
    return fits ? [] : { at: call, name: calleeName(call) };
  });

/** True for the `T` of a generic class, interface or factory. That of a method is inferred anew at each call. */
function isParameterOfType(name: Node): boolean {
  const declared: Node | undefined = name.type === 'Identifier' ? bindingOf(name)?.defs[0]?.node : undefined;
  const owner = declared?.type === 'TSTypeParameter' ? declared.parent.parent : null;
  return !!owner && !('params' in owner && owner.params.some((one) => nodesIn(one).includes(name)));
}

function listTypeArguments(receiver: Node): readonly Node[] {
  const typed = annotationOf(unwrap(receiver)) ?? resolve(receiver);
  return ('typeArguments' in typed ? typed.typeArguments?.params : null) ?? [];
}

/** The code that may store another text than it is given: a decorator of the wrapper, or an override of a function on the value's way. */
export const listEncoders = (acquire: Site): Objection[] =>
  listValueLayers(acquire).flatMap(({ fn, sent, parameter }) => [
    ...listDecorators(fn),
    ...nodesOfType(fn.body, 'CallExpression')
      .filter((call) => call !== sent)
      .filter((call) => call.arguments.some((one) => valueParameterOf(one)?.variable === parameter.variable))
      .flatMap((call) => listOtherImplementations(call, undefined)),
  ]);

/** True for an owner that may come straight from an unset variable of the environment. A client stores `''` for it, or refuses it. */
function mayBeUnset(value: Node): boolean {
  const [only, another] = evaluateString(value);
  const sources = [value, resolve(value), ...(only && !another ? [only.node] : [])];
  return sources.some(isVariableOfEnvironment) && !isPresenceAt(value, textOf(value), true);
}

const isVariableOfEnvironment = (node: Node): boolean =>
  !!qualifiedNameOf(unwrap(node))?.startsWith('process.env.');

export const listUnsetOwners = (acquire: Site): Objection[] =>
  [
    acquire.use.value,
    ...listValueLayers(acquire).map(({ call, parameter }) => call.arguments[parameter.index]),
  ].flatMap((at) => (at && mayBeUnset(at) ? { at } : []));
