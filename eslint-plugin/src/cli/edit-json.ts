/** Edits JSON with comments in the file's own layout. The library's `modify` would also reformat the line before an insertion. */
import { findNodeAtLocation, parseTree } from 'jsonc-parser';

/** Sets a field of the top-level object. A new one comes last. */
export function setField(text: string, field: string, value: unknown): string {
  const root = parseTree(text);
  if (root?.type !== 'object') throw new SyntaxError('Expected a JSON object');
  const last = root.children?.at(-1);
  const newline = /\r?\n/.exec(text.trim())?.[0] ?? '';
  const indent = /\n([\t ]+)"/.exec(text)?.[1] ?? '';
  const json = JSON.stringify(value, null, indent).replaceAll('\n', newline + indent);
  const old = findNodeAtLocation(root, [field]);
  if (old) return text.slice(0, old.offset) + json + text.slice(old.offset + old.length);
  const end = last ? last.offset + last.length : root.offset + 1;
  return `${text.slice(0, end)}${last ? ',' : ''}${newline}${indent}"${field}": ${json}${text.slice(end)}`;
}
