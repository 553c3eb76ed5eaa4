/** The `package.json` files around a source file. */
import { basename, foldersAbove, join } from './files.ts';
import { isObject, jsonAt, type JsonFile } from './json.ts';

/** Nearest first. A manifest such as `{ "type": "module" }` only sets the module format of a folder, and is skipped. */
export const manifestsAbove = (path: string): JsonFile[] =>
  foldersAbove(path)
    .flatMap((folder) => jsonAt(join(folder, 'package.json')) ?? [])
    .filter(({ json }) => Object.keys(json).join() !== 'type');

/** True in a package that is started rather than imported, unless the file may be its entry point. */
export function isInsideApplication(path: string): boolean {
  const { main, scripts } = manifestsAbove(path)[0]?.json ?? {};
  const stemOf = (file: string): string => basename(file).replace(/\.\w+$/, '');
  const isStarted = isObject(scripts) && 'start' in scripts;
  return (
    isStarted && !isPublished(path) && stemOf(path) !== stemOf(typeof main === 'string' ? main : 'index')
  );
}

/** Heuristic: other projects may import this package. `main` does not count, because `npm init` writes it. */
export function isPublished(path: string): boolean {
  const json = manifestsAbove(path)[0]?.json ?? {};
  return (
    json.private !== true &&
    ['exports', 'types', 'typings', 'files', 'publishConfig'].some((field) => field in json)
  );
}

/** The name of the runtime's package. */
export const RUNTIME = 'lockproof';
