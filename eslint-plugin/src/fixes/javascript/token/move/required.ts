/** Finds the input in which a helper can require its token, when all its callers move at once. */
import { tracked } from 'lockproof-engine/caches';
import { contains, isFunction } from 'lockproof-engine/syntax';
import { familyOf } from '../../../../project/description/sites/callers.ts';
import { isAcquire, isPaired, storesValue, type Site } from '../../../../project/description/sites/index.ts';
import { leadsBack } from '../../../../project/description/sites/requests.ts';
import { unwrap } from '../../../../semantic/syntax/ast.ts';
import {
  asParameter,
  hasSpreadArgument,
  isOptional,
  parametersOf,
} from '../../../../semantic/syntax/functions.ts';
import { argumentFor, defaultOf, listProperties } from '../../../../semantic/syntax/inputs.ts';
import { findOptionalToken } from '../../../../semantic/redis/optional-token.ts';
import { isPure } from '../../../../semantic/effects/purity.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { callersOf } from '../../../../semantic/resolution/references.ts';
import { testsPresence } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, isTypeScript, textOf } from '../../../../semantic/sources.ts';
import { evaluateString } from '../../../../semantic/strings/evaluate.ts';
import { asConstant, bindingOf, readsOf, variableNamed } from '../../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../../support/types.ts';
import { decline } from '../../../draft/index.ts';
import { existingRef } from '../../command/token-ref.ts';
import { takesAnyCount } from '../../../../project/description/premises/dependents.ts';
import { listReads, matchTightening, type Tightening } from '../tighten/match.ts';
import { findIgnoredToken } from './ignored-token.ts';
import { findInput, findOperand, type ExistingInput } from './inputs.ts';
import type { Move, TokenSource } from './match.ts';
import type { Widening } from './widening.ts';

/** The input that carries a site's value, if it serves no other purpose and every caller can put a token there. */
export const findTokenInput: (site: Site) => ExistingInput | null = tracked((site: Site) => {
  const input = findInput(site, findPassedInput);
  const callers = site.helper?.callers ?? [];
  // Without a caller, nothing shows that the acquire is given a token.
  if (!input?.read || (isAcquire(site) && callers.length === 0)) return null;
  const operand = findOperand(site, findPassedInput);
  const isOperand = !!operand && (hasOwnFallback(site) || contains(operand, input.read));
  const mayOmit = isOptionalBelow(site);
  const canPass = ({ call }: Site): boolean => {
    const argument = argumentFor(input, call);
    return argument === 'omitted' ? mayOmit : argument !== 'hidden';
  };
  const reads = listReads(input).filter(
    (read) => !(mayOmit && testsPresence(read)) && !isRepeatedOperand(read, input.read, site),
  );
  return isOperand && reads.length === 1 && !hasOtherDefaults(input) && callers.every(canPass) ? input : null;
});

/** Where the callers pass a site's value, even if its helper has yet to declare that parameter. */
export const findPassedInput = (site: Site): ExistingInput | null =>
  findTokenInput(site) ?? findIgnoredToken(site);

/** True if the input has a default or a fallback, in this function or in a helper that it is handed on to. */
function isOptionalBelow(site: Site): boolean {
  const read = findInput(site, findTokenInput)?.read;
  if (!read) return false;
  return !!defaultOf(read) || (site.inner ? isOptionalBelow(site.inner) : hasOwnFallback(site));
}

const hasOwnFallback = ({ inner, use, call }: Site): boolean =>
  !inner && !!(use.tokenCheck ?? findOptionalToken(call));

/** True for another read that goes to the same lock: in a second attempt of the same call, or in the helper's own release. */
function isRepeatedOperand(read: Node, own: Node | null, { call, partners }: Site): boolean {
  const { parent } = read;
  if (read === own || parent?.type !== 'CallExpression') return false;
  const isSameArgument = (argument: Node, index: number): boolean => {
    const first = call.arguments[index];
    return !!first && textOf(argument) === textOf(first);
  };
  const isAttempt = textOf(parent.callee) === textOf(call.callee) && parent.arguments.every(isSameArgument);
  return isAttempt || partners.some((partner) => partner.call === parent);
}

/** A caller that passed the option alone would lose the other properties of the parameter's own default. */
function hasOtherDefaults({ fn, index, option }: ExistingInput): boolean {
  const parameter = parametersOf(fn)[index];
  return (
    option !== null &&
    parameter?.type === 'AssignmentPattern' &&
    listProperties(parameter.right)?.length !== 0
  );
}

/** The operand of a site, if it is the only read of a parameter. */
export function readsOwnerParameter(site: Site): Node | null {
  const operand = findOperand(site, findTokenInput);
  const parameter = operand && asParameter(operand);
  return parameter && parameter.fn === site.helper?.fn && readsOf(parameter.variable).length === 1
    ? operand
    : null;
}

/** A parameter to which callers pass their token already. If the helper ignores it, the other callers may leave it out. */
export function findGivenInput(site: Site, starts: ReadonlyMap<Site, TokenSource>): ExistingInput | null {
  const { helper, call } = site;
  if (!helper || helper.escape || isAcquire(site) || helper.callers.some(leadsBack)) return null;
  const { fn, callers } = helper;
  const passesToken = (caller: Site, index: number): boolean => {
    const argument = caller.call.arguments[index];
    const source = starts.get(caller) ?? findTokenInput(caller) ?? findGivenInput(caller, starts);
    const variable = argument?.type === 'Identifier' && source && bindingOf(argument);
    return !!variable && variable === variableOf(source, caller.call);
  };
  const ignoresOwner = (parameter: Node, index: number): boolean =>
    isIgnored(parameter, fn) && callers.every((caller) => passesStoredValue(caller, index));
  const index = parametersOf(fn).findIndex((parameter, position) => {
    const variable = asConstant(bindingOf(parameter));
    const others = callers.filter((caller) => !passesToken(caller, position));
    return (
      !!variable &&
      variableNamed(call, variable.name) === variable &&
      (others.length < callers.length
        ? others.every((other) => other.call.arguments.length === position && isIgnored(parameter, fn))
        : callers.length > 0 && ignoresOwner(parameter, position))
    );
  });
  return index < 0
    ? null
    : { kind: 'existing', fn, index, option: null, read: parametersOf(fn)[index] ?? null };
}

/** True if a request passes the release what its acquire has stored so far. The token takes the place of both. */
function passesStoredValue({ call, partners }: Site, index: number): boolean {
  const argument = call.arguments[index];
  if (!argument || partners.length === 0 || !isPure(argument)) return false;
  return partners.every((acquire) => storesValue(acquire, evaluateString(argument)));
}

/** The variable that holds a token already, if that is surely a string at this call. */
function variableOf(source: TokenSource, call: Node): ReturnType<typeof bindingOf> {
  if (source.kind === 'returned') return source.isNullable ? null : source.binding.holder;
  const read = source.kind === 'kept' ? source.value : source.kind === 'existing' ? source.read : null;
  const ref = read && existingRef(read, call);
  return ref?.isString && !ref.isNullable ? bindingOf(unwrap(read ?? call)) : null;
}

/** True for a parameter that is never read, and that can become a required string. */
function isIgnored(parameter: Node, fn: FunctionNode): boolean {
  const variable = bindingOf(parameter);
  const type = parameter.type === 'Identifier' ? parameter.typeAnnotation?.typeAnnotation : undefined;
  return (
    !!variable &&
    readsOf(variable).length === 0 &&
    (!isTypeScript(parameter) || type?.type === 'TSStringKeyword') &&
    familyOf(fn).signatures.length === 0
  );
}

/** Makes an optional token required. Null if it already is. */
export function matchRequiredInput(
  site: Site,
  input: ExistingInput | null,
  { steps }: Move,
): Tightening | null {
  if (!input) return null;
  const omitting = (site.helper?.callers ?? []).filter(({ call }) => argumentFor(input, call) === 'omitted');
  const hasFallback = omitting.length > 0 || (!site.inner && !!site.use.tokenCheck);
  if (!hasFallback && findTokenInput(site)) return null;
  const left = omitting.find((caller) => !isPaired(caller) && !steps.some((step) => step.site === caller));
  if (left) decline('callersToken', left.call);
  return matchTightening(input) ?? decline('ownerParameter', input.read ?? site.call);
}

/**
 * A required token goes before a callback, and before the first parameter that a caller may leave out.
 * @param prefersLast true puts it behind all parameters if none is optional, so that no argument shifts
 */
export function matchRequiredWidening(fn: FunctionNode, { helper }: Site, prefersLast: boolean): Widening {
  const { signatures } = familyOf(fn);
  const parameters = parametersOf(fn);
  const calls = [...(helper?.callers ?? []).map(({ call }) => call), ...callersOf(fn, WITH_TESTS).calls];
  const spread = helper?.callers.find(({ call }) => hasSpreadArgument(call));
  if (spread) decline('spreadArguments', spread.call);
  const counts = calls.map((call) => call.arguments.length);
  const optional = parameters.findIndex(isOptional);
  const goesLast =
    prefersLast &&
    optional < 0 &&
    !takesAnyCount(fn) &&
    Math.max(0, ...counts) <= parameters.length &&
    signatures.every((one) => fileOf(one) === fileOf(fn) && parametersOf(one).length === parameters.length);
  const endsInCallback =
    counts.every((count) => count === parameters.length) &&
    calls.some((call) => call.arguments.slice(-1).some(isFunction));
  const end = parameters.length - Number(endsInCallback);
  const index = goesLast ? parameters.length : Math.min(optional < 0 ? end : optional, ...counts);
  const short = signatures.find((one) => parametersOf(one).length < index);
  if (short) decline('declaredAgain', short);
  return { kind: 'widening', fn, index, option: null, isRequired: true, signatures };
}
