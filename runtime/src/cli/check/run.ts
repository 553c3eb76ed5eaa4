/** The stages of `check`: select files, read the configuration, fix in memory, analyse, write. */
import { resolve } from 'node:path';
import { mayContainLock } from 'eslint-plugin-lockproof/gate';
import type { FileSummary } from 'eslint-plugin-lockproof/project';
import { languageOf } from 'eslint-plugin-lockproof/text';
import { Problem } from '../command.js';
import { ancestorsOf, findRepository, relativePath } from '../paths.js';
import { findModel, type Model } from '../plugin.js';
import type { Texts } from '../texts/index.js';
import { Analyzer, type AnalyzerSetup, type FileReport } from './analyzer.js';
import { applyBaseline, findConfiguredBaseline, writeBaseline } from './baseline.js';
import type { SourceFile } from './discover.js';
import { listSettingMistakes, readEslintConfigs } from './eslint-config.js';
import { createFixPlan, writeReplacements } from './fix-plan.js';
import { Fixer } from './fixer.js';
import type { CheckOptions } from './options.js';
import { analyzeFiles, type Pool } from './pool.js';
import { Progress, type Session } from './progress.js';
import { findDependents, findOutsideFindings, isHidden, suppressLeftOut } from './related.js';
import { countUnrenewed } from './renewal.js';
import { findingId, type CheckResult, type FileOutcome, type ReportedFinding } from './result.js';
import { byPath, selectFiles, type Selection } from './select.js';
import { planShownFixes } from './shown-fixes.js';

/** A finished run, with everything that the output formats need. */
export interface Run extends Session {
  readonly model: Model;
  readonly options: CheckOptions;
  readonly analyzer: Analyzer;
  readonly result: CheckResult;
  /** After `--fix`, the number of locks that do not renew their lease; otherwise 0. */
  readonly unrenewed: number;
}

export async function runCheck(model: Model, options: CheckOptions, session: Session): Promise<Run> {
  const { terminal, texts } = session;
  const { baseline, fix } = options;
  assertKnownRules(model, options, texts);
  const entries = baseline === undefined ? null : model.readBaseline(baseline);
  if (baseline !== undefined && !entries) {
    if (options.requiresBaseline) throw new Problem(texts.check.missingBaseline(baseline));
    const partial = options.since === undefined ? options.rules && '--rule' : '--since';
    if (partial) throw new Problem(texts.check.partialBaseline(baseline, partial));
  }

  const progress = new Progress(session);
  const root = findRepository(process.cwd()) ?? process.cwd();
  const selection = selectFiles(model, root, options, texts);
  for (const folder of selection.emptyFolders) terminal.aside(`lockproof: ${texts.check.noMatch(folder)}`);
  const { analyzer, files, failures } = await prepareAnalyzer(model, root, selection, options, {
    ...session,
    progress,
  });
  for (const mistake of listSettingMistakes(analyzer.setup.configs, model, texts))
    terminal.aside(`lockproof: ${mistake}`);
  // The unread settings may forbid a fix.
  if (fix && failures[0]) throw new Problem(`${relativePath(failures[0].path)}: ${failures[0].message}`);

  // Workers would not see the fixed texts.
  const threads = fix ? { count: 1, isForced: false } : options.threads;
  const pool = { analyzer, progress, threads, modelUrl: await findModel(texts, options) };
  const plan = fix && createFixPlan(await fixInMemory(model, selection, options, pool), model, texts);
  const result = {
    ...(await analyzeSelection({ ...selection, files }, failures, pool)),
    plan,
    baseline: null,
  };

  const accepted = options.usesConfiguredBaseline
    ? findConfiguredBaseline(result, analyzer.project, model)
    : baseline && entries && { file: baseline, entries };
  const fresh = accepted ? applyBaseline(result, accepted, { model, options, texts }) : result;
  // A mistyped path would leave an incomplete baseline that later runs never replace.
  const writesBaseline = baseline && !entries && result.unmatched.length === 0;
  const shown = writesBaseline ? fresh : await planShownFixes(fresh, model, pool);
  await progress.throwIfStopped();
  if (plan && fix === 'write') writeReplacements([...plan.sources, ...plan.manifests], texts);
  const advisesRenewal = fix === 'write' && !options.rules && !terminal.json;
  const failsOnUndecided =
    options.isDefaultFailOn && analyzer.project.isRuleChosen('no-undecided-lock', process.cwd());
  return {
    ...session,
    model,
    options: failsOnUndecided ? { ...options, failOn: 'undecided' } : options,
    analyzer,
    unrenewed: advisesRenewal ? await countUnrenewed(result.locks, model, analyzer.setup) : 0,
    result: writesBaseline
      ? { ...shown, findings: [], baseline: writeBaseline(baseline, shown, model) }
      : shown,
  };
}

function assertKnownRules({ RULES }: Model, { rules }: CheckOptions, texts: Texts): void {
  const unknown = rules?.find((rule) => !Object.hasOwn(RULES, rule));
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
  model: Model,
  root: string,
  selection: Selection,
  options: CheckOptions,
  { terminal, texts, progress }: Session & Pick<Pool, 'progress'>,
): Promise<Prepared> {
  // A GitLab report says nothing of fixes, so it needs no more plans than the text does.
  const showsEveryFix = options.format !== 'text' || terminal.json || !!options.sarif;
  const { preset, rules, trustsProject } = options;
  const homes = trustsProject ? ancestorsOf(process.cwd(), root) : [];
  const cacheFolder = options.usesCache ? model.findCacheFolder(homes) : undefined;
  const hasBaseline = options.usesConfiguredBaseline
    ? model.createProject({ root }).baselineOf(resolve(model.CONFIG_FILE)) !== null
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
    return { analyzer: new Analyzer(model, setup, progress), failures };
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
  const uses = (await project.locks(summaries)).flatMap((lock) => [
    ...lock.uses,
    ...lock.uses.flatMap(({ callStack }) => callStack),
  ]);
  const paths = [...new Set([...files, ...uses].map(({ path }) => path))];
  return { ...(paths.length > selection.files.length ? await configure(paths) : first), files };
}

async function fixInMemory(
  model: Model,
  { files, isExcluded }: Selection,
  options: CheckOptions,
  { analyzer, progress }: Pool,
): Promise<Fixer> {
  const fixer = new Fixer(analyzer, isExcluded);
  await fixer.fixFiles(files, ['safe'], progress);
  if (options.unsafeFixes) await fixer.fixFiles(files, ['safe', 'unsafe'], progress);
  if (options.trustsProject) await fixer.format(model.formatChange);
  if (options.fix === 'preview') fixer.revert();
  return fixer;
}

async function analyzeSelection(
  selection: Selection,
  failures: readonly FileOutcome[],
  pool: Pool,
): Promise<Omit<CheckResult, 'baseline' | 'plan'>> {
  const reports = await analyzeFiles(selection.files, pool);
  const locks = (await pool.analyzer.project.locks(reports, pool.progress.request)).map((lock) =>
    suppressLeftOut(lock, selection),
  );
  const own = reports.flatMap(({ findings }) => findings).filter((finding) => !isHidden(finding, selection));
  const outside = await findOutsideFindings(locks, reports, pool);
  return {
    locks,
    fragments: reports.flatMap((report) => report.locks),
    findings: assignLocks([...own, ...outside], locks).sort(byPath),
    gaps: reports.flatMap(({ gaps }) => gaps),
    analysed: reports.filter(({ outcome }) => outcome.status === 'analysed').map(({ path }) => path),
    outcomes: [
      ...selection.outcomes,
      ...failures,
      ...reports.flatMap((report) => toOutcome(report, pool) ?? []),
    ].sort(byPath),
    unmatched: selection.unmatched,
    isNarrowed: selection.narrowedTo !== null,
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
function toOutcome({ path, outcome }: FileReport, { analyzer }: Pool): FileOutcome | null {
  if (outcome.status === 'analysed') return null;
  const isCode = outcome.reason === 'unsupported' && !/\.(?:mdx?|txt|json|ya?ml|lock)$/.test(path);
  const fails = isCode && mayContainLock(analyzer.project.read(path)?.text ?? '');
  return { path, ...outcome, status: fails ? 'failed' : outcome.status };
}
