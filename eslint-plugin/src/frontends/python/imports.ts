/** Resolves and lowers Python imports. */
import { relative, sep } from 'node:path';
import { pure } from 'lockproof-engine/caches';
import type { Node } from '../../support/types.ts';
import { foldersAbove } from '../../workspace/files.ts';
import { MAX_CACHED_TEXTS, type SourceLocation } from '../files.ts';
import type { Tree } from '../tree.ts';
import { field, type Syntax } from '../syntax.ts';
import { CLIENT_PACKAGE } from './clients.ts';
import { outlineOf, type Outline } from './outline.ts';
import { importNode } from '../declarations.ts';
import { getOrInsert } from '../../support/groups.ts';

export interface Imports {
  readonly declarations: readonly Node[];
  /** Local names of imported project modules. */
  readonly modules: ReadonlySet<string>;
  /** Names imported from client packages. */
  readonly fromClients: ReadonlySet<string>;
  /** Outlines of the imported project files. */
  readonly outlines: readonly Outline[];
}

interface Named {
  readonly at: Syntax;
  readonly name: string;
  readonly as: string;
}

export function importsOf(root: Syntax, tree: Tree, location: SourceLocation): Imports {
  const [folder = ''] = foldersAbove(location.path);
  const find = moduleFinder(location);
  const outlines = new Map<string, Outline>();
  const modules = new Set<string>();
  const fromClients = new Set<string>();
  const statements = root.descendantsOfType(['import_statement', 'import_from_statement']);
  const declarations = statements.flatMap((statement) => {
    const from = field(statement, 'module_name')?.text ?? null;
    return namesIn(statement, from).map((named) => {
      // `from shop import locks` may import a module or a name.
      const inner = from === null ? named.name : `${from}${from.endsWith('.') ? '' : '.'}${named.name}`;
      const module = find(inner);
      const home = module ?? (from === null ? null : find(from));
      if (home !== null && !outlines.has(home))
        outlines.set(home, cachedOutline(location.files.readText(home) ?? ''));
      if (module !== null) modules.add(named.as);
      if (CLIENT_PACKAGE.test(from ?? named.name)) fromClients.add(named.as);
      const source = home === null ? packageName(from ?? named.name) : specifierOf(folder, home);
      const isWhole = from === null || module !== null;
      return importNode(named.at, { source, local: named.as, ...(!isWhole && { name: named.name }) }, tree);
    });
  });
  return { declarations, modules, fromClients, outlines: [...outlines.values()] };
}

function namesIn(statement: Syntax, from: string | null): Named[] {
  return statement.childrenForFieldName('name').map((at) => {
    const name = (field(at, 'name') ?? at).text;
    const alias = field(at, 'alias')?.text;
    // `import os.path` binds the name `os`.
    return { at, name, as: alias ?? (from === null ? (name.split('.')[0] ?? name) : name) };
  });
}

/** The prefix avoids collisions with npm package names. */
const packageName = (module: string): string => (CLIENT_PACKAGE.test(module) ? 'redis-py' : `pypi:${module}`);

/** Common standard modules. */
export const STANDARD_MODULE =
  /^(?:abc|asyncio|collections|concurrent|contextlib|dataclasses|datetime|email|enum|functools|hashlib|http|io|json|logging|math|multiprocessing|os|platform|queue|random|secrets|signal|socket|string|subprocess|sys|threading|time|token|types|typing|uuid|warnings)$/;

/** Resolves a module to a project file; null for an installed package. */
export function moduleFinder({ path, files }: SourceLocation): (module: string) => string | null {
  const folders = foldersAbove(path);
  const homes = new Map<string, readonly string[]>();
  /** Candidate import roots. There may be several, such as `app.py` inside a package `app`. */
  const homesOf = (name: string): readonly string[] =>
    getOrInsert(homes, name, () => {
      // Inside a package, an absolute import of such a name means the installed module.
      const isInstalled = STANDARD_MODULE.test(name) || CLIENT_PACKAGE.test(name);
      return folders
        .filter((folder) => files.exists(`${folder}/${name}`) || files.exists(`${folder}/${name}.py`))
        .filter((folder) => !isInstalled || !files.exists(`${folder}/__init__.py`));
    });
  return (module) => {
    const [, dots = '', rest = ''] = /^(\.*)(.*)$/.exec(module) ?? [];
    if (rest === '') return null;
    const above =
      dots === '' ? homesOf(rest.split('.')[0] ?? '') : folders.slice(dots.length - 1, dots.length);
    const stems = above.map((home) => `${home}/${rest.replaceAll('.', '/')}`);
    return (
      stems.flatMap((file) => [`${file}.py`, `${file}/__init__.py`]).find((file) => files.exists(file)) ??
      null
    );
  };
}

const cachedOutline = pure(outlineOf, MAX_CACHED_TEXTS);

const specifierOf = (folder: string, file: string): string =>
  `./${relative(folder, file).replaceAll(sep, '/')}`;
