/**
 * Shifts the positions in a stored result after an edit of one file. The result may have any shape, as long as each position is a
 * `range` or a `line`, with the `path` of the same object or of one around it. Texts are not looked at, so a stored text must not name
 * a line: `api/wording.ts` words the messages afterwards.
 *
 * Whatever cannot be placed for certain makes the whole result be computed again.
 */
import type { Range } from '../../../support/types.ts';
import { recoverFrom } from '../../../workspace/errors.ts';
import type { Moved } from '../../../workspace/results.ts';
import type { Shift } from './shift.ts';

class LostPosition extends Error {}

/** @param home the file of the positions that no `path` stands beside */
export function shiftResult(result: Moved, home: string, path: string, shift: Shift): Moved | null {
  const found = <T>(value: T | null): T => {
    if (value === null) throw new LostPosition();
    return value;
  };
  const movePlace = (place: Readonly<Record<string, unknown>>): object => {
    if (!Array.isArray(place.range))
      return typeof place.line === 'number' ? { line: found(shift.line(place.line)) } : {};
    const range = found(shift.range(place.range as unknown as Range));
    const location = shift.lines.locate(path, range);
    return Object.fromEntries(Object.entries(location).filter(([name]) => name in place));
  };
  const move = (value: unknown, file: string): unknown => {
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
  return recoverFrom(LostPosition, null, () => ({ value: move(result.value, home) }));
}
