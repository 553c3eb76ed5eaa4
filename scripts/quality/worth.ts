/** Sorts the findings in well-kept projects by what a maintainer would do about them. */
import type { Label } from './sample.ts';
import type { CheckOutput } from './score.ts';

const WORTHS = ['useful', 'dismissed', 'false'] as const;

export interface RatedFinding {
  readonly worth: (typeof WORTHS)[number] | 'unlabelled';
  readonly place: string;
}

/** A label's verdict is a worth and a rule, such as `useful-no-blind-release`. */
export const rateFindings = ({ findings }: CheckOutput, labels: readonly Label[]): RatedFinding[] =>
  findings.map(({ file, line, rule }) => {
    const verdicts = labels.flatMap((label) =>
      label.path === file && label.line === line ? label.verdict : [],
    );
    const worth = WORTHS.find((each) => verdicts.includes(rule.replace('lockproof/', `${each}-`)));
    return { worth: worth ?? 'unlabelled', place: `${file}:${line} ${rule}` };
  });

/** @param all one list for each repository */
export const countByWorth = (all: readonly (readonly RatedFinding[])[]): Record<string, number> =>
  Object.fromEntries(
    [...WORTHS, 'unlabelled'].map((name) => [name, all.flat().filter(({ worth }) => worth === name).length]),
  );
