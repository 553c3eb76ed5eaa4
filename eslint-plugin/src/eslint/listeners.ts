/** Runs a rule on the linted file, and passes its reports to ESLint. */
import type { Rule } from 'eslint';
import { isTokenDefect } from 'lockproof-engine';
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
} from '../rules/define-rule.js';
import { once } from '../support/once.js';
import type { ProjectModel } from '../project/model.js';
import type { OpenFile } from '../project/open-file.js';
import { RULE_DEFINITIONS } from '../rules/index.js';
import { resolveRule } from '../rules/presets.js';
import { attempt } from '../workspace/errors.js';
import { OUTCOMES } from '../project/texts.js';
import { fill, inLanguage, type Text, type Texts } from '../support/text.js';
import { dropTreesWhenIdle, openLintedFile, runningRulesOf, type LintedFile } from './linted-file.js';
import { adviseByHand, withRepair } from './advice.js';
import { Baseline, omitAcceptedInScript, RECORDED_HELPER } from './baseline.js';
import { hidesSuppressed, isRecording, readSuppressions, stampOfSuppressions } from './bulk-suppressions.js';
import { writesFixes } from './command-line.js';
import {
  BREAKS_LOCK,
  describeBrokenLock,
  examineFile,
  listBrokenLocks,
  type EnabledRules,
} from './dependent-locks.js';
import { discardEslintCache } from './eslint-cache.js';
import { planHelperStep, type HelperStep } from './helper-steps.js';
import { judgeFile } from './verdicts.js';
import { allDirectivesOf, deferToFormerRule, directivesOf } from './former-rules.js';
import { offerFix, toFixer } from './offer.js';
import { deferReports, rememberReport } from './reports.js';
import { recallReports } from './stored-reports.js';
import { SUPPRESSED_HELPER, SuppressedHelpers } from './suppressed-helpers.js';
import { setRunningRules } from './running-rules.js';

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
      reportAll(context, checkFile(rule, context, linted, { ...given, ...options }));
      if (position === enabled.size) reportAcrossFiles(context.filename, linted);
    });
    dropTreesWhenIdle();
    if (!(error instanceof Error)) return;
    linted.hasFailed = true;
    if (model) model.hasFailed = true;
    const message = fill(OUTCOMES.internal[settings.language], { detail: error.message });
    context.report({ loc: { line: 1, column: 0 }, message });
  };
  linted.listeners = {};
  return model ? { ...listeners, 'Program:exit': check } : { Chunk: check };
}

const enabledRulesOf = once<LintedFile, Map<RuleDefinition, RuleOptions>>(() => new Map());

const baselineOf = once((model: ProjectModel) => once((rules: EnabledRules) => new Baseline(model, rules)));

function reportAll(context: Rule.RuleContext, descriptors: readonly object[]): void {
  if (writesFixes() && descriptors.some((descriptor) => 'fix' in descriptor)) discardEslintCache();
  for (const descriptor of descriptors) context.report(descriptor as Rule.ReportDescriptor);
}

function checkFile(
  rule: RuleDefinition,
  context: Rule.RuleContext,
  linted: LintedFile,
  options: RuleOptions,
): readonly object[] {
  const { model, open, settings } = linted;
  if (!model) return checkLua(rule, context, linted);
  if (!open) return [];
  if (rule.checkVerdicts)
    return describeUnfixable(
      rule,
      context,
      rule.checkVerdicts(judgeFile(model, context.filename)),
      settings.language,
    );
  const file = examineFile(model, context.filename, enabledRulesOf(linted)).isClean ? null : open();
  if (!file) return [];
  const running = RULE_DEFINITIONS.map(({ name }) => Number(runningRulesOf(linted).has(name))).join('');
  return recallCode(rule, context, { model, file, running, rules: enabledRulesOf(linted) }, options);
}

/** Runs once, after the last rule, and reports for all of them. */
function reportAcrossFiles(path: string, linted: LintedFile): void {
  const { model, open, suppliesLocks, settings } = linted;
  if (!model) return;
  const rules = enabledRulesOf(linted);
  const suppressions = readSuppressions(model.workspace.root);
  const baseline = baselineOf(model)(rules);
  const listCalls = ({ name }: RuleDefinition): Message[] =>
    open
      ? [
          ...new SuppressedHelpers(model, rules, name, suppressions).listReports(path),
          ...baseline.listNewCalls(path, name),
        ]
      : [];
  // These need the linted file's analysis, which the search for broken locks may drop.
  const calls = new Map(Array.from(rules.keys(), (rule) => [rule, listCalls(rule)]));
  const broken = suppliesLocks ? listBrokenLocks(model, path, rules, suppressions, baseline.accepts) : [];
  for (const [rule, own] of calls) {
    const context = runningRulesOf(linted).get(rule.name);
    const all = [...own, ...broken.filter((message) => message.rule === rule.name)];
    if (context) reportAll(context, describeUnfixable(rule, context, all, settings.language));
  }
  const hasHelpers = writesFixes() && (!!suppliesLocks || model.helpers.exportedBy(path).length > 0);
  const step = hasHelpers ? planHelperStep(model, path, rules, baseline.accepts) : null;
  if (step && !suppressions(step.rule.name).has(step.finding.path)) reportHelperStep(step, linted, model);
}

function reportHelperStep(
  { rule, finding, fix }: HelperStep,
  linted: LintedFile,
  { workspace }: ProjectModel,
): void {
  const context = runningRulesOf(linted).get(rule.name);
  const range = fix.files[0]?.edits.at(-1)?.range;
  if (!context || !range) return;
  const part = isTokenDefect(finding.messageId) ? 'token' : 'comparison';
  const messages = [describeBrokenLock(workspace.root, finding, { range, part })];
  const [described] = describeUnfixable(rule, context, messages, linted.settings.language);
  if (described) reportAll(context, [{ ...described, fix: toFixer(fix) }]);
}

const describeUnfixable = (
  rule: RuleDefinition,
  context: Rule.RuleContext,
  messages: readonly Message[],
  language: keyof Text,
): object[] =>
  messages
    .filter((message) => isEnabled(rule, context, message))
    .map((message) =>
      describe(rule, context, { ...message, data: { ...message.data, byHand: '' } }, language),
    );

const isEnabled = (rule: RuleDefinition, context: Rule.RuleContext, message: Message): boolean =>
  !directivesOf(context.sourceCode).isDisabled(rule.name, message.range) &&
  !deferToFormerRule(rule, context, message);

interface Code {
  readonly model: ProjectModel;
  readonly file: OpenFile;
  /** Identifies the rules that run on the file. */
  readonly running: string;
  readonly rules: EnabledRules;
}

function recallCode(
  rule: RuleDefinition,
  context: Rule.RuleContext,
  code: Code,
  options: RuleOptions,
): readonly object[] {
  const compute = (): object[] => checkCode(rule, context, code, options);
  // A former rule's report, which keeps its disable comment in use, is not among the descriptors.
  if (/eslint-disable[^]*lockproof\//.test(context.sourceCode.text)) return compute();
  const { descriptors, isStored } = recallReports(
    code.model,
    code.file.path,
    [
      context.id,
      options,
      code.running,
      stampOfSuppressions(code.file.root),
      isRecording(rule.name),
      hidesSuppressed(),
      baselineOf(code.model)(code.rules).listAccepted(code.file.path, rule.name),
    ],
    compute,
  );
  if (isStored) deferReports(context.sourceCode, compute);
  return descriptors;
}

function checkCode(
  rule: RuleDefinition,
  context: Rule.RuleContext,
  { model, file, rules }: Code,
  options: RuleOptions,
): object[] {
  const reports = runRule(rule, file, options).filter(
    (report) =>
      meetsConfidence(report, file) && !hasExcludedCause(model, report) && isEnabled(rule, context, report),
  );
  const isCovered = (report: Report): boolean => {
    const cause = locateCause(report);
    if (!cause) return false;
    return new SuppressedHelpers(model, rules, rule.name, readSuppressions(file.root)).coversCallers(
      cause.path,
    );
  };
  const isInBaseline = ({ messageId, range }: Report): boolean =>
    baselineOf(model)(rules).accepts({ path: file.path, rule: rule.name, messageId, range });
  const shown = reports.filter((report) => !isCovered(report) && !isInBaseline(report));
  const isSuppressed =
    hidesSuppressed() && shown.length <= (readSuppressions(file.root)(rule.name).get(file.path) ?? 0);
  return shown.map((report) => {
    rememberReport(context, file, report);
    // ESLint needs the report to see that its comment or suppression is in use, but shows neither the message nor a fix.
    const isHidden = isSuppressed || allDirectivesOf(context.sourceCode).isDisabled(rule.name, report.range);
    const { advice, ...offer } = isHidden
      ? {}
      : model.trackPlan(file, () => offerFix({ ...report, file }, context.sourceCode));
    const data = { ...report.data, byHand: advice ? withRepair(advice, report.messageId, report.lock) : '' };
    return {
      node: report.node,
      ...describe(rule, context, { ...report, data }, file.settings.language),
      ...offer,
    };
  });
}

function checkLua(
  rule: RuleDefinition,
  context: Rule.RuleContext,
  { config, settings }: LintedFile,
): object[] {
  const { filename: path, sourceCode } = context;
  const messages = runLuaRule(rule, sourceCode.text, path).filter((each) => isEnabled(rule, context, each));
  return omitAcceptedInScript(rule, messages, { path, text: sourceCode.text, config }).map((message) => {
    const data = { ...message.data, byHand: withRepair(adviseByHand(), message.messageId) };
    return describe(rule, context, { ...message, data }, settings.language);
  });
}

/** English messages are reported by id; Chinese ones as literal text. */
const describe = (
  { messages }: RuleDefinition,
  { sourceCode }: Rule.RuleContext,
  { range, messageId, data }: Message,
  language: keyof Text,
): object => ({
  loc: { start: sourceCode.getLocFromIndex(range[0]), end: sourceCode.getLocFromIndex(range[1]) },
  ...(language === 'en'
    ? { messageId }
    : { message: ((messages[messageId] ?? SHARED_MESSAGES[messageId])?.[language] ?? '') + ADVICE }),
  data: inLanguage(data, language),
});
