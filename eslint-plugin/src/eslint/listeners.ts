/** Runs the rules on the linted file, and passes their reports to ESLint. */
import { basename } from 'node:path';
import type { Rule } from 'eslint';
import { tracked } from 'lockproof-engine/caches';
import type { Model, OpenFile } from '../project/interfaces.ts';
import { OUTCOMES } from '../project/records/texts.ts';
import { runLuaRule, type Message, type RuleDefinition, type RuleOptions } from '../rules/define-rule.ts';
import { readDirectives, type Comment } from '../rules/directives.ts';
import { resolveRule } from '../rules/levels.ts';
import { QueryBudgetError } from '../semantic/budget.ts';
import { fill } from '../support/text.ts';
import { attempt, recoverFrom } from '../workspace/errors.ts';
import { adviseByHand, adviseOnRefusal, withRepair } from './advice.ts';
import { Baseline, omitAcceptedInScript } from './baseline.ts';
import { examineFile, listBrokenLocks } from './dependent-locks.ts';
import { describeReport, type LintReport } from './descriptors.ts';
import { listReports, toFinding, type EnabledRules, type RuleReport } from './findings.ts';
import { dropTreesWhenIdle, openLintedFile, runningRulesOf, type LintedFile } from './linted-file.ts';
import { createOffers, type Offer } from './offer.ts';
import { setRunningRules } from './running-rules.ts';
import { recallReports } from './stored-reports.ts';
import { judgeFile } from './verdicts.ts';
import { completeFixes, type LintedText, type PlannedFinding } from './whole-fix.ts';

/** Shared by all rules, so that the JIT optimizes it after a few files. */
export function createListeners(rule: RuleDefinition, context: Rule.RuleContext): Rule.RuleListener {
  const linted = openLintedFile(context);
  if (!linted) return {};
  runningRulesOf(linted).set(rule.name, context);
  const { model, listeners, config } = linted;
  if (resolveRule(rule, [config.rules]).severity === 'off') return {};
  const rules = enabledRulesOf(linted);
  rules.set(rule, (context.options[0] as RuleOptions | undefined) ?? {});
  const position = rules.size;
  // One fix settles the findings of several rules, so the last rule reports for all of them.
  const check = (): void => {
    if (position === rules.size) checkFile(linted, rules, context);
  };
  linted.listeners = {};
  return model ? { ...listeners, 'Program:exit': check } : { Chunk: check };
}

const enabledRulesOf = tracked<LintedFile, Map<RuleDefinition, RuleOptions>>(() => new Map());

/** The linted file with the rules that run on it. */
interface Lint {
  readonly linted: LintedFile;
  readonly rules: EnabledRules;
  readonly text: string;
  /** False if a `lockproof-disable` comment hides the report. ESLint applies its own comments. */
  readonly isEnabled: (report: LintReport) => boolean;
}

function checkFile(linted: LintedFile, rules: EnabledRules, context: Rule.RuleContext): void {
  const { model, path, settings } = linted;
  const { text, ast } = context.sourceCode;
  const directives = tracked(() => readDirectives(text, ast.comments as Comment[], true));
  const isEnabled = ({ rule, range }: LintReport): boolean => !directives().isDisabled(rule, range);
  const lint = { linted, rules, text, isEnabled };
  const contexts = runningRulesOf(linted);
  if (model) setRunningRules(model, contexts);
  const error = attempt(() => {
    for (const report of model ? checkCode(lint, model) : checkLua(lint))
      contexts.get(report.rule)?.report(describeReport(report, context.sourceCode, settings.language));
  });
  dropTreesWhenIdle();
  if (!(error instanceof Error)) return;
  const isOverBudget = error instanceof QueryBudgetError;
  if (model && !isOverBudget) model.hasFailed = true;
  const message = isOverBudget
    ? fill(OUTCOMES.searchTooLarge[settings.language], { detail: basename(error.at?.path ?? path) })
    : fill(OUTCOMES.internal[settings.language], { detail: error.message });
  const [first] = rules.keys();
  contexts.get(first?.name ?? '')?.report({ loc: { line: 1, column: 0 }, message });
}

const ofRule = ({ name }: RuleDefinition, { range, messageId, data }: Message): LintReport => ({
  rule: name,
  range,
  messageId,
  data,
});

function checkLua({ linted: { path, config }, rules, text, isEnabled }: Lint): LintReport[] {
  return [...rules.keys()].flatMap((rule) => {
    const messages = runLuaRule(rule, text, path).filter((message) => isEnabled(ofRule(rule, message)));
    return omitAcceptedInScript(rule, messages, { path, text, config }).map((message) => ({
      ...ofRule(rule, message),
      advice: withRepair(adviseByHand(), message),
    }));
  });
}

function* checkCode(lint: Lint, model: Model): Generator<LintReport> {
  const { linted, rules, isEnabled } = lint;
  const { path, open, suppliesLocks } = linted;
  const baseline = new Baseline(model, rules);
  const listMessages = (rule: RuleDefinition): Message[] => [
    ...(open && rule.checkVerdicts ? rule.checkVerdicts(judgeFile(model, path)) : []),
    ...baseline.listNewCalls(path, rule.name),
  ];
  // These need the linted file's analysis, which the trial of a fix and the search for broken locks drop.
  for (const rule of rules.keys())
    yield* listMessages(rule)
      .map((message) => ofRule(rule, message))
      .filter(isEnabled);
  const file = open && !examineFile(model, path, rules).isClean ? open() : null;
  if (file) yield* reportFindings(lint, model, file, baseline);
  if (suppliesLocks) yield* listBrokenLocks(model, path, rules, baseline.accepts).filter(isEnabled);
}

interface Offered extends RuleReport {
  readonly isAccepted: boolean;
  readonly offer: Offer;
}

function reportFindings(lint: Lint, model: Model, file: OpenFile, baseline: Baseline): LintReport[] {
  const { linted, rules, text, isEnabled } = lint;
  const { path } = file;
  const listOffered = tracked((): Offered[] => {
    const offerFix = createOffers(file);
    return listReports(model, file, rules).map((each) => {
      const { rule, report, isDisabled } = each;
      const isAccepted = baseline.accepts({ ...report, path, rule: rule.name });
      const plan = (): Offer => model.trackPlan(file, () => offerFix({ ...report, file }));
      // ESLint needs a disabled report to see that its comment is in use, but shows neither the message nor a fix.
      const offer: Offer =
        isAccepted || isDisabled ? {} : recoverFrom(QueryBudgetError, { advice: adviseByHand() }, plan);
      return { ...each, isAccepted, offer };
    });
  });
  const toReports = (offered: readonly Offered[]): LintReport[] =>
    offered
      .filter(({ isAccepted }) => !isAccepted)
      .map(({ rule, report, offer: { advice, fix, suggestions } }) => ({
        ...ofRule(rule, report),
        advice: advice && withRepair(advice, report),
        fix,
        suggestions,
      }))
      .filter(isEnabled);

  const variant = Array.from(rules, ([{ name }, options]) => [
    name,
    options,
    baseline.listAccepted(path, name),
  ]);
  const stored = recallReports(model, path, [variant, [...runningRulesOf(linted).keys()]], () =>
    listOffered().some(hasEdit) ? null : toReports(listOffered()),
  );
  return stored ?? toReports(withWholeFixes({ model, rules, path, text }, file, listOffered()));
}

/** An edit never comes from the cache. */
const hasEdit = ({ offer: { firstStep, suggestions = [] } }: Offered): boolean =>
  !!firstStep || suggestions.length > 0;

/** Replaces each first step by the whole fix, or by the reason why ESLint has none. */
function withWholeFixes(linted: LintedText, file: OpenFile, offered: readonly Offered[]): readonly Offered[] {
  if (!offered.some(({ offer }) => offer.firstStep)) return offered;
  const findings = new Map<Offered, PlannedFinding>();
  for (const each of offered.filter(({ isDisabled }) => !isDisabled))
    findings.set(each, { ...toFinding(file, each), ...each.offer, isReported: !each.isAccepted });
  const outcomes = completeFixes(linted, [...findings.values()]);
  return offered.map((each) => {
    const finding = findings.get(each);
    const outcome = finding && outcomes.get(finding);
    if (!outcome) return each;
    const result = typeof outcome === 'string' ? { advice: adviseOnRefusal(outcome) } : { fix: outcome };
    return { ...each, offer: { ...each.offer, ...result } };
  });
}
