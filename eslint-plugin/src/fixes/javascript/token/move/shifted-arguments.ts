/**
 * Finds the arguments that stand in the place of a token only because their call was written before the helper took one. A token
 * must not replace those.
 *
 *     function acquire(name, token, ttl = 30) { … }
 *     await acquire(name, 600);                          600 is meant as the TTL
 */
import { parametersOf } from '../../../../semantic/syntax/functions.ts';
import { hasType, mayHaveType } from '../../../../semantic/types/infer.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import { nodesIn, textOf } from '../../../../semantic/sources.ts';
import { caveatAt, type Caveat } from '../../../draft/index.ts';
import { readsClockOrChance } from '../../../../semantic/strings/generated.ts';
import type { Step } from './match.ts';

/**
 * Only a call that leaves a parameter out can be shifted. Its argument is the lock's value if it is a string, is made anew, or goes to
 * the release too. One of an unknown type is suspect where the same request passes no token to a helper that takes one.
 */
export function listShiftedArguments(steps: readonly Step[]): Caveat[] {
  const omitsToken = (other: Step): boolean => other.kind === 'pass' && 'read' in other.input;
  return steps.flatMap((step) => {
    const { call, inner, partners } = step.site;
    const fn = inner?.helper?.fn;
    if (step.kind !== 'replace' || !fn || call.arguments.length >= parametersOf(fn).length) return [];
    const { operand } = step;
    if (hasType(operand, 'string') || nodesIn(resolve(operand)).some(readsClockOrChance)) return [];
    const ofRequest = steps.filter(({ site }) => partners.includes(site));
    if (ofRequest.some((other) => other.kind === 'replace' && textOf(other.operand) === textOf(operand)))
      return [];
    return ofRequest.some(omitsToken) || mayHaveType(operand, 'number', 'object', 'empty')
      ? caveatAt('shiftedArgument', operand)
      : [];
  });
}
