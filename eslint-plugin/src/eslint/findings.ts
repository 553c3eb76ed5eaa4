/** The findings of a file under the rules that ESLint runs. */
import { nameLock } from '../api/summarize.ts';
import { listCallsOf } from '../fixes/plan/one-file.ts';
import type { FixRequest } from '../fixes/request.ts';
import { directivesIn } from '../frontends/parse/observed.ts';
import type { Model, OpenFile } from '../project/interfaces.ts';
import type { Finding } from '../project/records/index.ts';
import { idOfLock } from '../project/verdict/fragments.ts';
import {
  hasExcludedCause,
  meetsConfidence,
  runRule,
  type Report,
  type RuleDefinition,
  type RuleOptions,
} from '../rules/define-rule.ts';
import { readDirectives } from '../rules/directives.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { resolveRule } from '../rules/levels.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { spanOf } from '../semantic/sources.ts';
import type { Span } from '../support/types.ts';

/** The rules that run on the linted file, with ESLint's options. ESLint does not tell those of other files. */
export type EnabledRules = ReadonlyMap<RuleDefinition, RuleOptions>;

export interface RuleReport {
  readonly rule: RuleDefinition;
  readonly report: Report;
  /** True if a comment or the file's own configuration turns it off. */
  readonly isDisabled: boolean;
}

/** In source order, as in `check`. */
export function listReports(model: Model, file: OpenFile, rules: EnabledRules): RuleReport[] {
  const config = model.workspace.configOf(file.path);
  const { text, comments } = directivesIn(file.sourceCode);
  const directives = readDirectives(text, comments);
  const reports = [...rules].flatMap(([rule, given]) => {
    const isOff = [config, directives].some((each) => resolveRule(rule, [each.rules]).severity === 'off');
    return runRule(rule, file, { ...given, ...resolveRule(rule, [config.rules]).options })
      .filter((report) => meetsConfidence(report, file) && !hasExcludedCause(model, report))
      .map((report) => ({
        rule,
        report,
        isDisabled: isOff || directives.isDisabled(rule.name, report.range),
      }));
  });
  return reports.sort(
    (a, b) =>
      a.report.range[0] - b.report.range[0] ||
      RULE_DEFINITIONS.indexOf(a.rule) - RULE_DEFINITIONS.indexOf(b.rule),
  );
}

/** A finding as a loop of fixes needs it. */
export interface FileFinding extends Span, Pick<Finding, 'keyPattern' | 'lockId' | 'messageId' | 'rule'> {
  readonly cause?: Span | undefined;
  /** The reported code, and the calls of its lock in all files. */
  readonly places: readonly Span[];
  readonly request: FixRequest;
}

export function toFinding(file: OpenFile, { rule, report }: RuleReport): FileFinding {
  const { node, range, messageId, cause } = report;
  const lock = report.lock ?? file.locks().at(node);
  const place = { path: file.path, range };
  return {
    ...place,
    rule: RULE_PREFIX + rule.name,
    messageId,
    keyPattern: nameLock(file, report).keyPattern,
    lockId: lock ? idOfLock(file, lock) : null,
    cause: cause && spanOf(cause),
    places: [place, ...(lock ? listCallsOf(lock).map(spanOf) : [])],
    request: { ...report, file },
  };
}

/** Without the disabled ones. */
export const listFindings = (model: Model, file: OpenFile, rules: EnabledRules): FileFinding[] =>
  listReports(model, file, rules)
    .filter(({ isDisabled }) => !isDisabled)
    .map((each) => toFinding(file, each));
