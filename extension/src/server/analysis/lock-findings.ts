/** Relates a lock's findings to its commands. */
import type { Finding, Use } from 'eslint-plugin-lockproof/project';
import type { Span } from './sources.js';

export const overlaps = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] < b.range[1] && b.range[0] < a.range[1];

/** Includes the findings inside the helpers that send the command. */
export const findingsOn = (use: Use, findings: readonly Finding[]): Finding[] =>
  findings.filter((finding) => [use, ...use.callStack].some((call) => overlaps(call, finding)));

const rank = ({ severity, race }: Finding): number => (severity === 'error' ? 0 : 2) + (race ? 0 : 1);

/** Of equally severe findings, prefers one with a race. */
export const findMostSevere = (findings: readonly Finding[]): Finding | undefined =>
  findings.toSorted((a, b) => rank(a) - rank(b))[0];
