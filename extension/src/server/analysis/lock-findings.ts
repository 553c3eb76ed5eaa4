/** Relates a lock's findings to its commands, and gives them the editor's levels. */
import { basename } from 'node:path';
import {
  compareUrgency,
  listHelperCallers,
  overlaps,
  type Finding,
  type Lock,
  type Use,
} from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.ts';
import type { Texts } from '../texts.ts';
import type { Scope } from './types.ts';

type Hidden = Pick<Finding, 'message' | 'path' | 'range'>;

/** Includes the findings inside the helpers that send the command, unless only the helper's other calls suffer from them. */
export function findingsOn(use: Use, { findings, helperCalls }: Lock): Finding[] {
  const isOnStack = (place: Pick<Use, 'path' | 'range'>): boolean =>
    [use, ...use.callStack].some((call) => overlaps(call, place));
  const isFollowed = helperCalls.some(({ path }) => path === use.path);
  const isSpared = (finding: Finding): boolean => {
    const harmed = listHelperCallers(finding, helperCalls);
    return isFollowed && !overlaps(use, finding) && harmed.length > 0 && !harmed.some(isOnStack);
  };
  return findings.filter((finding) => isOnStack(finding) && !isSpared(finding));
}

/** The project model takes a level that some preset has for a default, and ignores it. In the editor's settings it is a choice. */
export function withLevel(finding: Finding, { levels }: Scope): Finding {
  const level = levels[finding.rule];
  return level === 'error' || level === 'warning' ? { ...finding, severity: level } : finding;
}

/** Why a lock that passes is not known to be right: each finding that is hidden, or else a defect whose rule its preset lacks. */
export function listSuppressed(
  { suppressed, basis }: Pick<Lock, 'basis' | 'suppressed'>,
  texts: Texts,
): Hidden[] {
  if (suppressed.length === 0) return basis.filter(({ kind }) => kind === 'accepted');
  return suppressed.map((finding) => ({
    ...finding,
    message: finding.isRuleOff
      ? texts.ruleOff(placeOf(finding), withoutPrefix(finding.rule))
      : texts.suppressed(placeOf(finding)),
  }));
}

export const placeOf = ({ path, line }: Finding): string => `${basename(path)}:${line}`;

/** Of equally urgent findings, prefers one with a race. */
export const findMostSevere = (findings: readonly Finding[]): Finding | undefined =>
  findings.toSorted((a, b) => compareUrgency(a, b) || Number(!a.race) - Number(!b.race))[0];
