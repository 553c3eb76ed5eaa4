/** Follows a fix to its end, within the files that the editor may change. */
import { join, sep } from 'node:path';
import type { CompletionOptions, Finding, Rewrite } from 'eslint-plugin-lockproof/project';
import { withLineEdits } from './edits.ts';
import { reportProgress } from './progress.ts';
import type { Context } from './projects.ts';

export async function completeFix(
  context: Context,
  record: Finding,
  options: CompletionOptions,
): Promise<Rewrite | null> {
  const fix = await context.project.completeFix(record, {
    ...context.options,
    ...options,
    mayEdit: (path) => isEditable(context, path),
    onPlan(finding, planned) {
      reportProgress({ files: [finding.path] });
      options.onPlan?.(finding, planned);
    },
  });
  return fix && { ...fix, files: fix.files.map(withLineEdits) };
}

/** A fix that reaches outside the window's folders is left to the menu, where the user chooses it by itself. */
export function isEditable({ project, scope, sources }: Context, path: string): boolean {
  const { folders } = scope;
  const isInWindow =
    folders.length === 0 ||
    sources.isOpen(path) ||
    folders.some((folder) => path.startsWith(join(folder.path, sep)));
  return isInWindow && !project.isExcluded(path);
}
