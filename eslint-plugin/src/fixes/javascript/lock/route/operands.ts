/** Follows the stored or expected value from a command up through the parameters that already carry it. */
import { propertyName } from 'lockproof-engine/syntax';
import { objectProperty, unwrap } from '../../../../semantic/ast.js';
import { asParameter, isOptional, parametersOf, patternOf } from '../../../../semantic/functions.js';
import { listProperties } from '../../../../semantic/inputs.js';
import { isTypeScript } from '../../../../semantic/sources.js';
import { annotationOf } from '../../../../semantic/type-annotations.js';
import { acceptsString, includesString } from '../../../../semantic/types.js';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import { decline, type DraftEdit } from '../../../plan/draft.js';
import { insertArgument, insertIntoList, replace } from '../../text/edits.js';
import type { TokenRef } from '../token.js';
import { familyOf } from '../../../../project/description/sites/callers.js';
import { isAcquire, isPaired, type Site } from '../../../../project/description/sites/index.js';

/** The expression at a site that becomes the stored or expected value. */
export function operandAt(site: Site): Node | null {
  if (!site.inner) return site.use.value;
  const input = findTokenParameter(site.inner) && inputOf(site.inner);
  return input ? argumentFor(input, site.call) : null;
}

/** The operand of a site, if it is a parameter of the helper, or one of its options, and serves no other purpose. */
export function findTokenParameter(site: Site): Node | null {
  const { helper } = site;
  const input = inputOf(site);
  // Without a caller, nothing shows that the acquire is given a token.
  if (!input?.takesToken || !helper || (isAcquire(site) && helper.callers.length === 0)) return null;
  const canPass = (caller: Site): boolean =>
    !!argumentFor(input, caller.call) ||
    (reliesOnDefault(input, caller.call) && (!isAcquire(caller) || isPaired(caller)));
  return helper.callers.every(canPass) ? operandAt(site) : null;
}

/** The operand of a site, if it is the only read of a parameter. A token in a further parameter would leave that one unused. */
export const findOwnerParameter = (site: Site): Node | null =>
  inputOf(site)?.option === null ? operandAt(site) : null;

/**
 * Passes the token from a caller that leaves the slot to its default.
 *
 *     lock(key);        lock(key, undefined, token);
 */
export const passForDefault = ({ call, inner }: Site, token: string): DraftEdit =>
  passInput(call, (inner && inputOf(inner)) ?? decline('callersToken', call), token);

export function passInput(call: CallExpression, { index, option }: Place, token: string): DraftEdit {
  const property = option === token ? token : `${option ?? ''}: ${token}`;
  const options = call.arguments[index];
  if (options?.type === 'ObjectExpression')
    return options.properties.length > 0
      ? insertIntoList(options.properties, Infinity, property)
      : replace(options, `{ ${property} }`);
  const skipped = Array.from({ length: index - call.arguments.length }, () => 'undefined');
  return insertArgument(call, index, [...skipped, option === null ? token : `{ ${property} }`].join(', '));
}

/** The declaration of a slot that a caller omits, or whose absence the helper tests for. */
export function findOptionalSlot(site: Site): Node | null {
  const input = inputOf(site);
  const isOmitted = input && site.helper?.callers.some(({ call }) => !argumentFor(input, call));
  return input && (isOmitted || (!site.inner && site.use.tokenCheck)) ? input.optional : null;
}

interface Input {
  readonly index: number;
  /** Null for the whole argument. */
  readonly option: string | null;
  /** True if its type allows any string. */
  readonly takesToken: boolean;
  /** Its declaration, if callers may omit it and a fix can make it required. */
  readonly optional: Node | null;
}

function inputOf(site: Site): Input | null {
  const operand = site.helper && operandAt(site);
  return (
    operand && site.helper && describeInput(operand, site.helper.fn, !site.inner && !!site.use.tokenCheck)
  );
}

/**
 * Null unless the operand is the only read of an input of the function.
 * @param isTested true if a further read is a test for the input, which goes once it is required
 */
function describeInput(operand: Node, fn: FunctionNode, isTested: boolean): Input | null {
  const node = unwrap(operand);
  const [declared = node] = bindingOf(node)?.identifiers ?? [];
  const { parent } = declared;
  const withDefault = parent?.type === 'AssignmentPattern' && parent.left === declared ? parent : null;
  const whole = asParameter(node);
  if (whole) {
    const takesToken = !isTypeScript(node) || acceptsString(declared);
    return whole.fn === fn && readsOf(whole.variable).length === (isTested ? 2 : 1)
      ? {
          index: whole.index,
          option: null,
          takesToken,
          optional: withDefault ?? (isTested ? declared : null),
        }
      : null;
  }
  const place =
    node.type === 'MemberExpression'
      ? findMember(node.object, propertyName(node), fn)
      : findDestructured(node, fn);
  const type = place && annotationOf(node);
  if (!place || !isTypeScript(node)) return place && { ...place, takesToken: true, optional: withDefault };
  return { ...place, takesToken: !!type && includesString(type), optional: null };
}

type Place = Pick<Input, 'index' | 'option'>;

/** `options.owner` */
function findMember(object: Node, option: string | null, fn: FunctionNode): Place | null {
  const parameter = asParameter(object);
  if (option === null || parameter?.fn !== fn) return null;
  const names = readsOf(parameter.variable).map(({ parent }) =>
    parent?.type === 'MemberExpression' ? propertyName(parent) : null,
  );
  return names.filter((name) => name === option || name === null).length === 1
    ? { index: parameter.index, option }
    : null;
}

/** The `owner` of `({ owner })` and of `({ owner = HOST } = {})` */
function findDestructured(name: Node, fn: FunctionNode): Place | null {
  const variable = bindingOf(name);
  const parent: Node | undefined = variable?.identifiers[0]?.parent;
  const field = parent?.type === 'AssignmentPattern' ? parent.parent : parent;
  if (!variable || field?.type !== 'Property' || isReassigned(variable) || readsOf(variable).length > 1)
    return null;
  const index = parametersOf(fn).findIndex((parameter) => patternOf(parameter) === field.parent);
  const option = propertyName(field);
  // A caller that passed the option alone would lose the other properties of the parameter's own default.
  const { parent: parameter } = field.parent;
  const hasOtherDefaults =
    parameter.type === 'AssignmentPattern' && listProperties(parameter.right)?.length !== 0;
  return index >= 0 && option !== null && !hasOtherDefaults ? { index, option } : null;
}

function argumentFor({ index, option }: Input, call: CallExpression): Node | null {
  const argument = call.arguments[index];
  if (option === null) return argument ?? null;
  return argument?.type === 'ObjectExpression' && listProperties(argument)
    ? (objectProperty(argument, option)?.value ?? null)
    : null;
}

const reliesOnDefault = ({ index, optional }: Input, { arguments: args }: CallExpression): boolean =>
  !!optional &&
  args.every(({ type }) => type !== 'SpreadElement') &&
  (index >= args.length || !!listProperties(args[index]));

/**
 * A parameter to which callers pass their token already. If the helper ignores it, the other callers may leave it out.
 * @param tokens that of each caller
 */
export function findParameterGiven(
  fn: FunctionNode,
  { call }: Site,
  callers: readonly Site[],
  tokens: readonly TokenRef[],
): Node | null {
  const canPass = callers.every(({ call: { arguments: given } }, index) => {
    const token = tokens[index];
    return token?.isString && !token.isNullable && given.every(({ type }) => type !== 'SpreadElement');
  });
  if (!canPass) return null;
  const isReadable = (parameter: Node): boolean => {
    const variable = parameter.type === 'Identifier' ? bindingOf(parameter) : null;
    return !!variable && !isReassigned(variable) && variableNamed(call, variable.name) === variable;
  };
  const isGiven = (parameter: Node, position: number): boolean => {
    const others = callers.filter(({ call: { arguments: given } }, index) => {
      const argument = given[position];
      return argument?.type !== 'Identifier' || argument.name !== tokens[index]?.text;
    });
    return (
      others.length < callers.length &&
      others.every((other) => other.call.arguments.length === position && isIgnored(parameter, fn))
    );
  };
  return parametersOf(fn).find((one, position) => isReadable(one) && isGiven(one, position)) ?? null;
}

/** True for a parameter that is never read, and that can become a required string. */
function isIgnored(parameter: Node, fn: FunctionNode): boolean {
  const variable = bindingOf(parameter);
  const type = parameter.type === 'Identifier' ? parameter.typeAnnotation?.typeAnnotation : undefined;
  return (
    !!variable &&
    readsOf(variable).length === 0 &&
    (!isTypeScript(parameter) || type?.type === 'TSStringKeyword') &&
    parametersOf(fn).find(isOptional) === (isOptional(parameter) ? parameter : undefined) &&
    familyOf(fn).signatures.length === 0
  );
}
