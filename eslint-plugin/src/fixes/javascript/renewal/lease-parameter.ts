/**
 * Passes the lease to a function of the work, as its last argument. Other callers of that function stay as they are.
 *
 *     await takeOne(id);              await takeOne(id, lease);
 *     exclusively(key, () => …)       exclusively(key, (lease) => …)
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { familyOf, rivalsOf } from '../../../project/description/sites/callers.ts';
import { unwrap } from '../../../semantic/syntax/ast.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import {
  asParameter,
  hasSpreadArgument,
  invocationOf,
  isOptional,
  parametersOf,
  patternOf,
} from '../../../semantic/syntax/functions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { fileOf, isTypeScript } from '../../../semantic/sources.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node, TSESTree, Variable } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { findOtherDeclaration, takesAnyCount } from '../../../project/description/premises/dependents.ts';
import { insertParameter } from '../text/parameters.ts';
import { insertArgument } from '../text/edits.ts';
import type { Names } from '../text/names.ts';

export type LeaseParameter =
  /** The function has one already, for another caller. */
  | { readonly kind: 'existing'; readonly variable: Variable }
  | { readonly kind: 'new'; readonly hasOtherCallers: boolean }
  /** The function is written as an argument. `type` declares it in the function that calls it. */
  | { readonly kind: 'callback'; readonly type: TSESTree.TSFunctionType | null };

/** Null if some caller, override or framework could mistake the new argument, or other files share the function. */
export function matchLeaseParameter(call: CallExpression, fn: FunctionNode): LeaseParameter | null {
  const { length } = call.arguments;
  const parameters = parametersOf(fn);
  if (hasSpreadArgument(call) || takesAnyCount(fn)) return null;
  const isDirect = targetOf(call.callee) === fn;
  const variable = isDirect && length < parameters.length && findLeaseParameter(fn, parameters.length - 1);
  if (variable) return { kind: 'existing', variable };
  if (asParameter(call.callee)) return parameters.length === length ? matchCallback(call, fn) : null;
  if (fileOf(fn).path !== fileOf(call).path || !isDirect || hasFixedSignature(fn)) return null;
  const { calls, isExported } = callersOf(fn);
  const isMethod = fn.parent.parent?.type === 'ClassBody';
  if (isExported && !isMethod) return null;
  if (calls.some((other) => other.arguments.length > parameters.length || hasSpreadArgument(other)))
    return null;
  // Tests call even private methods.
  return { kind: 'new', hasOtherCallers: isMethod || calls.length > 1 || parameters.some(isOptional) };
}

/** The parameter at a position, if the function checks it as a lease or passes it to one that does. */
function findLeaseParameter(
  fn: FunctionNode | null,
  position: number,
  seen = new Set<Node>(),
): Variable | null {
  const parameter = fn && parametersOf(fn)[position];
  const variable = parameter && !seen.has(parameter) && bindingOf(patternOf(parameter));
  if (!variable) return null;
  seen.add(parameter);
  const isChecked = (read: Node): boolean => {
    const { parent = read } = read;
    if (parent.type !== 'CallExpression') return propertyName(parent) === 'throwIfLost';
    const index = parent.arguments.findIndex((one) => one === read);
    return !!findLeaseParameter(targetOf(parent.callee), index, seen);
  };
  return readsOf(variable).some(isChecked) ? variable : null;
}

/** True if a type, a decorator, another implementation or an unknown caller depends on the parameters. */
function hasFixedSignature(fn: FunctionNode): boolean {
  const { signatures } = familyOf(fn);
  const { calls, escape } = callersOf(fn);
  const direct = calls.filter((one) => one.type === 'CallExpression');
  return !!findOtherDeclaration(fn) || !!escape || signatures.length > 0 || rivalsOf(fn, direct).length > 0;
}

function matchCallback(call: CallExpression, callback: FunctionNode): LeaseParameter | null {
  const parameter = asParameter(call.callee);
  const isOnlyCalledHere =
    parameter && readsOf(parameter.variable).every((read) => invocationOf(read) === call);
  if (!isOnlyCalledHere || hasFixedSignature(parameter.fn)) return null;
  const passed = callersOf(parameter.fn).calls.flatMap(({ arguments: args }) => args[parameter.index] ?? []);
  const ignoresLease = (argument: Node): boolean => {
    const fn = isFunction(unwrap(argument)) || !asParameter(argument) ? targetOf(argument) : null;
    return !!fn && !takesAnyCount(fn) && parametersOf(fn).length <= call.arguments.length;
  };
  if (!passed.some((one) => one === callback) || !passed.every(ignoresLease)) return null;
  const type = parameter.variable.identifiers[0]?.typeAnnotation?.typeAnnotation;
  if (!type) return isTypeScript(call) || isTypeScript(callback) ? null : { kind: 'callback', type: null };
  if (type.type !== 'TSFunctionType' || type.params.some(isOptional)) return null;
  return type.params.length === call.arguments.length ? { kind: 'callback', type } : null;
}

/** Optional arguments that the call leaves out become `undefined`. */
export function writeLeaseArgument(
  call: CallExpression,
  fn: FunctionNode,
  { kind }: LeaseParameter,
  lease: string,
): DraftEdit {
  const { length } = call.arguments;
  const skipped = parametersOf(fn).slice(length, kind === 'existing' ? -1 : undefined);
  return insertArgument(call, length, [...skipped.map(() => 'undefined'), lease].join(', '));
}

/** How a function names the lease. */
export interface LeaseName {
  readonly name: string;
  readonly isPresentAt: (place: Node) => boolean;
}

/** @param isPresent true if the call surely passes a lease */
export function writeLeaseParameter(
  fn: FunctionNode,
  parameter: LeaseParameter,
  isPresent: boolean,
  names: Names,
): LeaseName & { edits: DraftEdit[] } {
  if (parameter.kind === 'existing')
    return { name: parameter.variable.name, isPresentAt: () => false, edits: [] };
  const name = names.declare(fn, 'lease', 'lockLease');
  const isRequired = isPresent && (parameter.kind === 'callback' || !parameter.hasOtherCallers);
  const typeAt = (at: Node): string => {
    const type = isTypeScript(at) && names.import(at, 'LockLease');
    return !type ? '' : isRequired ? `: ${type}` : `?: ${type} | null`;
  };
  // A callback gets the type of its parameter from the declaration.
  const edits = insertParameter(fn, parameter.kind === 'new' ? name + typeAt(fn) : name);
  if (parameter.kind === 'callback' && parameter.type)
    edits.push(...insertParameter(parameter.type, `lease${typeAt(parameter.type)}`));
  return { name, isPresentAt: () => isRequired, edits };
}
