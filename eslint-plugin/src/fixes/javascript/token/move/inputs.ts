/** Finds the parameter or option that already carries a helper's value down to its command. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Site } from '../../../../project/description/sites/index.ts';
import { keyAt } from '../../../../project/description/sites/same-key.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';
import { argumentFor, inputOf, isSameInput, type Input } from '../../../../semantic/syntax/inputs.ts';
import {
  findForwardedInput,
  findPreferredRead,
  findTokenBranch,
  listValueReads,
} from '../../../../semantic/redis/optional-token.ts';
import { isTypeScript } from '../../../../semantic/sources.ts';
import { annotationOf } from '../../../../semantic/types/type-annotations.ts';
import { acceptsString, includesString } from '../../../../semantic/types/infer.ts';
import { bindingOf } from '../../../../semantic/syntax/variables.ts';
import type { Node } from '../../../../support/types.ts';

export interface ExistingInput extends Input {
  readonly kind: 'existing';
  /** Where the function reads it; null if it hands its options on as a whole. */
  readonly read: Node | null;
}

export type InputFinder = (site: Site) => ExistingInput | null;

/**
 * The input of the function around a site that already carries a token down to the command.
 * @param findBelow answers the same for the site below
 * @param fields the names of the releases' tokens, which choose among the fields of a stored record. The verifier checks that choice.
 */
export function findInput(
  site: Site,
  findBelow: InputFinder,
  fields: readonly string[] = [],
): ExistingInput | null {
  const below = site.inner && findBelow(site.inner);
  const argument = below && argumentFor(below, site.call);
  if (below && argument === 'hidden') {
    const forwarded = findForwardedInput(below, site.call);
    return forwarded && { ...forwarded, kind: 'existing', read: null };
  }
  const read = site.inner
    ? argument && typeof argument !== 'string' && findPreferredRead(argument)
    : findTokenRead(site, fields);
  const input = read ? inputOf(read) : null;
  return read && input && input.fn === site.helper?.fn && takesToken(read, site)
    ? { ...input, kind: 'existing', read }
    : null;
}

/** The expression at a site that becomes the stored or expected value. */
export function findOperand(site: Site, findBelow: InputFinder): Node | null {
  const input = site.inner && findBelow(site.inner);
  const argument = input ? argumentFor(input, site.call) : site.inner ? null : site.use.value;
  return typeof argument === 'string' || isEmptyValue(argument) ? null : argument;
}

export function findTokenRead({ use: { call, value } }: Site, fields: readonly string[] = []): Node | null {
  const read = findTokenBranch(call)?.read ?? (value && findPreferredRead(value));
  return (
    read ?? (value && listValueReads(value).find((one) => fields.includes(propertyName(one) ?? ''))) ?? null
  );
}

/** False for an input of another type, and for one that is a part of the key. */
function takesToken(read: Node, site: Site): boolean {
  const [input, declared, type] = [inputOf(read), bindingOf(read)?.identifiers[0], annotationOf(read)];
  if (!input || keyAt(site).some(({ node }) => isSameInput(input, inputOf(node)))) return false;
  return !isTypeScript(read) || (type ? includesString(type) : !declared || acceptsString(declared));
}
