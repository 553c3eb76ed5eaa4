/** Runs the rules on one file without ESLint, and gives the file its outcome. */
import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { hasTrait, isTokenAdvice, obligationRefutedBy } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { track, type Read } from 'lockproof-engine/reads';
import { findSwallowingHandler, quoteFinding } from '../fixes/repairs/quote.ts';
import type { FileLock } from '../locks/index.ts';
import { isSentAtShutdown } from '../project/description/sites/shutdown.ts';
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
import { RULE_PREFIX } from '../rules/prefix.ts';
import { locate } from '../semantic/sources.ts';
import { getOrInsert } from '../support/groups.ts';
import { outlineOf } from '../locks/outline.ts';
import { raceOf } from '../locks/race.ts';
import { withTtlOfCallers } from '../project/verdict/caller-ttl.ts';
import { luaLanguage } from '../frontends/lua/language.ts';
import { soleKeyPatternOf } from '../rules/messages.ts';
import type { Model, OpenFile } from '../project/interfaces.ts';
import { resolveRule, UNSELECTED } from '../rules/levels.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { listUnreportedIds } from '../rules/unreported.ts';
import { placeOf } from '../semantic/syntax/place.ts';
import { fill, type Text } from '../support/text.ts';
import { listAcceptedCode, listAssumptions, listCallerGaps } from '../project/verdict/assumptions.ts';
import { sortSightings } from '../project/verdict/basis.ts';
import type { RuleEntries } from '../workspace/config.ts';
import { findReferences } from '../project/key-search/references.ts';
import { readDirectives, type Comment } from '../rules/directives.ts';
import { attempt } from '../workspace/errors.ts';
import {
  compareLocations,
  describeLock,
  findAnchor,
  idOfLock,
  listAnnotationGaps,
  listEngineGaps,
} from '../project/verdict/fragments.ts';
import { languageOfFile } from '../workspace/languages.ts';
import { directivesIn } from '../frontends/parse/observed.ts';
import { listInputs, pathOfInput } from '../workspace/inputs.ts';
import { stored } from '../workspace/stored.ts';
import { defineFact } from '../workspace/text-facts.ts';
import { MAX_FILE_BYTES } from '../project/model.ts';
import { LineMap } from '../frontends/parse/lines.ts';
import type { FailureReason, FileSummary, Finding, Gap, SkipReason } from '../project/records/index.ts';
import { createGap, OUTCOMES } from '../project/records/texts.ts';
import { wordResult, type StoredFinding, type StoredResult, type Worded } from './wording.ts';
import { codeOf } from '../frontends/parse/components.ts';
import { QueryBudgetError } from '../semantic/budget.ts';

export interface SummaryRequest {
  readonly model: Model;
  readonly path: string;
  /** The layers of rule configuration, weakest first. */
  readonly rules: () => readonly RuleEntries[];
  readonly explicit: boolean;
}

const CLEAN: StoredResult = {
  outcome: { status: 'analysed' },
  findings: [],
  suppressed: [],
  locks: [],
  gaps: [],
  references: [],
  anchors: [],
};
const MAX_MEGABYTES = String(MAX_FILE_BYTES / 2 ** 20);

/** @param asksCallers false leaves out the gaps that only the file's callers show */
export function summarizeFile(request: SummaryRequest, asksCallers = true): FileSummary {
  const { model, path, explicit } = request;
  const kind = explicit && model.files.isGenerated(path) ? 'explicitSummary' : 'summary';
  const reads = new Set<Read>();
  const [own, callerGaps] = track(reads, () => {
    const result = analyzeFile(request, kind);
    return [result, asksCallers && result.locks.length > 0 ? listGapsAtCallers(request) : null] as const;
  });
  const files = new Set(listInputs(reads).map(pathOfInput));
  const isDependency = (file: string | null): file is string =>
    file !== null && file !== path && languageOfFile(file) !== null;
  const dependencies = [...files].filter(isDependency);
  const [summaries, id] = [summariesOf(model), `${kind} ${String(asksCallers)} ${path}`];
  const last = summaries.get(id);
  if (
    last?.own === own &&
    last.callerGaps === callerGaps &&
    isDeepStrictEqual(last.summary.dependencies, dependencies)
  )
    return last.summary;
  const worded = wordResult(own);
  const summary = {
    path,
    ...(callerGaps ? addCallerGaps(request, worded, callerGaps) : worded),
    dependencies,
  };
  summaries.set(id, { own, callerGaps, summary });
  return summary;
}

type CallerGaps = readonly (readonly Gap[])[] | Error;

/** The last summary of each file, so that an unchanged one is the same object. */
const summariesOf = tracked<
  Model,
  Map<string, { own: StoredResult; callerGaps: CallerGaps | null; summary: FileSummary }>
>(() => new Map());

const listGapsAtCallers = ({ model, path }: SummaryRequest): CallerGaps =>
  attempt(() =>
    model.store('movable', 'caller gaps', path, () => {
      const file = model.open(path);
      return file ? listLocks(file).map((lock) => askCallers(file, lock)) : [];
    }),
  );

function askCallers(file: OpenFile, lock: FileLock): readonly Gap[] {
  try {
    return listCallerGaps(file, lock);
  } catch (error) {
    if (error instanceof QueryBudgetError) return [describeSpentBudget(file, error)];
    throw error;
  }
}

/** The gap is where the query has started, which may be in another file. */
function describeSpentBudget({ lines, path, settings }: OpenFile, { at }: QueryBudgetError): Gap {
  const place = at ?? lines.locate(path, [0, 0]);
  return createGap('searchTooLarge', place, settings.language, basename(place.path));
}

function addCallerGaps(request: SummaryRequest, result: Worded, gaps: CallerGaps): Worded {
  if (gaps instanceof Error) return wordResult(failInternally(request, gaps));
  const locks = result.locks.map((lock, index) => ({
    ...lock,
    gaps: [...lock.gaps, ...(gaps[index] ?? [])],
  }));
  return { ...result, locks };
}

export const listLocks = (file: OpenFile): FileLock[] => [...file.locks().locks, ...file.locks().undecided];

function failInternally(request: SummaryRequest, { message }: Error): StoredResult {
  request.model.hasFailed = true;
  return fail(request, 'internal', message);
}

function analyzeFile(request: SummaryRequest, kind: string): StoredResult {
  const { model, path } = request;
  const admitted = attempt(() => admit(model, path, kind));
  if (admitted instanceof Error) return failInternally(request, admitted);
  if (admitted !== 'lua' && admitted !== 'code') return admitted ?? CLEAN;
  return model.store('movable', kind, path, () => {
    const analysed = attempt(() => {
      const file = admitted === 'code' ? model.open(path) : null;
      return file ? analyzeWithinBudget(request, file) : analyzeLua(request, model.readCode(path));
    });
    return analysed instanceof Error ? failInternally(request, analysed) : analysed;
  });
}

/** How a file is to be analysed, or the result that needs no analysis. Null for a file without a lock, as most are. */
const admit = stored(
  'admission',
  (model: Model, path: string, kind: string): StoredResult | 'code' | 'lua' | null => {
    const request = { model, path };
    const explicit = kind === 'explicitSummary';
    const { workspace } = model;
    if (workspace.configOf(path).excludes(path)) return skip(request, 'excluded');
    const isSkippedTest = model.files.isSkippedTest(path);
    // Tests are often a third of a project, and their extension is enough to skip them.
    if (![null, 'lua'].includes(languageOfFile(path)) && isSkippedTest) return skip(request, 'test');
    const content = workspace.store.read(path);
    if ('failure' in content) {
      if (isSkippedTest) return skip(request, 'test');
      return fail(request, content.failure, content.failure === 'tooLarge' ? MAX_MEGABYTES : content.detail);
    }
    const { text } = content;
    const language = languageOfFile(path, text);
    if (language === null) return skip(request, 'unsupported');
    if (language !== 'lua' && isSkippedTest) return skip(request, 'test');
    if (!model.files.mayContainLock(path)) return null;
    if (!explicit && model.files.isGenerated(path)) return skip(request, 'generated');
    if (text.length > MAX_FILE_BYTES) return fail(request, 'tooLarge', MAX_MEGABYTES);
    if (language === 'lua') return 'lua';
    const parsed = model.parse(path);
    return parsed instanceof Error ? describeSyntaxError(request, parsed) : 'code';
  },
);

function describeSyntaxError(
  request: Subject,
  { message, lineNumber, mayBeValid }: Error & { lineNumber?: number | null; mayBeValid?: true },
): StoredResult {
  if (mayBeValid) return fail(request, 'unknownSyntax', message, lineNumber);
  return fail(request, lineNumber === undefined ? 'internal' : 'syntax', message, lineNumber);
}

type Subject = Pick<SummaryRequest, 'model' | 'path'>;

const languageFor = ({ model, path }: Subject): keyof Text => model.settingsFor(path).language;

const skip = (request: Subject, reason: SkipReason): StoredResult => ({
  ...CLEAN,
  outcome: { status: 'skipped', reason, message: OUTCOMES[reason][languageFor(request)], line: null },
});

function fail(request: Subject, reason: FailureReason, detail: string, line?: number | null): StoredResult {
  const message = fill(OUTCOMES[reason][languageFor(request)], { detail });
  return { ...CLEAN, outcome: { status: 'failed', reason, message, line: line ?? null } };
}

function analyzeLua(request: SummaryRequest, text: string): StoredResult {
  const parsed = luaLanguage.parse({ body: text });
  if (!parsed.ok) return fail(request, 'syntax', parsed.errors[0]?.message ?? '', parsed.errors[0]?.line);
  const reported = runRules(request, text, parsed.ast.comments, (rule) =>
    runLuaRule(rule, text, request.path),
  );
  const select = (isDisabled: boolean): StoredFinding[] =>
    reported.filter((each) => each.isDisabled === isDisabled).map(({ finding }) => finding);
  return { ...CLEAN, findings: select(false), suppressed: select(true) };
}

function analyzeWithinBudget(request: SummaryRequest, file: OpenFile): StoredResult {
  try {
    return analyzeCode(request, file);
  } catch (error) {
    if (!(error instanceof QueryBudgetError)) throw error;
    const gap = describeSpentBudget(file, error);
    const line = gap.path === file.path ? gap.line : null;
    return { ...fail(request, 'searchTooLarge', basename(gap.path), line), gaps: [gap] };
  }
}

function analyzeCode(request: SummaryRequest, file: OpenFile): StoredResult {
  const reported = listReports(request, file);
  if (reported.length > 0) request.model.withFindings.add(file.path);
  const withheld = Map.groupBy(
    reported.filter(
      ({ report, isDisabled }) => !isDisabled && !meetsConfidence(report, file) && !isAdvice(report),
    ),
    ({ report }) => report.lock,
  );
  const locks = listLocks(file).map((lock) => {
    const fragment = describeLock(file, lock);
    const doubts = (withheld.get(lock) ?? []).map(({ finding }) => ({
      ...createGap('unconfirmed', finding, file.settings.language, finding.rule.slice(RULE_PREFIX.length)),
      obligation: obligationRefutedBy(finding.messageId),
    }));
    const { basis, refutations } = sortSightings(file, lock);
    return {
      ...fragment,
      basis: [
        ...fragment.basis,
        ...(fragment.basis.some(({ kind }) => kind === 'twoRequests') ? [] : basis),
        ...listAcceptedCode(file, lock),
      ],
      gaps: [...fragment.gaps, ...doubts, ...listAssumptions(file, lock)],
      refutations,
    };
  });
  const select = (isDisabled: boolean): StoredFinding[] =>
    reported
      .filter((each) => each.isDisabled === isDisabled && meetsConfidence(each.report, file))
      .map((each) => attachLock(file, each));
  const unfinished = [
    ...listEngineGaps(file),
    ...listAnnotationGaps(file).map((gap) => ({ lock: null, gap })),
  ];
  const first = unfinished[0]?.gap;
  return {
    outcome: first
      ? { status: 'partial', reason: first.kind, message: first.message, line: first.line }
      : CLEAN.outcome,
    findings: select(false),
    suppressed: select(true),
    locks,
    anchors: listLocks(file).flatMap((lock) => {
      const place = findAnchor(lock);
      return place ? { id: idOfLock(file, lock), root: file.root, place } : [];
    }),
    references: [...new Set(locks.flatMap(({ keyPattern }) => keyPattern ?? []))].map((pattern) => [
      pattern,
      findReferences(request.model, file.path, pattern),
    ]),
    gaps: unfinished.flatMap(({ lock, gap }) => (lock ? [] : gap)),
  };
}

/** Advice on a confirmed lock leaves no doubt about it. */
const isAdvice = ({ finding, lock }: Report): boolean =>
  !!finding &&
  lock?.confidence === 'confirmed' &&
  (isTokenAdvice(finding.defect, finding.keyState) || hasTrait(finding.defect, 'mayBeDeliberate'));

/** The names by which a baseline knows the lock of a report. */
export function nameLock(file: OpenFile, report: Report): Pick<Finding, 'keyPattern' | 'within'> {
  const lock = report.lock ?? file.locks().at(report.node);
  return { keyPattern: lock ? soleKeyPatternOf(lock) : null, within: placeOf(report.node).names[0] ?? null };
}

function attachLock(file: OpenFile, { report, finding }: Reported<Report>): StoredFinding {
  const lock = report.lock ?? file.locks().at(report.node);
  const cause = locateCause(report);
  const other = report.counterpart ?? report.finding?.details?.counterpart;
  const counterpart = other && locate(other);
  const written = quoteFinding(file, { ...report, lock });
  const named = { ...finding, ...nameLock(file, report), ...(cause && { cause }), written };
  if (!lock) return { ...named, race: report.race ?? null };
  const race =
    report.race ?? (report.finding ? withTtlOfCallers(raceOf(report.finding, lock), file, lock) : null);
  const origin = report.finding?.origin ?? (file.language ? null : findSwallowingHandler(report));
  return {
    ...named,
    lockId: idOfLock(file, lock),
    outline: outlineOf(lock),
    ...(origin && { origin: locate(origin) }),
    ...(report.messageId === 'blindDelete' && isSentAtShutdown(file, report.node) && { isAtShutdown: true }),
    ...(counterpart && { counterpart }),
    race,
  };
}

interface Reported<Kind extends Message> {
  readonly report: Kind;
  readonly finding: StoredFinding;
  /** True if a comment, an exclusion or the level `off` hides the finding. */
  readonly isDisabled: boolean;
}

const reportsByFile = new WeakMap<OpenFile, () => Reported<Report>[]>();

/** The findings of a file, each with the live report that a fix is planned from. */
export function listReports(request: SummaryRequest, file: OpenFile): Reported<Report>[] {
  const { text, comments } = directivesIn(file.sourceCode);
  const run = (): Reported<Report>[] =>
    runRules(request, text, comments, (rule, options) => runRule(rule, file, options));
  return getOrInsert(reportsByFile, file, () => tracked(run, request.model.workspace.inputs))();
}

const NAMED_RULES = defineFact('named rules', (text, path) =>
  RULE_DEFINITIONS.flatMap(({ name }) => (codeOf(text, path).includes(name) ? name : [])),
);

/** The message ids that only disabled rules have. A comment may enable a rule that the file names. */
export function listUnreported({ model, path, rules }: SummaryRequest): Set<string> {
  const [layers, named] = [rules(), model.workspace.index.read(path, NAMED_RULES)];
  const isOff = (rule: RuleDefinition): boolean =>
    (resolveRule(rule, layers).severity ?? 'off') === 'off' && !named.includes(rule.name);
  return listUnreportedIds((rule) => !isOff(rule));
}

function runRules<Kind extends Message>(
  request: SummaryRequest,
  text: string,
  comments: readonly Comment[],
  run: (rule: RuleDefinition, options: RuleOptions) => Kind[],
): Reported<Kind>[] {
  const { model, path } = request;
  const language = languageFor(request);
  const lines = new LineMap(text);
  const directives = readDirectives(text, comments);
  const layers = [...request.rules(), directives.rules];
  return RULE_DEFINITIONS.flatMap((rule) => {
    const { severity = 'off', options } = resolveRule(rule, layers);
    // The configuration file has the last word on what a rule can also obey under ESLint.
    const configured = resolveRule(rule, [model.workspace.configOf(path).rules]);
    const isOff = severity === 'off' || configured.severity === 'off';
    // A lock does not become right because a rule of `recommended` is turned off, so such a rule still runs.
    const isUnselected = layers.some((layer) => layer[rule.name] === UNSELECTED);
    if (isOff && (rule.preset !== 'recommended' || isUnselected)) return [];
    return run(rule, { ...options, ...configured.options }).map((report) => ({
      report,
      finding: {
        ...lines.locate(path, report.range),
        rule: RULE_PREFIX + rule.name,
        messageId: report.messageId,
        severity: severity === 'off' ? ('warning' as const) : severity,
        language,
        data: report.data,
        keyPattern: null,
        within: null,
        lockId: null,
        outline: null,
        race: null,
        ...(isOff && { isRuleOff: true as const }),
      },
      isDisabled: isOff || directives.isDisabled(rule.name, report.range) || hasExcludedCause(model, report),
    }));
  }).sort((a, b) => compareLocations(a.finding, b.finding));
}
