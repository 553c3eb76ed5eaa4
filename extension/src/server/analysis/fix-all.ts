/** Applies many safe fixes as one edit: those within a file, those of a file's locks, or those of the workspace. */
import { join, sep } from 'node:path';
import type { FileChange, Finding, Project, Rewrite } from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { fingerprintOf } from './declined-fixes.js';
import { editsBetween } from './edits.js';
import { hasLegacyEncoding, toFormattedEdit } from './file-changes.js';
import { describeFile } from './findings.js';
import { reportProgress } from './progress.js';
import type { Context, Projects } from './projects.js';
import type { Target } from './types.js';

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
    if (fix.kind === 'safe') return fix;
    declined.add(fingerprint);
    return null;
  });
  return isSave ? changes.map(({ edits }) => sources.toEdit(path, edits)) : toEdits(context, changes);
}

/** Fixes what a file shows, including the findings of the helpers that it calls. */
export async function fixFile(projects: Projects, { scope, path }: Target): Promise<TextDocumentEdit[]> {
  const context = projects.openFresh(scope);
  projects.declined.of(path).clear();
  // A context keeps the lines of the texts that it has seen, so each look at the fixed texts gets its own.
  const listShown = async (): Promise<Finding[]> =>
    (await describeFile(projects.open(scope), path)).described.map(({ record }) => record);
  const paths = new Set([path, ...(await listShown()).map((record) => record.path)]);
  const changes = await collectChanges(context, [...paths], async (finding) => {
    const isShown =
      finding.path === path ||
      (await listShown()).some((shown) => shown.path === finding.path && shown.lockId === finding.lockId);
    return isShown ? planSafeFix(context, finding) : null;
  });
  return toEdits(context, changes);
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

async function planSafeFix(context: Context, finding: Finding): Promise<Rewrite | null> {
  const { project, options } = context;
  reportProgress();
  const fix = await project.planFix(finding, options);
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
