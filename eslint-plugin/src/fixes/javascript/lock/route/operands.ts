/** Follows the stored or expected value from a command up through the parameters that already carry it. */
import { propertyName } from 'lockproof-engine/syntax';
import { objectProperty, unwrap } from '../../../../semantic/ast.js';
import { asParameter, parametersOf, patternOf } from '../../../../semantic/functions.js';
import { isTypeScript } from '../../../../semantic/sources.js';
import { annotationOf } from '../../../../semantic/type-annotations.js';
import { acceptsString, includesString } from '../../../../semantic/types.js';
import { bindingOf, isReassigned, readsOf } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import { isAcquire, type Site } from './sites.js';

/** The expression at a site that becomes the stored or expected value. */
export function operandAt(site: Site): Node | null {
  if (!site.inner) return site.use.value;
  const [slot, fn] = [slotOf(site.inner), site.inner.helper?.fn];
  const input = slot && fn && describeInput(slot, fn);
  return input ? argumentFor(input, site.call) : null;
}

/** The operand of a site, if it is a parameter of the helper, or one of its options, and serves no other purpose. */
export function slotOf(site: Site): Node | null {
  const { helper } = site;
  const operand = operandAt(site);
  const input = operand && helper && describeInput(operand, helper.fn);
  // Without a caller, nothing shows that the acquire is given a token.
  if (!input || (isAcquire(site) && helper.callers.length === 0)) return null;
  return helper.callers.every(({ call }) => argumentFor(input, call)) ? operand : null;
}

/** The operand of a site, if it is the only read of a parameter. A token in a further parameter would leave that one unused. */
export function findOwnerParameter(site: Site): Node | null {
  const operand = operandAt(site);
  const parameter = operand && asParameter(unwrap(operand));
  return parameter && parameter.fn === site.helper?.fn && readsOf(parameter.variable).length === 1
    ? operand
    : null;
}

interface Input {
  readonly index: number;
  /** Null for the whole argument. */
  readonly option: string | null;
}

/** Null unless the operand is the only read of an input that may be any string. */
function describeInput(operand: Node, fn: FunctionNode): Input | null {
  const node = unwrap(operand);
  const whole = asParameter(node);
  if (whole) {
    const [declared = node] = whole.variable.identifiers;
    const isFree = readsOf(whole.variable).length === 1 && (!isTypeScript(node) || acceptsString(declared));
    return whole.fn === fn && isFree ? { index: whole.index, option: null } : null;
  }
  const input =
    node.type === 'MemberExpression'
      ? describeMember(node.object, propertyName(node), fn)
      : describeDestructured(node, fn);
  const type = input && annotationOf(node);
  return !isTypeScript(node) || (type && includesString(type)) ? input : null;
}

/** `options.owner` */
function describeMember(object: Node, option: string | null, fn: FunctionNode): Input | null {
  const parameter = asParameter(object);
  if (option === null || parameter?.fn !== fn) return null;
  const names = readsOf(parameter.variable).map(({ parent }) =>
    parent?.type === 'MemberExpression' ? propertyName(parent) : null,
  );
  return names.filter((name) => name === option || name === null).length === 1
    ? { index: parameter.index, option }
    : null;
}

/** The `owner` of `({ owner })` */
function describeDestructured(name: Node, fn: FunctionNode): Input | null {
  const variable = bindingOf(name);
  const field = variable?.identifiers[0]?.parent;
  if (!variable || field?.type !== 'Property' || isReassigned(variable) || readsOf(variable).length > 1)
    return null;
  const index = parametersOf(fn).findIndex((parameter) => patternOf(parameter) === field.parent);
  const option = propertyName(field);
  return index >= 0 && option !== null ? { index, option } : null;
}

function argumentFor({ index, option }: Input, call: CallExpression): Node | null {
  const argument = call.arguments[index] ?? null;
  if (option === null) return argument;
  const isLiteral =
    argument?.type === 'ObjectExpression' && argument.properties.every(({ type }) => type === 'Property');
  return isLiteral ? (objectProperty(argument, option)?.value ?? null) : null;
}
