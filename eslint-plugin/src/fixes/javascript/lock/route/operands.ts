/** Follows the stored or expected value from a command up through the parameters that already carry it. */
import { propertyName } from 'lockproof-engine/syntax';
import { unwrap } from '../../../../semantic/ast.js';
import { isOptional, parametersOf, patternOf } from '../../../../semantic/functions.js';
import { argumentFor, defaultOf, inputOf, listProperties, type Input } from '../../../../semantic/inputs.js';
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
  const input = findTokenParameter(site.inner) && slotOf(site.inner);
  return input ? passedFor(input, site.call) : null;
}

/** The operand of a site, if it is a parameter of the helper, or one of its options, and serves no other purpose. */
export function findTokenParameter(site: Site): Node | null {
  const { helper } = site;
  const input = slotOf(site);
  // Without a caller, nothing shows that the acquire is given a token.
  if (!input?.takesToken || !helper || (isAcquire(site) && helper.callers.length === 0)) return null;
  const canPass = (caller: Site): boolean =>
    !!passedFor(input, caller.call) ||
    (reliesOnDefault(input, caller.call) && (!isAcquire(caller) || isPaired(caller)));
  return helper.callers.every(canPass) ? operandAt(site) : null;
}

/** The operand of a site, if it is the only read of a parameter. A token in a further parameter would leave that one unused. */
export const findOwnerParameter = (site: Site): Node | null =>
  slotOf(site)?.option === null ? operandAt(site) : null;

/**
 * Passes the token from a caller that leaves the slot to its default.
 *
 *     lock(key);        lock(key, undefined, token);
 */
export const passForDefault = ({ call, inner }: Site, token: string): DraftEdit =>
  passInput(call, (inner && slotOf(inner)) ?? decline('callersToken', call), token);

export function passInput(call: CallExpression, { index, option }: Input, token: string): DraftEdit {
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
  const input = slotOf(site);
  const isOmitted = input && site.helper?.callers.some(({ call }) => !passedFor(input, call));
  return input && (isOmitted || (!site.inner && site.use.tokenCheck)) ? input.optional : null;
}

/** An input that carries the stored or expected value, and nothing else. */
interface Slot extends Input {
  /** True if its type allows any string. */
  readonly takesToken: boolean;
  /** Its declaration, if callers may omit it and a fix can make it required. */
  readonly optional: Node | null;
}

function slotOf(site: Site): Slot | null {
  const operand = site.helper && operandAt(site);
  return (
    operand && site.helper && describeSlot(operand, site.helper.fn, !site.inner && !!site.use.tokenCheck)
  );
}

/**
 * Null unless the operand is the only read of an input of the function.
 * @param isTested true if a further read is a test for the input, which goes once it is required
 */
function describeSlot(operand: Node, fn: FunctionNode, isTested: boolean): Slot | null {
  const node = unwrap(operand);
  const [input, variable] = [inputOf(node), bindingOf(node)];
  if (input?.fn !== fn) return null;
  const withDefault = defaultOf(node)?.parent ?? null;
  if (input.option === null) {
    const [declared = node] = variable?.identifiers ?? [];
    const takesToken = !isTypeScript(node) || acceptsString(declared);
    return variable && readsOf(variable).length === (isTested ? 2 : 1)
      ? { ...input, takesToken, optional: withDefault ?? (isTested ? declared : null) }
      : null;
  }
  if (!isSoleReadOfOption(node, input)) return null;
  if (!isTypeScript(node)) return { ...input, takesToken: true, optional: withDefault };
  const type = annotationOf(node);
  return { ...input, takesToken: !!type && includesString(type), optional: null };
}

/** For `options.owner`, and for the `owner` of `({ owner = HOST } = {})`. */
function isSoleReadOfOption(read: Node, { fn, index, option }: Input): boolean {
  const variable = bindingOf(read.type === 'MemberExpression' ? unwrap(read.object) : read);
  const parameter = parametersOf(fn)[index];
  if (!variable || !parameter) return false;
  const readsOtherOption = ({ parent }: Node): boolean =>
    parent?.type === 'MemberExpression' && ![null, option].includes(propertyName(parent));
  if (read.type === 'MemberExpression')
    return readsOf(variable).filter((one) => !readsOtherOption(one)).length === 1;
  // A caller that passed the option alone would lose the other properties of the parameter's own default.
  const hasOtherDefaults =
    parameter.type === 'AssignmentPattern' && listProperties(parameter.right)?.length !== 0;
  return patternOf(parameter).type === 'ObjectPattern' && readsOf(variable).length === 1 && !hasOtherDefaults;
}

function passedFor(input: Input, call: CallExpression): Node | null {
  const argument = argumentFor(input, call);
  return typeof argument === 'string' ? null : argument;
}

const reliesOnDefault = ({ index, optional }: Slot, { arguments: args }: CallExpression): boolean =>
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
