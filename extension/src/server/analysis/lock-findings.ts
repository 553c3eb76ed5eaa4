/** Relates a lock's findings to its commands. */
import {
  compareUrgency,
  listHelperCallers,
  overlaps,
  type Finding,
  type Lock,
  type Use,
} from 'eslint-plugin-lockproof/project';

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

/** Of equally urgent findings, prefers one with a race. */
export const findMostSevere = (findings: readonly Finding[]): Finding | undefined =>
  findings.toSorted((a, b) => compareUrgency(a, b) || Number(!a.race) - Number(!b.race))[0];
