/** Resolves imports within the enclosing Go module through `go.mod`. */
import { foldersAbove, join } from '../../workspace/files.ts';
import { readFolder, type Neighbours, type SourceLocation } from '../files.ts';
import { field, type Syntax } from '../syntax.ts';
import { packageOf, type Package } from './package.ts';
import { declares, walkScopes } from './scopes.ts';

export interface Module {
  /** True if `uuid.NewString()` is available. */
  readonly hasUuid: boolean;
  /** True if `context.WithoutCancel` is available (Go 1.21). */
  readonly hasWithoutCancel: boolean;
  /** The relative directory of an imported package; null for another module. */
  readonly folderOf: (importPath: string) => string | null;
}

export function findModule({ path, files }: SourceLocation): Module {
  const folders = foldersAbove(path);
  const texts = folders.map((folder) => files.readText(join(folder, 'go.mod')));
  const depth = texts.findIndex((one) => one !== null);
  const text = texts[depth] ?? '';
  const minor = Number(/^go 1\.(\d+)/m.exec(text)?.[1] ?? 0);
  const name = /^module\s+"?([^\s"]+)/m.exec(text)?.[1];
  // Local replacements: `replace example.com/common => ../common`
  const replaced = text.matchAll(/^(?:replace)?\s+(\S+)(?:\s+v\S+)?\s+=>\s+(\.\S*)/gm);
  const places = Array.from(replaced, ([, other = '', folder = '']) => [other, folder] as const);
  if (name !== undefined) places.unshift([name, '.']);
  return {
    hasUuid: /google\/uuid v1\.(?:[2-9]|\d\d)\S*[ \t]*$/m.test(text),
    hasWithoutCancel: minor >= 21,
    folderOf(importPath) {
      const place = places.find(([one]) => `${importPath}/`.startsWith(`${one}/`));
      return place ? `./${'../'.repeat(depth)}${place[1]}${importPath.slice(place[0].length)}` : null;
    },
  };
}

/** Another package of the same module. */
export interface OtherPackage extends Package {
  /** Relative to the importing file. */
  readonly folder: string;
  readonly texts: Neighbours;
}

export type Packages = ReadonlyMap<string, OtherPackage>;

/** The imported packages of the same module, by local name. */
export function packagesFor(root: Syntax, location: SourceLocation): Packages {
  const [home] = foldersAbove(location.path);
  if (home === undefined) return new Map();
  const module = findModule(location);
  return new Map(
    root.descendantsOfType('import_spec').flatMap((spec): [string, OtherPackage][] => {
      const folder = module.folderOf(field(spec, 'path')?.text.slice(1, -1) ?? '');
      if (folder === null) return [];
      const texts = readFolder(join(home, folder), '.go', location.files);
      const [text = ''] = texts.values();
      const name = field(spec, 'name')?.text ?? /^package (\w+)/m.exec(text)?.[1] ?? '';
      return [[name, { ...packageOf(texts), folder, texts }]];
    }),
  );
}

/** Resolves `lock` in `lock.Acquire` to a package, unless a variable shadows it. */
export function resolvePackage(node: Syntax, name: string, packages: Packages): OtherPackage | null {
  const found = node.type.endsWith('identifier') ? packages.get(node.text) : undefined;
  if (!found?.names.has(name)) return null;
  for (const before of walkScopes(node)) if (declares(before, node.text)) return null;
  return found;
}
