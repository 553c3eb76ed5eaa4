/** Turns the changed files of a fix into the editor's edits. */
import { formatChange, type FileChange } from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import { editsBetween } from './edits.ts';
import type { Context } from './projects.ts';

/** The changed text, as the project's Prettier formats it. That runs the project's code, so it needs trust. */
export const formatResult = async ({ scope }: Context, change: FileChange): Promise<string> =>
  scope.isTrusted ? formatChange(change) : change.after;

export async function toFormattedEdit(context: Context, change: FileChange): Promise<TextDocumentEdit> {
  const { path, before, after, edits } = change;
  const formatted = await formatResult(context, change);
  return context.sources.toEdit(path, formatted === after ? edits : editsBetween(before, formatted));
}
