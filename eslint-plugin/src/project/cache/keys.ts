/** The keys of stored results. Each has a name, then the file that the result is about, then any further arguments. */
import type { Model } from '../interfaces.ts';

/** No path, name or key has it. */
const SEPARATOR = '\u0002';

export const joinKey = (name: string, values: readonly string[]): string => [name, ...values].join(SEPARATOR);

export const splitKey = (key: string): string[] => key.split(SEPARATOR);

/** The file under which to store an answer that is the same for a whole repository, so that all of its files share it. */
export function firstFileOf({ workspace }: Model, from: string): string {
  const { id, sources } = workspace.list(from);
  const [first = from] = sources;
  return workspace.list(first).id === id ? first : from;
}
