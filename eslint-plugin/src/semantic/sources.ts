/** Every node of a parsed file leads back to that file and its project, so queries across files take nodes alone. */
import { tracked } from 'lockproof-engine/caches';
import { defineScan } from 'lockproof-engine/scans';
import { contains, propertyName } from 'lockproof-engine/syntax';
import type { ParsedFile } from '../frontends/parse/index.ts';
import type { Location } from '../frontends/parse/lines.ts';
import { enter } from '../frontends/parse/observed.ts';
import type { Node, Program, SourceCode, Span } from '../support/types.ts';
import { walk } from '../support/walk.ts';
import { recoverFrom } from '../workspace/errors.ts';
import { isScript } from '../workspace/languages.ts';
import type { LockproofSettings } from '../workspace/settings.ts';
import type { FileStore } from '../workspace/store.ts';
import type { TextFilter } from '../workspace/source-index.ts';
import type { FileFacts } from './redis/file.ts';
import { FILE, IMPORTS, PROJECT, type Reach } from './reach.ts';
import { defineFacts } from '../workspace/text-facts.ts';
import type { RedisCommand } from './redis/commands.ts';

export interface SourceFile extends ParsedFile {
  readonly project: Sources;
  readonly settings: LockproofSettings;
  readonly facts: () => FileFacts;
}

/** The repository around a file. */
export interface Sources {
  /** Ignores the prefilter. Null if the file cannot be read or parsed. */
  readonly parse: (path: string) => SourceFile | null;
  readonly files: Pick<FileStore, 'exists' | 'isUtf8' | 'listFolder' | 'readText'>;
  readonly textOf: (path: string) => string | null;
  readonly resolve: (from: string, specifier: string) => string | null;
  /** The project's files that a script imports, read from its text. */
  readonly importsOf: (path: string) => readonly string[];
  /** False if an `export *` of this file does not lead to the name. */
  readonly maySupply: (specifier: string, name: string) => boolean;
  /** True if a file imports a module, or an export that leads to one of that module's lock helpers. */
  readonly mayUse: (path: string, module: string) => boolean;
  /** Includes tests. `text` must not start or end in the middle of a word. */
  readonly filesContaining: (text: string, filter?: TextFilter) => string[];
  /** The same without the tests that are not analysed, which then need not be read. */
  readonly codeContaining: (text: string, filter?: TextFilter) => string[];
  /** The answer of a function from `stored`, which is the same for all files of the repository. */
  readonly answer: (id: string, values: readonly string[]) => unknown;
  /** Tests the text of one file. */
  readonly passes: (path: string, filter: TextFilter) => boolean;
  readonly isIndexComplete: () => boolean;
  readonly isTest: (path: string) => boolean;
  /** True if a check of the project analyses the file. */
  readonly isChecked: (path: string) => boolean;
  /** The same object for as long as no file changes or is parsed anew. */
  readonly generation: () => object;
}

const filesByRoot = new WeakMap<Node, SourceFile>();

export function registerFile(file: SourceFile): SourceFile {
  filesByRoot.set(file.sourceCode.ast, file);
  return file;
}

/** Null for a node that the engine synthesized. */
export function findFile(node: Node): SourceFile | null {
  return filesByRoot.get(enter(node)) ?? null;
}

/** Null for a node that the engine synthesized. */
export function locate(node: Node): Location | null {
  const file = findFile(node);
  return file?.lines.locate(file.path, node.range) ?? null;
}

export function fileOf(node: Node): SourceFile {
  const file = findFile(node);
  if (!file) throw new Error(`A ${node.type} belongs to no file`);
  return file;
}

export const projectOf = (node: Node): Sources => fileOf(node).project;
export const sourceOf = (node: Node): SourceCode => fileOf(node).sourceCode;
export const textOf = (node: Node): string => sourceOf(node).getText(node);
export const spanOf = (node: Node): Span => ({ path: fileOf(node).path, range: node.range });

/** A text without a file name, as under `RuleTester`, is TypeScript if it has a type annotation. */
export function isTypeScript(node: Node): boolean {
  const { path, sourceCode } = fileOf(node);
  return /\.\w+$/.test(path) ? /\.[cm]?tsx?$/.test(path) : hasNodeOfType(sourceCode.ast, 'TSTypeAnnotation');
}

/** The imports of a node's file, unless its settings turn them off. */
export const importsReach = (node: Node): Reach => (fileOf(node).settings.imports ? IMPORTS : FILE);

/** The node and everything below it, in source order. The caller depends on every function in it; a scan such as `nodesOfType` is cheaper. */
export const nodesIn: (root: Node) => readonly Node[] = tracked((root: Node): readonly Node[] => {
  const nodes: Node[] = [];
  walk(root, sourceOf(root).visitorKeys, (node) => void nodes.push(node));
  return nodes;
});

/** The Redis commands within a node. */
export const commandsIn = (root: Node): RedisCommand[] =>
  fileOf(root)
    .facts()
    .commands.filter(({ call }) => contains(root, call));

const scanTypes = defineScan('nodes of type', (root: Node, types) => {
  const wanted = types.split(' ');
  return nodesIn(root).filter(({ type }) => wanted.includes(type));
});

/** In source order. On a program or a class, the caller depends only on the functions that have such a node. */
export const nodesOfType = <Type extends `${Node['type']}`>(
  root: Node,
  ...types: Type[]
): readonly Extract<Node, { type: Type }>[] =>
  scanTypes(root, types.join(' ')) as Extract<Node, { type: Type }>[];

/** The identifiers, literals, members and properties of a program or a class, by their `propertyName`, in source order. */
export const nodesByName: (root: Node) => ReadonlyMap<string | null, readonly Node[]> = defineScan(
  'nodes by name',
  (root: Node) => Map.groupBy(nodesIn(root), propertyName),
);

/** Null for a file in another language than that of `from`, or one that does not parse. */
export function openProgram(from: Node, path: string): Program | null {
  const home = fileOf(from);
  if (path === home.path) return home.sourceCode.ast;
  return isScript(path) === isScript(home.path) ? (home.project.parse(path)?.sourceCode.ast ?? null) : null;
}

/** The file itself, and every other file in reach with this text. */
export function searchFiles(
  { path: home, project }: Pick<SourceFile, 'path' | 'project'>,
  text: string,
  filter?: TextFilter,
  reach: Pick<Reach, 'searches' | 'tests'> = PROJECT,
): string[] {
  const search = reach.tests ? project.filesContaining : project.codeContaining;
  const found = reach.searches ? search(text, filter) : [];
  return [...new Set([home, ...found.filter((path) => reach.tests || !project.isTest(path))])];
}

const containing = defineFacts('contains', (part: string) => (text: string) => text.includes(part));

/** The syntax trees of the files with this text, without the ones that cannot be parsed. */
export const searchPrograms = (from: Node, text: string, filter?: TextFilter): Node[] =>
  limitSearch(searchFiles(fileOf(from), text, filter))
    .filter((path) => path !== fileOf(from).path || projectOf(from).passes(path, containing(text)))
    .flatMap((path) => openProgram(from, path) ?? []);

/** Thrown instead of an incomplete answer. */
export class SearchTooLarge extends Error {
  readonly at: Span | null;

  constructor(at: Span | null = null) {
    super('The search is too large');
    this.at = at;
  }
}

/** Null if the search is too large. */
export const trySearch = <Result>(search: () => Result): Result | null =>
  recoverFrom(SearchTooLarge, null, search);

/** Runs a search on first use. One that is too large is not tried again, since it is the costliest of all. */
export function lazySearch<Result>(search: () => Result): () => Result {
  const outcome = tracked(() => {
    try {
      return search();
    } catch (error) {
      if (error instanceof SearchTooLarge) return error;
      throw error;
    }
  });
  return () => {
    const found = outcome();
    if (found instanceof SearchTooLarge) throw found;
    return found;
  };
}

const MAX_PARSED_FILES = 400;

/** Guards a list of files that are about to be parsed. @throws SearchTooLarge */
export function limitSearch(paths: readonly string[]): readonly string[] {
  if (paths.length > MAX_PARSED_FILES) throw new SearchTooLarge();
  return paths;
}

export const hasNodeOfType = (root: Node, ...types: `${Node['type']}`[]): boolean =>
  nodesIn(root).some(({ type }) => types.includes(type));

export const commandAt = (call: Node): RedisCommand | undefined => fileOf(call).facts().commandOf.get(call);
