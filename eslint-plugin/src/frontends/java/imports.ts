/** The other classes of the project that a Java file names. */
import type { Node as Syntax } from 'web-tree-sitter';
import { foldersAbove, join, readText } from '../../project/files.js';
import type { Neighbours } from '../neighbours.js';
import { CLASSES } from './file.js';
import { field, partsOf } from '../syntax.js';

export interface Imported {
  /** Its file, as seen from this one. */
  readonly source: string;
  /** What it is called there. */
  readonly name: string;
  /** The methods whose code can be read. */
  readonly methods: () => ReadonlySet<string>;
}

const HELPER = /[rR]edis|Jedis|Valkey|Cache|Lock/;
const DEFINED = /(\w+)\s*\([^(){};]*\)\s*(?:throws [\w\s,.]+)?\{/g;

/** By the names that they have in this file. @param path of this file */
export function importsOf(root: Syntax, neighbours: Neighbours, path: string): ReadonlyMap<string, Imported> {
  const [folder] = foldersAbove(path);
  const read = (source: string): string =>
    folder === undefined ? '' : (readText(join(folder, source)) ?? '');
  return new Map(
    [...sourcesOf(root, neighbours)].map(([name, source]) => [
      name,
      HELPER.test(name) ? helperAt(name, source, read) : classAt(name, source, read),
    ]),
  );
}

/** For an interface, the class that is named after it: `impl/RedisServiceImpl.java`. */
function helperAt(name: string, source: string, read: (source: string) => string): Imported {
  const text = read(source);
  const implementer = `${name.replace(/^I(?=[A-Z])/, '')}Impl`;
  const home = (text.includes(`interface ${name}`) ? ['', 'impl/'] : [])
    .map((folder) => source.replace(/[^/]+$/, `${folder}${implementer}.java`))
    .find((each) => read(each) !== '');
  return home === undefined ? classAt(name, source, read) : classAt(implementer, home, read);
}

/** Most classes are never asked for their methods, and so not read. */
function classAt(name: string, source: string, read: (source: string) => string): Imported {
  let found: ReadonlySet<string> | undefined;
  const methods = () =>
    (found ??= new Set([...read(source).matchAll(DEFINED)].map(([, method = '']) => method)));
  return { name, source, methods };
}

/** By name, the file of a class, as seen from this one. What comes from libraries is not there. */
function sourcesOf(root: Syntax, neighbours: Neighbours): ReadonlyMap<string, string> {
  const own = new Set(root.descendantsOfType(CLASSES).map((each) => field(each, 'name')?.text));
  const top = partsOf(root);
  const home = pathIn(top.find(({ type }) => type === 'package_declaration'));
  const up = home.map(() => '..').join('/');
  const named = top
    .filter(({ type }) => type === 'import_declaration')
    .map((each) => pathIn(each))
    // Packages of one house begin with the same two words.
    .filter((path) => home.length > 1 && path[0] === home[0] && path[1] === home[1])
    .flatMap((path): [string, string][] => {
      const last = path.findIndex((word) => /^[A-Z]/.test(word));
      return last < 0 ? [] : [[path[last] ?? '', `${up}/${path.slice(0, last + 1).join('/')}.java`]];
    });
  const used = new Set(root.descendantsOfType(['type_identifier', 'identifier']).map(({ text }) => text));
  const beside = [...neighbours.keys()]
    .map((file) => [file.replace(/\.java$/, ''), `./${file}`] as const)
    .filter(([name]) => used.has(name));
  return new Map([...beside, ...named].filter(([name]) => !own.has(name)));
}

/** `import com.shop.lock.RedisLock;` as its words. */
const pathIn = (declaration: Syntax | undefined): string[] =>
  partsOf(declaration ?? null)
    .find(({ type }) => type === 'scoped_identifier' || type === 'identifier')
    ?.text.split('.') ?? [];
