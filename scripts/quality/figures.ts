/** Sums the scores of one language into the figures of docs/quality.md. */
import type { Score } from './score.js';

function share(items: readonly string[], ...wanted: string[]): string {
  const count = items.filter((item) => wanted.includes(item)).length;
  return items.length === 0 ? '–' : `${(count / items.length).toFixed(2)} (${count}/${items.length})`;
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

/** A report without a label counts against precision. */
export function computeFigures(scores: readonly Score[]): Record<string, string | number> {
  const reports = scores.flatMap((each) => each.reports.map(({ outcome }) => outcome));
  const faults = scores.flatMap((each) => each.faults.map(({ outcome }) => outcome));
  const fixes = scores.flatMap((each) => each.fixes);
  return {
    repositories: scores.length,
    precision: share(reports, 'correct'),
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
