/** Text edits, and their preview. */
import { isUtf8 } from 'node:buffer';
import type { Edit, TextChange } from '../../api/index.ts';
import { Problem } from '../shared/command.ts';
import { hunksBetween } from '../lines.ts';
import { readOrNull, relativePath } from '../shared/paths.ts';
import type { FileWrite } from '../shared/replace-files.ts';
import type { Terminal } from '../shared/terminal.ts';
import type { Texts } from '../texts.ts';

/** @throws Problem if the file is not UTF-8, because its text has then lost the other bytes */
export function toFileWrite({ path, before, after }: TextChange, texts: Texts): FileWrite {
  const bytes = readOrNull(path);
  if (bytes && !isUtf8(bytes)) throw new Problem(texts.init.install.notUtf8(relativePath(path)));
  return { path, before: before === null ? null : Buffer.from(before), after: Buffer.from(after) };
}

/** @param edits must not overlap */
export const apply = (text: string, edits: readonly Edit[]): string =>
  [...edits]
    .sort((a, b) => b.range[0] - a.range[0])
    .reduce((all, { range, text: added }) => all.slice(0, range[0]) + added + all.slice(range[1]), text);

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
