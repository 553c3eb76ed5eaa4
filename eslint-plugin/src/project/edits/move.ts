/**
 * Shifts the positions in a stored result after an edit of one file. The result may have any shape, as long as it keeps positions in
 * these forms:
 *
 * - a `range` or a `line`, with the `path` of the same object or of one around it;
 * - in a text, a line that `quoteLine` has supplied: "on line 12", "第 12 行" or "jobs.ts:12".
 *
 * Whatever cannot be placed for certain makes the whole result be computed again.
 */
import { basename } from 'node:path';
import { markRead } from 'lockproof-engine/reads';
import { findFile } from '../../semantic/sources.js';
import { lazy, once } from '../../support/once.js';
import { escapeRegExp } from '../../support/regexp.js';
import type { Node, Range } from '../../support/types.js';
import { inputOfFact } from '../../workspace/inputs.js';
import type { Moved } from '../../workspace/results.js';
import type { Shift } from './shift.js';

const LINE_MARK = inputOfFact('', 'line ');

/** Never changes. It tells which numbers in a result's texts are lines of which file. */
const inputOfLine = (path: string, line: number): string => `${path}${LINE_MARK}${line}`;

/** The line of a node, for a text that may be stored. */
export function quoteLine(node: Node): number {
  const { line } = node.loc.start;
  const file = findFile(node);
  return file ? quoteLineOf(file.path, line) : line;
}

/** The same for a line of a file. */
export function quoteLineOf(path: string, line: number): number {
  markRead(inputOfLine(path, line));
  return line;
}

/** Code in backticks is matched so that it is skipped. */
const LINE_IN_PROSE = /`[^`]*`|(\b[lL]ines? |第 )(\d+)/g;

/** A commit moves each result once for every file that it has edited. */
const listQuotedLines = once((reads: Moved['reads']) =>
  reads
    .filter((read): read is string => typeof read === 'string' && read.includes(LINE_MARK))
    .map((input) => {
      const [file = '', line] = input.split(LINE_MARK);
      return { input, file, line: Number(line) };
    }),
);

class LostPosition extends Error {}

/** @param home the file of the positions that no `path` stands beside */
export function moveResult(result: Moved, home: string, path: string, shift: Shift): Moved | null {
  const quoted = listQuotedLines(result.reads);
  const found = <T>(value: T | null): T => {
    if (value === null) throw new LostPosition();
    return value;
  };
  const moveQuoted = (line: number, name?: string): number => {
    const files = quoted
      .filter((each) => each.line === line && each.file.endsWith(name ?? ''))
      .map(({ file }) => file);
    if (files.length > 0 && !files.includes(path)) return line;
    const moved = found(shift.line(line));
    // The number may be no line at all, or one of another file.
    return found(moved === line || (files.length > 0 && files.every((file) => file === path)) ? moved : null);
  };
  const lineInFile = lazy(() => new RegExp(`(${escapeRegExp(basename(path))}):(\\d+)`, 'g'));
  const moveText = (text: string): string =>
    text
      .replaceAll(LINE_IN_PROSE, (match, word?: string, line?: string) =>
        word ? word + String(moveQuoted(Number(line))) : match,
      )
      .replaceAll(
        lineInFile(),
        (_, name: string, line: string) => `${name}:${moveQuoted(Number(line), name)}`,
      );
  const movePlace = (place: Readonly<Record<string, unknown>>): object => {
    if (!Array.isArray(place.range))
      return typeof place.line === 'number' ? { line: found(shift.line(place.line)) } : {};
    const range = found(shift.range(place.range as unknown as Range));
    const location = shift.lines.locate(path, range);
    return Object.fromEntries(Object.entries(location).filter(([name]) => name in place));
  };
  const move = (value: unknown, file: string): unknown => {
    if (typeof value === 'string') return /\d/.test(value) ? moveText(value) : value;
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) {
      const items = value.map((item) => move(item, file));
      return items.every((item, index) => item === value[index]) ? value : items;
    }
    if (value instanceof Map || value instanceof Set) {
      const entries = [...value];
      const moved = move(entries, file) as [unknown, unknown][];
      return moved === entries ? value : value instanceof Map ? new Map(moved) : new Set(moved);
    }
    const fields = value as Readonly<Record<string, unknown>>;
    const own = typeof fields.path === 'string' ? fields.path : file;
    const changed = Object.entries({
      ...Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, move(field, own)])),
      ...(own === path && movePlace(fields)),
    }).filter(
      ([name, field]) =>
        field !== fields[name] && (name !== 'range' || String(field) !== String(fields.range)),
    );
    return changed.length > 0 ? { ...fields, ...Object.fromEntries(changed) } : value;
  };
  try {
    const value = move(result.value, home);
    const renamed = new Map<unknown, string>(
      quoted.flatMap(({ input, file, line }) =>
        file === path ? [[input, inputOfLine(path, shift.line(line) ?? 0)]] : [],
      ),
    );
    return {
      value,
      reads: renamed.size > 0 ? result.reads.map((read) => renamed.get(read) ?? read) : result.reads,
    };
  } catch (error) {
    if (error instanceof LostPosition) return null;
    throw error;
  }
}
