/** Sums the results of several repositories into the figures of docs/quality.md. */
import { median } from '../median.mjs';
import type { FixResult } from './fix-rate.ts';
import type { MutantResult } from './mutants.ts';
import type { Score } from './score.ts';

function share(items: readonly string[], ...wanted: string[]): string {
  const count = items.filter((item) => wanted.includes(item)).length;
  return items.length === 0 ? '–' : `${(count / items.length).toFixed(2)} (${count}/${items.length})`;
}

/** A report without a label counts against `precision`, and is left out of `precision of labelled reports`. */
export function computeFigures(scores: readonly Score[]): Record<string, string | number> {
  const reports = scores.flatMap((each) => each.reports.map(({ outcome }) => outcome));
  const faults = scores.flatMap((each) => each.faults.map(({ outcome }) => outcome));
  const fixes = scores.flatMap((each) => each.fixes);
  return {
    repositories: scores.length,
    precision: share(reports, 'correct'),
    'precision of labelled reports': share(
      reports.filter((outcome) => outcome !== 'unlabelled'),
      'correct',
    ),
    'reports without a label': reports.filter((outcome) => outcome === 'unlabelled').length,
    'severe faults reported': share(faults, 'reported'),
    'reported or listed': share(faults, 'reported', 'listed'),
    'undecided, median': median(scores.map(({ undecided }) => undecided)),
    'locks with a safe fix': share(fixes, 'safe'),
    'locks with any fix': share(fixes, 'safe', 'unsafe'),
  };
}

/** The outcomes of the reports of each message of each rule. */
export function countByCheck(scores: readonly Score[]): Record<string, Record<string, number>> {
  const reports = scores.flatMap((each) => each.reports);
  return Object.fromEntries(
    [...new Set(reports.map(({ check }) => check))].sort().map((name) => {
      const outcomes = reports.filter(({ check }) => check === name).map(({ outcome }) => outcome);
      const count = (wanted: string): number => outcomes.filter((outcome) => outcome === wanted).length;
      return [
        name,
        { reports: outcomes.length, 'false alarms': count('false alarm'), unlabelled: count('unlabelled') },
      ];
    }),
  );
}

/** The share is a mean over the repositories, so that one helper with dozens of locks does not decide it. */
export function computeFixRate(all: readonly (FixResult | null)[]): Record<string, string | number> {
  const results = all.filter((result) => result !== null);
  const sum = (valueOf: (result: FixResult) => number): number =>
    results.reduce((total, result) => total + valueOf(result), 0);
  const meanShare = (kind: 'safe' | 'unsafe'): string =>
    results.length === 0 ? '–' : (sum((result) => result[kind] / result.racing) / results.length).toFixed(2);
  return {
    'repositories with a race': results.length,
    'green after --fix': sum(({ isGreen }) => Number(isGreen.safe)),
    'green with unsafe fixes': sum(({ isGreen }) => Number(isGreen.unsafe)),
    'racing locks': sum(({ racing }) => racing),
    'repaired by --fix': sum(({ safe }) => safe),
    'repaired with unsafe fixes': sum(({ unsafe }) => unsafe),
    'mean share, --fix': meanShare('safe'),
    'mean share, with unsafe fixes': meanShare('unsafe'),
    'new type errors': sum(({ newTypeErrors }) => newTypeErrors.length),
  };
}

/** The outcomes of each kind of mutant, and of all of them. @param all one list for each repository */
export function countMutants(
  all: readonly (readonly MutantResult[])[],
): Record<string, Record<string, number>> {
  const count = (kind?: string): Record<string, number> => {
    const lists = all.map((list) => list.filter((result) => kind === undefined || result.kind === kind));
    const outcomes = lists.flat().map(({ outcome }) => outcome);
    const countOf = (wanted: MutantResult['outcome']): number =>
      outcomes.filter((outcome) => outcome === wanted).length;
    return {
      repositories: lists.filter((list) => list.length > 0).length,
      mutants: outcomes.length,
      reported: countOf('reported'),
      undecided: countOf('undecided'),
      survived: countOf('survived'),
    };
  };
  const kinds = [...new Set(all.flat().map(({ kind }) => kind))].sort();
  return { ...Object.fromEntries(kinds.map((kind) => [kind, count(kind)])), all: count() };
}
