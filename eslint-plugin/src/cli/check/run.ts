/** The stages of `check`: select files, read the configuration, fix in memory, analyse, write. */
import { resolve } from 'node:path';
import { mayContainLock } from '../../workspace/prefilter.ts';
import {
  CancelledError,
  CONFIG_FILE,
  createProject,
  findCacheFolder,
  readBaseline,
  RULES,
  type FileSummary,
} from '../../api/index.ts';
import { languageOf } from '../../support/text.ts';
import { Problem } from '../shared/command.ts';
import { formatCommand } from '../shared/invocation.ts';
import { ancestorsOf, relativePath } from '../shared/paths.ts';
import { writeFiles } from '../shared/write-files.ts';
import { Analyzer, type AnalyzerSetup, type FileReport } from './analyzer.ts';
import { applyBaseline, findBaseline } from './baseline.ts';
import type { SourceFile } from './discover.ts';
import { listSettingMistakes, readEslintConfigs } from './eslint-config.ts';
import { fixInMemory } from './fixer.ts';
import { createHiddenTest } from './hidden.ts';
import type { CheckOptions } from './options.ts';
import { analyzeFiles } from './pool.ts';
import { Progress, type Session } from './progress.ts';
import { planPruning } from './prune.ts';
import { findDependents, findOutsideFindings, suppressHidden } from './related.ts';
import { findingId, listCalls, type CheckResult, type FileOutcome, type ReportedFinding } from './result.ts';
import { byPath, selectFiles, type Selection } from './select.ts';
import { planShownFixes } from './shown-fixes.ts';
import { sayWritten } from './stopped.ts';
import { planUpdate } from './update-baseline.ts';
import { HEAP_LIMIT_MB } from './v8.ts';

export interface CheckContext extends Session {
  readonly options: CheckOptions;
}

/** What the stages share once the configuration has been read. */
export interface RunContext extends CheckContext {
  readonly analyzer: Analyzer;
  readonly progress: Progress;
}

/** A finished run, with everything that the output formats need. */
export interface Run extends RunContext {
  readonly result: CheckResult;
  /** The result with the findings that a baseline accepts, which `--fix` repairs too. */
  readonly beforeBaseline: CheckResult;
  /** The files that the run has changed. */
  readonly written: readonly string[];
}

export async function runCheck(check: CheckContext): Promise<Run> {
  try {
    return await runStages(check);
  } catch (error) {
    // Only a full heap cancels an analysis.
    if (error instanceof CancelledError) throw new Problem(check.texts.check.outOfMemory(HEAP_LIMIT_MB));
    throw error;
  }
}

async function runStages(check: CheckContext): Promise<Run> {
  const { options, terminal, texts } = check;
  const { baseline, fix } = options;
  assertKnownRules(check);
  if (baseline !== undefined && !readBaseline(baseline) && !options.updatesBaseline) {
    const command = formatCommand('check', '--baseline', baseline, '--update-baseline');
    throw new Problem(texts.check.missingBaseline(baseline, command));
  }

  const progress = new Progress(check);
  const selection = selectFiles(check);
  for (const folder of selection.emptyFolders) terminal.aside(`lockproof: ${texts.check.noMatch(folder)}`);
  const { analyzer, files, failures } = await prepareAnalyzer(selection, check, progress);
  for (const mistake of listSettingMistakes(analyzer.setup.configs, texts))
    terminal.aside(`lockproof: ${mistake}`);
  // The unread settings may forbid a fix.
  if (fix && failures[0]) throw new Problem(`${relativePath(failures[0].path)}: ${failures[0].message}`);

  const context = { ...check, analyzer, progress };
  const analyze = async (plan: CheckResult['plan']): Promise<CheckResult> => ({
    ...(await analyzeSelection({ ...selection, files }, failures, context)),
    plan,
  });
  const prunesRepaired =
    fix === 'write' &&
    !options.prunesBaseline &&
    !options.updatesBaseline &&
    findBaseline(
      files.map(({ path }) => path),
      context,
    );
  const beforeFix = prunesRepaired ? await applyBaseline(await analyze(null), selection, context) : null;
  const result = await analyze(fix && (await fixInMemory(selection, context)));
  const { plan } = result;

  const recording = options.updatesBaseline ? await planUpdate(result, selection, context) : null;
  const compared = recording ? null : await applyBaseline(result, selection, context);
  if (options.prunesBaseline) assertPrunable(result, compared !== null, check);
  const fresh = recording ? { ...result, findings: recording.unrecorded } : (compared?.result ?? result);
  const shown = await planShownFixes(fresh, context);
  const update =
    compared && (options.prunesBaseline || beforeFix)
      ? await planPruning(compared, beforeFix, context)
      : (recording ?? { summary: shown.baseline, writes: [] });
  const fixed = plan && fix === 'write' ? [...plan.sources, ...plan.manifests] : [];
  const writes = [...fixed, ...update.writes];
  const written = writes.map(({ path }) => path);
  await writeFiles(writes, context, () => {
    sayWritten(written, context);
  });
  const failsOnUndecided =
    options.isDefaultFailOn && analyzer.project.isRuleChosen('no-undecided-lock', process.cwd());
  return {
    ...context,
    options: failsOnUndecided ? { ...options, failOn: 'undecided' } : options,
    result: { ...shown, baseline: update.summary },
    beforeBaseline: result,
    written,
  };
}

/** A file that was not read takes the findings of its callers with it, which would then look repaired. */
function assertPrunable({ outcomes }: CheckResult, hasBaseline: boolean, { texts }: CheckContext): void {
  const failed = outcomes.find(({ status }) => status === 'failed');
  if (failed)
    throw new Problem(`${texts.check.cannotPruneAfter(relativePath(failed.path))} (${failed.message})`);
  if (!hasBaseline) throw new Problem(texts.check.needsFlag('--prune-baseline', '--baseline FILE'));
}

function assertKnownRules({ options, texts }: CheckContext): void {
  const unknown = options.rules?.find((rule) => !Object.hasOwn(RULES, rule));
  if (unknown !== undefined)
    throw new Problem(texts.invalidChoice('--rule', unknown, Object.keys(RULES).sort().join(', ')));
}

interface Prepared {
  readonly analyzer: Analyzer;
  /** The selected files and their dependents. */
  readonly files: readonly SourceFile[];
  readonly failures: readonly FileOutcome[];
}

async function prepareAnalyzer(
  selection: Selection,
  { options, terminal, texts }: CheckContext,
  progress: Progress,
): Promise<Prepared> {
  const { root } = selection;
  // A GitLab report says nothing of fixes, so it needs no more plans than the text does.
  const showsEveryFix =
    [options, options.report ?? options].some(({ format }) => format !== 'text' && format !== 'gitlab') ||
    terminal.json;
  const { preset, rules, trustsProject } = options;
  const homes = trustsProject ? ancestorsOf(process.cwd(), root) : [];
  const cacheFolder = options.usesCache ? findCacheFolder(homes) : undefined;
  const hasBaseline = options.usesConfiguredBaseline
    ? createProject({ root }).baselineOf(resolve(CONFIG_FILE)) !== null
    : options.baseline !== undefined;
  const configure = async (paths: readonly string[]): Promise<Omit<Prepared, 'files'>> => {
    const { configs, failures } = await readEslintConfigs(trustsProject ? paths : [], texts);
    const setup: AnalyzerSetup = {
      root,
      language: languageOf(texts.language),
      preset,
      rules,
      configs,
      cacheFolder,
      isNarrowed: selection.narrowedTo !== null,
      showsFixPer: showsEveryFix ? 'finding' : options.fix ? 'defect' : 'firstDefects',
      hasBaseline,
    };
    return { analyzer: new Analyzer(setup, progress), failures };
  };
  const first = await configure(selection.files.map(({ path }) => path));
  const { project, setup } = first.analyzer;
  const files = [...selection.files, ...(await findDependents(selection, project, progress))].sort(byPath);
  if (selection.narrowedTo === null || setup.configs.size === 0) return { ...first, files };
  // ESLint may have other levels for the further files of the locks, which only an analysis can name.
  const summaries: FileSummary[] = [];
  for (const { path, explicit } of files) {
    await progress.step(summaries.length, files.length, path);
    summaries.push(await project.summarize(path, { explicit }));
  }
  const uses = (await project.locks(summaries)).flatMap(listCalls);
  const paths = [...new Set([...files, ...uses].map(({ path }) => path))];
  return { ...(paths.length > selection.files.length ? await configure(paths) : first), files };
}

async function analyzeSelection(
  selection: Selection,
  failures: readonly FileOutcome[],
  context: RunContext,
): Promise<Omit<CheckResult, 'plan'>> {
  const reports = await analyzeFiles(selection.files, context);
  const joined = await context.analyzer.project.locks(reports, context.progress.request);
  const found = reports.flatMap(({ findings }) => findings);
  const isHidden = await createHiddenTest(
    [...found, ...joined.flatMap(({ findings }) => findings)],
    selection,
    context,
  );
  const locks = joined.map((lock) => suppressHidden(lock, isHidden));
  const own = found.filter((finding) => !isHidden(finding));
  const outside = await findOutsideFindings(locks, reports, context);
  const selected = new Set(reports.map(({ path }) => path));
  return {
    locks,
    referencesTo: (finding) => context.analyzer.project.baselines.listReferences(finding, selected),
    fragments: reports.flatMap((report) => report.locks),
    findings: assignLocks([...own, ...outside], locks).sort(byPath),
    hidden: found.filter(isHidden),
    gaps: reports.flatMap(({ gaps }) => gaps),
    commentFaults: reports.flatMap(({ commentFaults }) => commentFaults),
    analysed: reports.filter(({ outcome }) => outcome.status === 'analysed').map(({ path }) => path),
    outcomes: [
      ...selection.outcomes,
      ...failures,
      ...reports.flatMap((report) => toOutcome(report, context) ?? []),
    ].sort(byPath),
    unmatched: selection.unmatched,
    isNarrowed: selection.narrowedTo !== null,
    baseline: null,
  };
}

/** A helper has no record beside those of its callers, so its findings name the first lock that goes through it. */
function assignLocks(findings: readonly ReportedFinding[], locks: CheckResult['locks']): ReportedFinding[] {
  const listed = new Set<string | null>(locks.map(({ id }) => id));
  const owners = new Map(
    locks.toReversed().flatMap((lock) => lock.findings.map((finding) => [findingId(finding), lock.id])),
  );
  return findings.map((finding) =>
    listed.has(finding.lockId) ? finding : { ...finding, lockId: owners.get(findingId(finding)) ?? null },
  );
}

/** A named file in an unsupported language fails if it looks like it holds a lock: exit code 0 would vouch for it. */
function toOutcome({ path, outcome }: FileReport, { analyzer }: RunContext): FileOutcome | null {
  if (outcome.status === 'analysed') return null;
  const isCode = outcome.reason === 'unsupported' && !/\.(?:mdx?|txt|json|ya?ml|lock)$/.test(path);
  const fails = isCode && mayContainLock(analyzer.project.read(path)?.text ?? '');
  return { path, ...outcome, status: fails ? 'failed' : outcome.status };
}
