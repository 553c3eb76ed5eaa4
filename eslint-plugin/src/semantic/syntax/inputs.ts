/** The inputs of a function: its parameters, and the properties that it reads from them. */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import type { FunctionNode, Node } from '../../support/types.ts';
import { objectProperty, unwrap } from './ast.ts';
import { asParameter, parametersOf, type Invocation } from './functions.ts';
import { asConstant, bindingOf } from './variables.ts';

export interface Input {
  readonly fn: FunctionNode;
  readonly index: number;
  /** The property of an options object or a handle; null for the whole argument. */
  readonly option: string | null;
}

export const isSameInput = (one: Input, other: Input | null): boolean =>
  one.fn === other?.fn && one.index === other.index && one.option === other.option;

/** The input that `token`, `options.token`, or a name destructured from the options stands for. */
export function inputOf(expression: Node): Input | null {
  const node = unwrap(expression);
  const whole = asParameter(node);
  if (whole) return { fn: whole.fn, index: whole.index, option: null };
  if (node.type === 'MemberExpression') return selectOption(asParameter(node.object), node);
  const declared = asConstant(bindingOf(node))?.identifiers[0];
  const field = declared && withDefault(declared).parent;
  if (field?.type !== 'Property') return null;
  const pattern = withDefault(field.parent);
  const { parent } = pattern;
  if (parent && isFunction(parent))
    return selectOption({ fn: parent, index: parametersOf(parent).indexOf(pattern) }, field);
  const source = parent?.type === 'VariableDeclarator' && parent.init;
  return source
    ? selectOption(asParameter(source.type === 'LogicalExpression' ? source.left : source), field)
    : null;
}

function selectOption(parameter: Omit<Input, 'option'> | null, access: Node): Input | null {
  const option = propertyName(access);
  return parameter && option !== null ? { fn: parameter.fn, index: parameter.index, option } : null;
}

const withDefault = (pattern: Node): Node =>
  pattern.parent?.type === 'AssignmentPattern' && pattern.parent.left === pattern ? pattern.parent : pattern;

/** The default in the declaration of a parameter or of a destructured name. */
export function defaultOf(name: Node): Node | null {
  const declared = bindingOf(unwrap(name))?.identifiers[0];
  const pattern = declared && withDefault(declared);
  return pattern?.type === 'AssignmentPattern' ? pattern.right : null;
}

/** Null for anything but an object literal whose properties are all in sight. */
export const listProperties = (node: Node | undefined): readonly Node[] | null =>
  node?.type === 'ObjectExpression' &&
  node.properties.every((one) => one.type === 'Property' && !one.computed)
    ? node.properties
    : null;

/** What a call passes for an input. It is `hidden` behind a spread, or in an object that is built elsewhere. */
export function argumentFor(
  { index, option }: Omit<Input, 'fn'>,
  { arguments: args }: Invocation,
): Node | 'hidden' | 'omitted' {
  const argument = args[index];
  if (args.slice(0, index + 1).some(({ type }) => type === 'SpreadElement')) return 'hidden';
  if (!argument || option === null) return argument ?? 'omitted';
  if (argument.type !== 'ObjectExpression' || !listProperties(argument)) return 'hidden';
  return objectProperty(argument, option)?.value ?? 'omitted';
}
