/**
 * ESLint fixes only a file that has a report. A helper such as `attempt(key)` has none if its defect is reported at its callers, who
 * cannot move before it takes a token. So in a run of `eslint --fix`, their finding is reported in the helper too, with that step.
 */
import { planFix } from '../fixes/index.js';
import type { Rewrite } from '../fixes/result.js';
import { listLockImporters } from '../project/helpers/lock-importers.js';
import type { ProjectModel } from '../project/model.js';
import { runRule, type RuleDefinition } from '../rules/define-rule.js';
import { respectDisableComments } from '../rules/disabled-code.js';
import { distinct } from '../support/groups.js';
import { examineFile, findingsIn, type EnabledRules, type ExaminedFinding } from './dependent-locks.js';

/** The callers of one helper all need the same step. */
const MAX_TRIED_CALLERS = 2;

interface HelperStep {
  readonly rule: RuleDefinition;
  readonly finding: ExaminedFinding;
  readonly fix: Rewrite;
}

/** Null if the file has findings of its own, which bring their step along. Drops the linter's tree from the model. */
export function planHelperStep(
  model: ProjectModel,
  path: string,
  rules: EnabledRules,
  isInBaseline: (finding: ExaminedFinding) => boolean,
): HelperStep | null {
  if (examineFile(model, path, rules).findings.length > 0) return null;
  const waiting = listLockImporters(model, path).flatMap((importer) => {
    model.trim();
    return findingsIn(model, importer, rules).filter(
      (one) => one.helpers.includes(path) && !isInBaseline(one),
    );
  });
  for (const finding of distinct(waiting, (one) => one.path).slice(0, MAX_TRIED_CALLERS)) {
    const file = model.open(finding.path);
    const [rule, options] = [...rules].find(([{ name }]) => name === finding.rule) ?? [];
    if (!file || !rule || !options) continue;
    const report = runRule(rule, file, options).find(({ range }) => range[0] === finding.range[0]);
    const fix =
      report && model.trackPlan(file, () => planFix({ ...report, file }, { singleFile: true, stepIn: path }));
    if (fix?.kind === 'safe' && respectDisableComments(file, fix) === fix) return { rule, finding, fix };
  }
  return null;
}
