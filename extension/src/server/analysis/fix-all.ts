/** Applies many safe fixes as one edit: those within a file, those of a file's locks, or those of the workspace. */
import { join, sep } from 'node:path';
import type { FileChange, Finding, Project, Rewrite } from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { fingerprintOf } from './declined-fixes.js';
import { editsBetween } from './edits.js';
import { hasLegacyEncoding, toFormattedEdit } from './file-changes.js';
import { describeFile, type Described } from './findings.js';
import { overlaps } from './lock-findings.js';
import { reportProgress } from './progress.js';
import type { Context, Projects } from './projects.js';
import { movesOneLock } from './shared-helper.js';
import type { Span } from './sources.js';
import type { FindingTarget, Target } from './types.js';

type Choose = Parameters<Project['applyFixes']>[1]['choose'];

/** @param target a save skips the findings that had no fix before, and the formatter; a command plans all of them again */
export async function fixWithinFile(
  projects: Projects,
  { scope, path, isSave }: Target & { readonly isSave: boolean },
): Promise<TextDocumentEdit[]> {
  const context = projects.openFresh(scope);
  const { project, sources, options } = context;
  if (!sources.isOpen(path)) return [];
  const declined = projects.declined.of(path);
  if (!isSave) declined.clear();
  const before = sources.textOf(path);
  const changes = await collectChanges(context, [path], async (finding, summary) => {
    const text = sources.textOf(path);
    const fingerprint = fingerprintOf(finding, summary, text);
    // A fix that was just applied may have removed the obstacle.
    if (text === before && declined.has(fingerprint)) return null;
    const fix = await project.planFix(finding, { ...options, singleFile: true });
    // Widening a helper repairs no lock until its callers change too.
    if (fix.kind === 'safe' && fix.id !== 'acceptToken') return fix;
    declined.add(fingerprint);
    return null;
  });
  return isSave ? changes.map(({ edits }) => sources.toEdit(path, edits)) : toEdits(context, changes);
}

/** Fixes what a file shows: its own findings, those of the helpers that it calls, and those that it causes as a helper. */
export async function fixFile(projects: Projects, { scope, path }: Target): Promise<TextDocumentEdit[]> {
  const context = projects.openFresh(scope);
  projects.declined.of(path).clear();
  // A context keeps the lines of the texts that it has seen, so each look at the fixed texts gets its own.
  const listShown = async (): Promise<Described[]> =>
    (await describeFile(projects.open(scope), path)).described;
  const paths = new Set([path]);
  for (const { record, call } of await listShown())
    for (const other of call
      ? [record.path]
      : (await context.project.affectedLocks(record, context.options)).paths)
      paths.add(other);
  const changes = await collectChanges(context, [...paths], async (finding) => {
    if ([finding.path, finding.cause?.path].includes(path)) return planSafeFix(context, finding);
    const shown = (await listShown()).find(({ record }) => overlaps(record, finding));
    const whole = shown ? await planSafeFix(context, finding) : null;
    return whole && movesOneLock(whole) ? planSafeFix(context, finding, shown?.call) : whole;
  });
  return toEdits(context, changes);
}

/** Gives each lock of a helper its token. @returns the edits, and how many locks have no safe fix */
export async function fixLocksOfHelper(
  projects: Projects,
  { scope, path, findingId }: FindingTarget,
): Promise<{ edits: TextDocumentEdit[]; left: number }> {
  const context = projects.openFresh(scope);
  const { project, options } = context;
  const record = (await describeFile(context, path)).described.find(
    ({ finding }) => finding.id === findingId,
  )?.record;
  if (!record) return { edits: [], left: 0 };
  const { paths } = await project.affectedLocks(record, options);
  const unfixed = new Set<Finding['lockId']>();
  const changes = await collectChanges(context, [...new Set([path, ...paths])], async (finding) => {
    const isOfCaller = finding.cause?.path === path;
    const isOfHelper =
      finding.path === path && finding.rule === record.rule && finding.within === record.within;
    const fix = isOfCaller || isOfHelper ? await planSafeFix(context, finding) : null;
    if (isOfCaller) unfixed[fix ? 'delete' : 'add'](finding.lockId);
    return fix;
  });
  return { edits: await toEdits(context, changes), left: unfixed.size };
}

/** Each file is fixed under its own settings, on the result of the fixes before it. */
export async function fixWorkspace(
  projects: Projects,
  { targets }: { readonly targets: readonly Target[] },
): Promise<TextDocumentEdit[]> {
  let changes: FileChange[] = [];
  for (const [id, scope] of new Map(targets.map(({ scope }) => [JSON.stringify(scope), scope]))) {
    const context = projects.openFresh(scope);
    const paths = targets.filter((target) => JSON.stringify(target.scope) === id).map(({ path }) => path);
    changes = await collectChanges(context, paths, (finding) => planSafeFix(context, finding), changes);
  }
  return targets[0] ? toEdits(projects.open(targets[0].scope), changes) : [];
}

async function planSafeFix(context: Context, finding: Finding, caller?: Span): Promise<Rewrite | null> {
  const { project, options } = context;
  reportProgress();
  const fix = await project.planFix(finding, { ...options, caller });
  return fix.kind === 'safe' && fix.files.every(({ path }) => isEditable(context, path)) ? fix : null;
}

/** A fix that reaches outside the window's folders is left to the menu, where the user chooses it by itself. */
function isEditable(context: Context, path: string): boolean {
  const {
    project,
    scope: { folders },
    sources,
  } = context;
  const isInWindow =
    folders.length === 0 ||
    sources.isOpen(path) ||
    folders.some((folder) => path.startsWith(join(folder, sep)));
  return isInWindow && !project.isExcluded(path) && !hasLegacyEncoding(context, path);
}

/** Applies the chosen fixes in the project model, on top of `earlier`, and then returns the model to the editor's texts. */
async function collectChanges(
  { project, sources, options }: Context,
  paths: readonly string[],
  choose: Choose,
  earlier: readonly FileChange[] = [],
): Promise<FileChange[]> {
  const changes = new Map(earlier.map((change) => [change.path, change]));
  const files = paths.map((path) => ({ path, explicit: sources.isOpen(path) }));
  try {
    for (const { path, after } of earlier) project.setText(path, after);
    for await (const { fix } of project.applyFixes(files, { ...options, choose }))
      for (const file of fix.files)
        changes.set(file.path, { ...(changes.get(file.path) ?? file), after: file.after });
  } finally {
    for (const { path, before } of changes.values())
      project.setText(path, sources.isOpen(path) ? before : null);
  }
  return [...changes.values()]
    .filter(({ before, after }) => before !== after)
    .map((change) => ({ ...change, edits: editsBetween(change.before, change.after) }));
}

const toEdits = (context: Context, changes: readonly FileChange[]): Promise<TextDocumentEdit[]> =>
  Promise.all(changes.map((change) => toFormattedEdit(context, change)));
