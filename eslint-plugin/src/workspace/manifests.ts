/** The `package.json` files around a source file. */
import { foldersAbove, join } from './files.js';
import { jsonAt, type JsonFile } from './json.js';

/** Nearest first. A manifest such as `{ "type": "module" }` only sets the module format of a folder, and is skipped. */
export const manifestsAbove = (path: string): JsonFile[] =>
  foldersAbove(path)
    .flatMap((folder) => jsonAt(join(folder, 'package.json')) ?? [])
    .filter(({ json }) => Object.keys(json).join() !== 'type');

/** Heuristic: other projects may import this package. `main` does not count, because `npm init` writes it. */
export function isPublished(path: string): boolean {
  const json = manifestsAbove(path)[0]?.json ?? {};
  return (
    json.private !== true &&
    ['exports', 'types', 'typings', 'files', 'publishConfig'].some((field) => field in json)
  );
}
