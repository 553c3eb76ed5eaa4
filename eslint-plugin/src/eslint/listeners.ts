/** Runs a rule on the linted file, and passes its reports to ESLint. */
import { basename } from 'node:path';
import type { Rule } from 'eslint';
import type { Model, OpenFile } from '../project/interfaces.ts';
import { OUTCOMES } from '../project/records/texts.ts';
import {
  hasExcludedCause,
  locateCause,
  meetsConfidence,
  runLuaRule,
  runRule,
  type Message,
  type Report,
  type RuleDefinition,
  type RuleOptions,
} from '../rules/define-rule.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { resolveRule } from '../rules/levels.ts';
import { once } from '../support/once.ts';
import { fill, inLanguage, type Text, type Texts } from '../support/text.ts';
import { attempt, recoverFrom } from '../workspace/errors.ts';
import { adviseByHand, withRepair } from './advice.ts';
import { Baseline, omitAcceptedInScript, RECORDED_HELPER } from './baseline.ts';
import { isRecording, readSuppressions, stampOfSuppressions } from './bulk-suppressions.ts';
import { onlyReports, writesFixes } from './command-line.ts';
import { BREAKS_LOCK, examineFile, listBrokenLocks, type EnabledRules } from './dependent-locks.ts';
import { discardEslintCacheIfFixed } from './eslint-cache.ts';
import { allDirectivesOf, deferToFormerRule, directivesOf } from './former-rules.ts';
import {
  dropTreesWhenIdle,
  whenFixed,
  openLintedFile,
  runningRulesOf,
  type LintedFile,
} from './linted-file.ts';
import { offerFix } from './offer.ts';
import { setRunningRules } from './running-rules.ts';
import { isLeftToOtherStep } from './steps.ts';
import { recallReports } from './stored-reports.ts';
import { SUPPRESSED_HELPER, SuppressedHelpers } from './suppressed-helpers.ts';
import { judgeFile } from './verdicts.ts';
import { QueryBudgetError } from '../semantic/budget.ts';

/** Ends each message: what to do if `--fix` leaves the finding, or nothing. */
export const ADVICE = '{{byHand}}';

/** Every rule has these messages under ESLint. */
export const SHARED_MESSAGES: Texts<string> = {
  breaksLock: BREAKS_LOCK,
  ...SUPPRESSED_HELPER,
  ...RECORDED_HELPER,
};

/** Shared by all rules, so that the JIT optimizes it after a few files. */
export function createListeners(rule: RuleDefinition, context: Rule.RuleContext): Rule.RuleListener {
  const linted = openLintedFile(context);
  if (!linted) return {};
  runningRulesOf(linted).set(rule.name, context);
  const { model, listeners, config, settings } = linted;
  const { severity, options } = resolveRule(rule, [config.rules]);
  if (severity === 'off') return {};
  const enabled = enabledRulesOf(linted);
  const given = (context.options[0] as RuleOptions | undefined) ?? {};
  enabled.set(rule, given);
  const position = enabled.size;
  const check = (): void => {
    if (linted.hasFailed) return;
    if (model && position === 1) setRunningRules(model, runningRulesOf(linted));
    const error = attempt(() => {
      reportAll(context, checkFile({ rule, context, linted }, { ...given, ...options }));
      if (position === enabled.size) reportAcrossFiles(linted);
    });
    dropTreesWhenIdle();
    if (!(error instanceof Error)) return;
    linted.hasFailed = true;
    const isOverBudget = error instanceof QueryBudgetError;
    if (model && !isOverBudget) model.hasFailed = true;
    const message = isOverBudget
      ? fill(OUTCOMES.searchTooLarge[settings.language], { detail: basename(error.at?.path ?? linted.path) })
      : fill(OUTCOMES.internal[settings.language], { detail: error.message });
    context.report({ loc: { line: 1, column: 0 }, message });
  };
  linted.listeners = {};
  return model ? { ...listeners, 'Program:exit': check } : { Chunk: check };
}

const enabledRulesOf = once<LintedFile, Map<RuleDefinition, RuleOptions>>(() => new Map());

const baselineOf = once((model: Model) => once((rules: EnabledRules) => new Baseline(model, rules)));

function reportAll(context: Rule.RuleContext, descriptors: readonly object[]): void {
  if (descriptors.some((descriptor) => 'fix' in descriptor))
    discardEslintCacheIfFixed(context.physicalFilename);
  for (const descriptor of descriptors) context.report(descriptor as Rule.ReportDescriptor);
}

/** One rule on the linted file. */
interface RuleRun {
  readonly rule: RuleDefinition;
  readonly context: Rule.RuleContext;
  readonly linted: LintedFile;
}

function checkFile(run: RuleRun, options: RuleOptions): readonly object[] {
  const { rule, context, linted } = run;
  const { model, open } = linted;
  if (!model) return checkLua(run);
  if (!open) return [];
  if (rule.checkVerdicts) return describeEnabled(run, rule.checkVerdicts(judgeFile(model, linted.path)));
  const file = examineFile(model, linted.path, enabledRulesOf(linted)).isClean ? null : open();
  if (!file) return [];
  const compute = (): object[] => checkCode(run, model, file, options);
  // A former rule's report, which keeps its disable comment in use, is not among the descriptors.
  if (/eslint-disable[^]*lockproof\//.test(context.sourceCode.text)) return compute();
  const running = RULE_DEFINITIONS.map(({ name }) => Number(runningRulesOf(linted).has(name))).join('');
  const suppressions = [stampOfSuppressions(file.root), isRecording(rule.name), onlyReports()];
  const accepted = baselineOf(model)(enabledRulesOf(linted)).listAccepted(file.path, rule.name);
  // Whether a fix in steps starts depends on the files that the run will come to.
  const variant = [context.id, options, running, ...suppressions, accepted, writesFixes() && process.argv];
  return recallReports(model, file.path, variant, compute);
}

/** Runs once, after the last rule, and reports for all of them. */
function reportAcrossFiles(linted: LintedFile): void {
  const { path, model, open, suppliesLocks } = linted;
  if (!model) return;
  const rules = enabledRulesOf(linted);
  const suppressions = readSuppressions(model.workspace.root);
  const baseline = baselineOf(model)(rules);
  const listCalls = ({ name }: RuleDefinition): Message[] => [
    ...(open ? new SuppressedHelpers(model, rules, name, suppressions).listReports(path) : []),
    ...baseline.listNewCalls(path, name),
  ];
  // These need the linted file's analysis, which the search for broken locks may drop.
  const calls = new Map(Array.from(rules.keys(), (rule) => [rule, listCalls(rule)]));
  const broken = suppliesLocks ? listBrokenLocks(model, path, rules, suppressions, baseline.accepts) : [];
  for (const [rule, own] of calls) {
    const context = runningRulesOf(linted).get(rule.name);
    const messages = [...own, ...broken.filter((one) => one.rule === rule.name)];
    if (context) reportAll(context, describeEnabled({ rule, context, linted }, messages));
  }
}

const describeEnabled = (run: RuleRun, messages: readonly Message[]): object[] =>
  messages.filter((message) => isEnabled(run, message)).map((message) => describe(run, message));

const isEnabled = ({ rule, context }: RuleRun, message: Message): boolean =>
  !directivesOf(context.sourceCode).isDisabled(rule.name, message.range) &&
  !deferToFormerRule(rule, context, message);

function checkCode(run: RuleRun, model: Model, file: OpenFile, options: RuleOptions): object[] {
  const { rule, context, linted } = run;
  const rules = enabledRulesOf(linted);
  const reports = runRule(rule, file, options).filter(
    (report) => meetsConfidence(report, file) && !hasExcludedCause(model, report) && isEnabled(run, report),
  );
  if (reports.length === 0) return [];
  const suppressions = readSuppressions(file.root);
  const isCovered = (report: Report): boolean => {
    const cause = locateCause(report);
    return !!cause && new SuppressedHelpers(model, rules, rule.name, suppressions).coversCallers(cause.path);
  };
  const isInBaseline = ({ messageId, range }: Report): boolean =>
    baselineOf(model)(rules).accepts({ path: file.path, rule: rule.name, messageId, range });
  const shown = reports.filter(
    (report) =>
      !isCovered(report) &&
      !isInBaseline(report) &&
      !isLeftToOtherStep(context.sourceCode, rule.name, file, report),
  );
  // An editor shows suppressed reports, and `--fix` repairs them.
  const isSuppressed = onlyReports() && shown.length <= (suppressions(rule.name).get(file.path) ?? 0);
  return shown.map((report) => {
    // ESLint needs the report to see that its comment or suppression is in use, but shows neither the message nor a fix.
    const isHidden = isSuppressed || allDirectivesOf(context.sourceCode).isDisabled(rule.name, report.range);
    const { advice, ...offer } = isHidden
      ? {}
      : recoverFrom(QueryBudgetError, { advice: adviseByHand() }, () =>
          model.trackPlan(file, () => offerFix({ ...report, file, whenFixed }, context.sourceCode)),
        );
    const byHand = advice && withRepair(advice, report);
    return { node: report.node, ...describe(run, report, byHand), ...offer };
  });
}

function checkLua(run: RuleRun): object[] {
  const { rule, context, linted } = run;
  const script = { path: linted.path, text: context.sourceCode.text, config: linted.config };
  const messages = runLuaRule(rule, script.text, script.path).filter((each) => isEnabled(run, each));
  return omitAcceptedInScript(rule, messages, script).map((message) =>
    describe(run, message, withRepair(adviseByHand(), message)),
  );
}

/** English messages are reported by id; Chinese ones as literal text. */
function describe(run: RuleRun, { range, messageId, data }: Message, advice?: Text): object {
  const { sourceCode } = run.context;
  const { language } = run.linted.settings;
  const text = run.rule.messages[messageId] ?? SHARED_MESSAGES[messageId];
  return {
    loc: { start: sourceCode.getLocFromIndex(range[0]), end: sourceCode.getLocFromIndex(range[1]) },
    ...(language === 'en' ? { messageId } : { message: (text?.[language] ?? '') + ADVICE }),
    data: inLanguage({ ...data, byHand: advice ?? '' }, language),
  };
}
