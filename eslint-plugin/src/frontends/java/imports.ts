/** Resolves the project classes that a Java file references. */
import { tracked } from 'lockproof-engine/caches';
import { foldersAbove, join } from '../../workspace/files.ts';
import { listNeighbours, type SourceLocation } from '../files.ts';
import { CLASSES } from './file.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';

export interface Imported {
  /** Path relative to the importing file. */
  readonly source: string;
  /** The class name in that file. */
  readonly name: string;
  /** The methods that have a body. */
  readonly methods: () => ReadonlySet<string>;
}

const HELPER = /[rR]edis|Jedis|Valkey|Cache|Lock/;
const DEFINED = /(\w+)\s*\([^(){};]*\)\s*(?:throws [\w\s,.]+)?\{/g;

/** The referenced classes by local name. */
export function importsOf(root: Syntax, location: SourceLocation): ReadonlyMap<string, Imported> {
  const [folder] = foldersAbove(location.path);
  const read = (source: string): string =>
    folder === undefined ? '' : (location.files.readText(join(folder, source)) ?? '');
  return new Map(
    [...sourcesOf(root, listNeighbours(location, '.java'))].map(([name, source]) => [
      name,
      HELPER.test(name) ? helperAt(name, source, read) : classAt(name, source, read),
    ]),
  );
}

/** Resolves an interface to its conventional implementation: `impl/RedisServiceImpl.java`. */
function helperAt(name: string, source: string, read: (source: string) => string): Imported {
  const text = read(source);
  const implementer = `${name.replace(/^I(?=[A-Z])/, '')}Impl`;
  const home = (text.includes(`interface ${name}`) ? ['', 'impl/'] : [])
    .map((folder) => source.replace(/[^/]+$/, `${folder}${implementer}.java`))
    .find((each) => read(each) !== '');
  return home === undefined ? classAt(name, source, read) : classAt(implementer, home, read);
}

/** Reads the file lazily, because most classes are never queried. */
function classAt(name: string, source: string, read: (source: string) => string): Imported {
  const methods = tracked(
    () => new Set([...read(source).matchAll(DEFINED)].map(([, method = '']) => method)),
  );
  return { name, source, methods };
}

/** Relative source paths by class name. Library classes are omitted. */
function sourcesOf(root: Syntax, neighbours: readonly string[]): ReadonlyMap<string, string> {
  const own = new Set(root.descendantsOfType(CLASSES).map((each) => field(each, 'name')?.text));
  const top = childrenOf(root);
  const home = pathIn(top.find(({ type }) => type === 'package_declaration'));
  const up = home.map(() => '..').join('/');
  const named = top
    .filter(({ type }) => type === 'import_declaration')
    .map((each) => pathIn(each))
    // Heuristic: packages of one project share their first two segments.
    .filter((path) => home.length > 1 && path[0] === home[0] && path[1] === home[1])
    .flatMap((path): [string, string][] => {
      const last = path.findIndex((word) => /^[A-Z]/.test(word));
      return last < 0 ? [] : [[path[last] ?? '', `${up}/${path.slice(0, last + 1).join('/')}.java`]];
    });
  const used = new Set(root.descendantsOfType(['type_identifier', 'identifier']).map(({ text }) => text));
  const beside = neighbours
    .map((file) => [file.replace(/\.java$/, ''), `./${file}`] as const)
    .filter(([name]) => used.has(name));
  return new Map([...beside, ...named].filter(([name]) => !own.has(name)));
}

/** The segments of an import or package name. */
const pathIn = (declaration: Syntax | undefined): string[] =>
  childrenOf(declaration)
    .find(({ type }) => type === 'scoped_identifier' || type === 'identifier')
    ?.text.split('.') ?? [];
