/**
 * Finds the token that a helper is given but does not declare, because another implementation of its interface was fixed first. Only
 * this helper changes then.
 *
 *     interface Locks { unlock(key, token) }
 *     class Primary { unlock(key, token) { … } }
 *     class Backup { unlock(key) { … } }               class Backup { unlock(key, token) { … } }
 */
import { tracked } from 'lockproof-engine/caches';
import { familyOf, rivalsOf } from '../../../../project/description/sites/callers.ts';
import { chainOf, type Site } from '../../../../project/description/sites/index.ts';
import { hasSpreadArgument, isOptional, parametersOf } from '../../../../semantic/syntax/functions.ts';
import { bindingOf } from '../../../../semantic/syntax/variables.ts';
import type { Variable } from '../../../../support/types.ts';
import { decline } from '../../../draft/index.ts';
import { takesAnyCount } from '../../../../project/description/premises/dependents.ts';
import type { Declaration } from '../../text/parameters.ts';
import type { ExistingInput } from './inputs.ts';
import type { Move, TokenSource } from './match.ts';
import { takesTokenAt, type Widening } from './widening.ts';

/** The position behind the helper's parameters, if its declarations and another implementation require a token there. */
export const findIgnoredToken = tracked(({ helper }: Site): ExistingInput | null => {
  if (!helper || takesAnyCount(helper.fn)) return null;
  const { fn } = helper;
  const index = parametersOf(fn).length;
  const calls = helper.callers.map(({ call }) => call);
  const { signatures, overridden } = familyOf(fn);
  const endsInToken = (one: Declaration): boolean => {
    const [token, another] = parametersOf(one).slice(index);
    return !!token && !another && !isOptional(token) && takesTokenAt(one, index);
  };
  const isGiven = signatures.length > 0 || calls.some((call) => call.arguments.length > index);
  if (!isGiven || calls.some(hasSpreadArgument) || ![...signatures, ...overridden].every(endsInToken))
    return null;
  return rivalsOf(fn, calls).some(endsInToken)
    ? { kind: 'existing', fn, index, option: null, read: null }
    : null;
});

export function matchGivenWidening(site: Site): Widening | null {
  const input = findIgnoredToken(site);
  return input && { ...input, kind: 'widening', isRequired: true, isGiven: true, signatures: [] };
}

/** The other implementation reads these arguments too, and may mean something else by them. So each has to be the token already. */
export function assertArgumentsStay({ steps, widenings }: Move): void {
  const given = widenings.flatMap(({ fn, isGiven }) => (isGiven ? fn : []));
  for (const step of steps) {
    const isShared = chainOf(step.site).some(({ inner }) => inner?.helper && given.includes(inner.helper.fn));
    if (!isShared || step.kind !== 'replace') continue;
    const variable = bindingOf(step.operand);
    if (!variable || variable !== holderOf(step.from)) decline('otherImplementation', step.site.call);
  }
}

function holderOf(source: TokenSource): Variable | null {
  if (source.kind === 'returned') return source.binding.holder;
  if (source.kind === 'kept') return bindingOf(source.value);
  return source.kind === 'existing' && source.read ? bindingOf(source.read) : null;
}
