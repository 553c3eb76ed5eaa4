/** Applies the safe fixes that stay within a file. */
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { fingerprintOf } from './declined-fixes.js';
import { editsBetween } from './edits.js';
import type { Projects } from './projects.js';
import type { Target } from './types.js';

/** @param target a save skips the findings that had no fix before; the command plans all of them again */
export async function fixAll(
  projects: Projects,
  { scope, path, isSave }: Target & { readonly isSave: boolean },
): Promise<TextDocumentEdit | null> {
  const { project, sources, options } = projects.openFresh(scope);
  if (!sources.isOpen(path)) return null;
  const declined = projects.declined.of(path);
  if (!isSave) declined.clear();
  const before = sources.textOf(path);
  let after = before;
  try {
    const fixes = project.applyFixes([{ path, explicit: true }], {
      ...options,
      async choose(finding, summary) {
        const fingerprint = fingerprintOf(finding, summary, after);
        // A fix that was just applied may have removed the obstacle.
        if (after === before && declined.has(fingerprint)) return null;
        const fix = await project.planFix(finding, { ...options, singleFile: true });
        if (fix.kind === 'safe') return fix;
        declined.add(fingerprint);
        return null;
      },
    });
    for await (const { fix } of fixes) after = fix.files[0]?.after ?? after;
  } finally {
    project.setText(path, before);
  }
  return after === before ? null : sources.toEdit(path, editsBetween(before, after));
}
