/** Text edits, and their preview. */
import type { Edit } from 'eslint-plugin-lockproof/project';
import { hunksBetween } from '../lines.js';
import { relativePath } from '../paths.js';
import type { Model } from '../plugin.js';
import type { Terminal } from '../terminal.js';

export interface TextChange {
  readonly path: string;
  /** Null for a new file. */
  readonly before: string | null;
  readonly after: string;
}

/** @param edits must not overlap */
export const apply = (text: string, edits: readonly Edit[]): string =>
  [...edits]
    .sort((a, b) => b.range[0] - a.range[0])
    .reduce((all, { range, text: added }) => all.slice(0, range[0]) + added + all.slice(range[1]), text);

/** The new text as the project's Prettier or Biome would write it, unless the file was not formatted before. */
export async function formatText({ path, before, after }: TextChange, model: Model): Promise<string> {
  return (await model.formatChange({ path, before: before ?? '', after, edits: [] })).after;
}

/** The removed lines with `-`, and the added ones with `+`. */
export function listChangedLines(before: string, after: string): string[] {
  return hunksBetween(before, after).flatMap((hunk) => [
    ...hunk.removed.map((line) => `- ${line}`.trimEnd()),
    ...hunk.added.map((line) => `+ ${line}`.trimEnd()),
  ]);
}

type Content = string | Uint8Array | null;

export function showChanges(
  changes: readonly { path: string; before: Content; after: Content }[],
  terminal: Terminal,
): void {
  const textOf = (content: Content): string => Buffer.from(content ?? '').toString();
  for (const { path, before, after } of changes) {
    terminal.say(relativePath(path));
    for (const line of listChangedLines(textOf(before), textOf(after)))
      terminal.say(`  ${terminal.styled(line.startsWith('+') ? 'green' : 'red', line)}`);
    terminal.say();
  }
}
