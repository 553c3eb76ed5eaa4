/** Applies many safe fixes as one edit: those within a file, those of a file's locks, or those of the workspace. */
import { basename } from 'node:path';
import {
  leavesDecision,
  overlaps,
  type FileChange,
  type FileSummary,
  type Finding,
  type Fix,
  type Rewrite,
} from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { completeFix, isEditable } from './complete-fix.ts';
import { fingerprintOf } from './declined-fixes.ts';
import { replayFix, reviewOf } from './describe-fix.ts';
import { withLineEdits } from './edits.ts';
import { toFormattedEdit } from './file-changes.ts';
import { describeFile, type Described } from './findings.ts';
import { Refusals } from './left-locks.ts';
import { reportProgress } from './progress.ts';
import type { Context, Projects } from './projects.ts';
import { movesOneLock, planFinding } from './plan-finding.ts';
import type { Span } from './sources.ts';
import type { FindingTarget, FixAllResult, HelperFixResult, LeftLocks, Target, Targets } from './types.ts';

/** A safe fix, the reason why there is none, or null for a finding that is not the run's concern. */
type Choice = Rewrite | { readonly reason: string; readonly locks?: number } | null;

interface Collected {
  readonly changes: readonly FileChange[];
  readonly left: readonly LeftLocks[];
}

const NOTHING: Collected = { changes: [], left: [] };

/** The last step of a helper's fix removes its fallback for callers without a token. */
const isUnusedFallback = ({ messageId }: Finding): boolean => messageId === 'unusedFallback';

/** @param target a save skips the findings that had no fix before, and the formatter; a command plans all of them again */
export async function fixWithinFile(
  projects: Projects,
  { scope, path, isSave }: Target & { readonly isSave: boolean },
): Promise<TextDocumentEdit[]> {
  const context = projects.openFresh(scope);
  const { project, sources, options } = context;
  if (!sources.isOpen(path)) return [];
  const declined = new Set(isSave ? projects.declined.get(path) : []);
  projects.declined.set(path, declined);
  const before = sources.textOf(path);
  const { changes } = await collectChanges(context, [path], async (finding, summary) => {
    const text = sources.textOf(path);
    const fingerprint = fingerprintOf(finding, summary, text);
    // A fix that was just applied may have removed the obstacle.
    if (text === before && declined.has(fingerprint)) return null;
    const fix = await project.planFix(finding, { ...options, singleFile: true });
    if (fix.kind === 'safe') return fix;
    declined.add(fingerprint);
    return null;
  });
  return isSave ? changes.map(({ edits }) => sources.toEdit(path, edits)) : toEdits(context, changes);
}

/** Fixes what a file shows: its own findings, those of the helpers that it calls, and those that it causes as a helper. */
export async function fixFile(projects: Projects, { scope, path }: Target): Promise<FixAllResult> {
  const context = projects.openFresh(scope);
  projects.declined.delete(path);
  // A context keeps the lines of the texts that it has seen, so each look at the fixed texts gets its own.
  const listShown = async (): Promise<Described[]> =>
    (await describeFile(projects.open(scope), path)).described;
  const paths = new Set([path]);
  for (const { record, call } of await listShown()) {
    const others = call
      ? [record.path]
      : (await context.project.affectedLocks(record, context.options)).paths;
    for (const other of [...others, record.cause?.path ?? path]) paths.add(other);
  }
  const collected = await collectChanges(context, [...paths], async (finding) => {
    if ([finding.path, finding.cause?.path].includes(path) || isUnusedFallback(finding))
      return planSafeFix(context, finding);
    const shown = (await listShown()).filter(({ record }) => overlaps(record, finding));
    return planAtCalls(context, finding, shown);
  });
  return toResult(context, collected);
}

/** Plans a helper's finding for the calls that show it: the fix of all its locks, or else the first safe move of one of these. */
async function planAtCalls(context: Context, finding: Finding, shown: readonly Described[]): Promise<Choice> {
  const calls = new Map<string, Span | undefined>();
  for (const { call, finding } of shown) {
    const key = finding.race?.key ?? finding.id;
    if (!calls.has(key)) calls.set(key, call);
  }
  if (calls.size === 0) return null;
  const { project, options } = context;
  const [first, ...others] = calls.values();
  const best = await project.planFix(finding, { ...options, fallbackCaller: first });
  // The first refusal is that of the whole helper, which says little about this file.
  const asksOwn = best.kind === 'declined' || movesOneLock(best);
  const own = asksOwn ? await project.planFix(finding, { ...options, caller: first }) : best;
  const choice = acceptIfSafe(
    context,
    own.kind === 'declined' && own.reason === 'noRequest' && best.kind === 'declined' ? best : own,
  );
  if ('kind' in choice) return choice;
  for (const caller of others) {
    const other = await planSafeFix(context, finding, caller);
    if ('kind' in other) return other;
  }
  return { ...choice, locks: calls.size };
}

/** The menu of source actions lists Fix All before the user has chosen it. */
export const fixFileForMenu = (
  projects: Projects,
  target: Target,
): Promise<readonly TextDocumentEdit[] | 'costly'> =>
  projects.planIfCheap('file', target, async () => (await fixFile(projects, target)).edits);

/** Gives each lock of a helper its token. The fix is unsafe only if that of the chosen finding is. */
export async function fixLocksOfHelper(projects: Projects, target: FindingTarget): Promise<HelperFixResult> {
  const context = projects.openFresh(target.scope);
  const plan = await planFinding(context, target);
  const planned = plan?.step.kind === 'declined' ? undefined : plan?.step;
  const refusals = new Refusals();
  let left: readonly LeftLocks[] = [];
  let fixes = 0;
  const fix =
    plan &&
    (await completeFix(context, plan.record, {
      planned,
      onPlan(finding, next) {
        reportProgress({ step: { fixes, path: finding.path } });
        const choice = acceptIfSafe(context, next);
        if (!('kind' in choice)) refusals.add({ finding, ...choice });
      },
      onStep() {
        fixes++;
        refusals.clear();
      },
      async onFixed() {
        left = await refusals.describe(context);
      },
    }));
  return {
    ...(await toResult(context, { changes: fix?.files ?? [], left })),
    title: fix?.title[target.scope.language] ?? '',
    ...(fix ? reviewOf(context, plan.described, fix) : { isSafe: true, caveats: [] }),
    page: plan?.described.finding.page,
    fixed: fix && planned ? await replayFix(context, plan.described, planned, fix) : null,
  };
}

/** Each file is fixed under its own settings, on the result of the fixes before it. */
export async function fixWorkspace(projects: Projects, { targets }: Targets): Promise<FixAllResult> {
  if (!targets[0]) return { edits: [], left: [], unparsed: [] };
  let collected = NOTHING;
  for (const [id, scope] of new Map(targets.map(({ scope }) => [JSON.stringify(scope), scope]))) {
    const context = projects.openFresh(scope);
    const paths = targets.filter((target) => JSON.stringify(target.scope) === id).map(({ path }) => path);
    collected = await collectChanges(context, paths, (finding) => planSafeFix(context, finding), collected);
  }
  return toResult(projects.open(targets[0].scope), collected);
}

async function planSafeFix(context: Context, finding: Finding, caller?: Span): Promise<NonNullable<Choice>> {
  const options = { ...context.options, caller, mayEdit: (path: string) => isEditable(context, path) };
  return acceptIfSafe(context, await context.project.planFix(finding, options));
}

function acceptIfSafe(context: Context, fix: Fix): NonNullable<Choice> {
  const { scope, texts } = context;
  if (fix.kind === 'declined')
    return { reason: leavesDecision(fix.reason) ? fix.message[scope.language] : texts.needsRepair };
  if (fix.kind === 'unsafe')
    return { reason: texts.isUnsafe(fix.changes.slice(0, 1).map((change) => change[scope.language])) };
  const foreign = fix.files.find(({ path }) => !isEditable(context, path));
  return foreign ? { reason: texts.editsForeignFile(basename(foreign.path)) } : fix;
}

/** Applies the chosen fixes in the project model, on top of `earlier`, and then returns the model to the editor's texts. */
async function collectChanges(
  context: Context,
  paths: readonly string[],
  plan: (finding: Finding, summary: FileSummary) => Promise<Choice>,
  earlier = NOTHING,
): Promise<Collected> {
  const { project, sources, options } = context;
  const changes = new Map(earlier.changes.map((change) => [change.path, change]));
  const files = paths.map((path) => ({ path, explicit: sources.isOpen(path) }));
  const refusals = new Refusals();
  let fixes = 0;
  const choose = async (finding: Finding, summary: FileSummary): Promise<Rewrite | null> => {
    if (!paths.includes(finding.path) && !isUnusedFallback(finding)) return null;
    reportProgress({ step: { fixes, path: finding.path } });
    const choice = await plan(finding, summary);
    if (!choice || 'kind' in choice) return choice;
    refusals.add({ finding, ...choice });
    return null;
  };
  const record = (file: FileChange): void => {
    changes.set(file.path, { ...(changes.get(file.path) ?? file), after: file.after });
  };
  reportProgress({ files: paths });
  try {
    for (const { path, after } of earlier.changes) project.setText(path, after);
    for await (const { fix } of project.applyFixes(files, { ...options, choose })) {
      fixes++;
      refusals.clear();
      for (const file of fix.files) {
        record(file);
        // A wrapper between a caller and its helper gets a fallback too, which a later step removes.
        if (!files.some(({ path }) => path === file.path)) files.push({ path: file.path, explicit: false });
      }
    }
    // A fix of one file, as on save, edits no other.
    const mayEdit = (path: string): boolean =>
      changes.has(path) || (changes.size > 1 && isEditable(context, path));
    for await (const change of project.shareScripts(changes, mayEdit)) record(change);
    return {
      changes: [...changes.values()].filter(({ before, after }) => before !== after).map(withLineEdits),
      left: [...earlier.left, ...(await refusals.describe(context))],
    };
  } finally {
    for (const { path, before } of changes.values())
      project.setText(path, sources.isOpen(path) ? before : null);
  }
}

const toResult = async (context: Context, { changes, left }: Collected): Promise<FixAllResult> => ({
  edits: await toEdits(context, changes),
  left,
  unparsed: context.listUnparsed(),
});

const toEdits = (context: Context, changes: readonly FileChange[]): Promise<TextDocumentEdit[]> =>
  Promise.all(changes.map((change) => toFormattedEdit(context, change)));
