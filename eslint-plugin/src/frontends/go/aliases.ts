/** Go import names. The models match packages by their default names, so aliases are resolved first. */
import { field, type Syntax } from '../syntax.ts';

export interface ImportSpec {
  readonly at: Syntax;
  readonly path: string;
  /** The name of the package in this file. */
  readonly name: string;
}

/** By convention, `github.com/redis/go-redis/v9` declares the package `redis`. */
export const defaultPackageName = (path: string): string =>
  path
    .replace(/[./]v\d+$/, '')
    .replace(/^.*\/(?:go-)?|-go$/g, '')
    .replaceAll('-', '_');

export const listImports = (root: Syntax): ImportSpec[] =>
  root.descendantsOfType('import_spec').map((at) => {
    const path = field(at, 'path')?.text.slice(1, -1) ?? '';
    return { at, path, name: field(at, 'name')?.text ?? defaultPackageName(path) };
  });

/** The text of a qualified name with its import alias resolved: `rg.String` becomes `redis.String`. */
export const canonicalName = (node: Syntax | null, imports: readonly ImportSpec[]): string =>
  (node?.text ?? '').replace(/^\w+(?=\.)/, (alias) => {
    const spec = imports.find(({ name }) => name === alias);
    return spec ? defaultPackageName(spec.path) : alias;
  });
