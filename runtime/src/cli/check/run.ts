/** The stages of `check`: select files, read the configuration, fix in memory, analyse, write. */
import { mayContainLock } from 'eslint-plugin-lockproof/gate';
import { languageOf } from 'eslint-plugin-lockproof/text';
import { Problem } from '../command.js';
import { findRepository, relativePath } from '../paths.js';
import { findModel, type Model } from '../plugin.js';
import { Analyzer, type FileReport } from './analyzer.js';
import { readBaseline, subtractBaseline, writeBaseline } from './baseline.js';
import { listSettingMistakes, readEslintConfigs } from './eslint-config.js';
import { createFixPlan, writeReplacements } from './fix-plan.js';
import { Fixer } from './fixer.js';
import type { CheckOptions } from './options.js';
import { analyzeFiles, type Pool } from './pool.js';
import { Progress, type Session } from './progress.js';
import { findingId, type CheckResult, type FileOutcome, type ReportedFinding } from './result.js';
import { byPath, selectFiles, type Selection } from './select.js';

/** A finished run, with everything that the output formats need. */
export interface Run extends Session {
  readonly model: Model;
  readonly options: CheckOptions;
  readonly analyzer: Analyzer;
  readonly result: CheckResult;
}

export async function runCheck(model: Model, options: CheckOptions, session: Session): Promise<Run> {
  const { terminal, texts } = session;
  const { baseline, fix, preset } = options;
  const entries = baseline === undefined ? null : readBaseline(baseline, model, texts);
  if (baseline !== undefined && !entries) {
    if (options.requiresBaseline) throw new Problem(texts.check.missingBaseline(baseline));
    if (options.since !== undefined) throw new Problem(texts.check.partialBaseline(baseline));
  }

  const root = findRepository(process.cwd()) ?? process.cwd();
  const selection = selectFiles(model, root, options, texts);
  for (const folder of selection.emptyFolders) terminal.aside(`lockproof: ${texts.check.noMatch(folder)}`);
  const paths = options.trustsProject
    ? [...selection.files, ...selection.unchanged].map(({ path }) => path)
    : [];
  const { configs, failures } = await readEslintConfigs(paths, texts);
  for (const mistake of listSettingMistakes(configs, model, texts)) terminal.aside(`lockproof: ${mistake}`);
  // The unread settings may forbid a fix.
  if (fix && failures[0]) throw new Problem(`${relativePath(failures[0].path)}: ${failures[0].message}`);

  const language = languageOf(texts.language);
  const analyzer = new Analyzer(model, { root, language, preset, configs, verifiesFixes: fix !== null });
  const progress = new Progress(session);
  // Workers would not see the fixed texts.
  const threads = fix ? { count: 1, isForced: false } : options.threads;
  const pool = { analyzer, progress, threads, modelUrl: findModel(texts, options) };
  const plan = fix && createFixPlan(await fixInMemory(selection, options, pool), model, texts);
  const result = { ...(await analyzeSelection(selection, failures, pool)), plan, baseline: null };

  await progress.throwIfStopped();
  if (plan && fix === 'write') writeReplacements([...plan.sources, ...plan.manifests], texts);
  return {
    ...session,
    model,
    options,
    analyzer,
    result: baseline ? applyBaseline(result, baseline, entries) : result,
  };
}

async function fixInMemory(
  { files, isExcluded }: Selection,
  options: CheckOptions,
  { analyzer, progress }: Pool,
): Promise<Fixer> {
  const fixer = new Fixer(analyzer, isExcluded);
  await fixer.fixFiles(files, ['safe'], progress);
  if (options.unsafeFixes) await fixer.fixFiles(files, ['safe', 'unsafe'], progress);
  if (options.fix === 'preview') fixer.revert();
  return fixer;
}

async function analyzeSelection(
  selection: Selection,
  failures: readonly FileOutcome[],
  pool: Pool,
): Promise<Omit<CheckResult, 'baseline' | 'plan'>> {
  const reports = await analyzeFiles(selection.files, pool);
  const locks = await pool.analyzer.project.locks(reports);
  // A changed acquire can make the release in an unchanged file wrong.
  const ofLocks = locks.flatMap(({ findings }) => findings);
  const [ids, paths] = [new Set(ofLocks.map(findingId)), new Set(ofLocks.map(({ path }) => path))];
  const related = await analyzeFiles(
    selection.unchanged.filter(({ path }) => paths.has(path)),
    pool,
  );
  const relatedFindings = related.flatMap(({ findings }) =>
    findings.filter((finding) => ids.has(findingId(finding))),
  );
  return {
    locks,
    findings: assignLocks([...reports.flatMap(({ findings }) => findings), ...relatedFindings], locks).sort(
      byPath,
    ),
    gaps: reports.flatMap(({ gaps }) => gaps),
    analysed: reports.filter(({ outcome }) => outcome.status === 'analysed').map(({ path }) => path),
    outcomes: [
      ...selection.outcomes,
      ...failures,
      ...reports.flatMap((report) => toOutcome(report, pool) ?? []),
    ].sort(byPath),
    unmatched: selection.unmatched,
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

function applyBaseline(
  result: CheckResult,
  file: string,
  entries: ReturnType<typeof readBaseline>,
): CheckResult {
  const { findings, analysed } = result;
  // A mistyped path would leave an incomplete baseline that later runs never replace.
  if (!entries && result.unmatched.length > 0) return result;
  if (!entries) return { ...result, findings: [], baseline: writeBaseline(file, findings) };
  const { fresh, repaired } = subtractBaseline(findings, entries, new Set(analysed));
  return {
    ...result,
    findings: fresh,
    baseline: { file, written: null, old: findings.length - fresh.length, repaired },
  };
}
