/** Parsers for ESLint that read other languages than JavaScript, with the grammars of tree-sitter. */
import type { Linter } from 'eslint';
import type { Finding } from 'lockproof-engine';
import { Language as Grammar, Parser, type Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../types.js';
import { mayContainLock } from '../prefilter.js';
import { readOwn } from '../project/files.js';
import { isTestFile } from '../settings.js';
import { neighboursOf, type Neighbours } from './neighbours.js';
import type { Repair } from '../fixes/repair.js';
import type { Reason } from '../fixes/by-hand.js';
import { field } from './syntax.js';
import type { Traits, FixContext } from './traits.js';
import { createTree, type Tree } from './tree.js';

interface Options {
  readonly filePath?: string;
}

let started: Promise<void> | undefined;

/** What a file may want to know of the others of its project. */
export interface Around {
  /** Of the file; empty for a text without one. */
  readonly path: string;
  /** @param ending of their names */
  readonly neighbours: (ending: string) => Neighbours;
  /** Does a function only test others, beside which it stands? */
  readonly isTest: (fn: Syntax) => boolean;
}

export interface Language {
  /** As its grammar and its guide are called: `tree-sitter-go.wasm`, `docs/go.md`. */
  readonly name: string;
  /** How a line begins that says nothing. */
  readonly comment: '//' | '#';
  /** Does a call that fails end the function around it? */
  readonly throws: boolean;
  /** Turns what the grammar saw into the statements of a program. */
  readonly read: (root: Syntax, tree: Tree, around: Around) => Node[];
  /** How its clients spell the replies of those of JavaScript, where they differ. */
  readonly replies?: Readonly<Record<string, string>>;
  /** For a language in which bytes can be compared with a text, and never equal it. */
  readonly comparesBytes?: (root: Syntax, finding: Finding) => boolean;
  /** The best repair first. */
  readonly repair: (root: Syntax, wrong: FixContext, around: Around) => readonly (Repair | Reason)[];
}

/** @param folder with the grammar, and with tree-sitter itself */
export async function loadParser(
  { name, comment, throws, read, repair, replies = {}, comparesBytes }: Language,
  folder: URL,
): Promise<Linter.Parser> {
  started ??= Parser.init({ wasmBinary: readOwn(new URL('web-tree-sitter.wasm', folder)) });
  await started;
  const grammar = await Grammar.load(readOwn(new URL(`tree-sitter-${name}.wasm`, folder)));
  const parser = new Parser();
  parser.setLanguage(grammar);
  const withRoot = <T>(text: string, use: (root: Syntax) => T): T => {
    // ESLint writes `//` over the `#!` of a first line.
    const parsed = parser.parse(text.replace(/^\/\//, comment.padEnd(2)));
    if (!parsed) throw new Error(`${name} could not be read`);
    try {
      return use(parsed.rootNode);
    } finally {
      parsed.delete();
    }
  };
  const around = (path: string): Around => ({
    path,
    neighbours: (ending) => neighboursOf(path, ending),
    isTest: (fn) => !isTestFile(path, '') && tests(fn),
  });
  const parse = (text: string, { filePath = '' }: Options = {}): object =>
    withRoot(text, (all) => programOf(all, text, (root, tree) => read(root, tree, around(filePath))));
  const traits: Traits = {
    throws,
    language: {
      guide: name,
      replies,
      comparesBytes: (text, finding) =>
        !!comparesBytes && withRoot(text, (root) => comparesBytes(root, finding)),
      repair: (wrong) => withRoot(wrong.text, (root) => repair(root, wrong, around(wrong.path))),
    },
  };
  return {
    meta: { name: `lockproof/${name}`, version: '1' },
    // With this one the rules read the other files of a package, where there may be no lock.
    parse,
    parseForESLint: (text: string, options?: Options) => ({
      ast: mayContainLock(text) ? parse(text, options) : programOf(null, text, () => []),
      services: { lockproof: traits },
    }),
  };
}

/** `void testLock(Jedis jedis) { assert lock(jedis); }` */
const tests = (fn: Syntax): boolean =>
  /^test(?:_|[A-Z])/.test(field(fn, 'name')?.text ?? '') && /\bassert/.test(fn.text);

const COMMENTS = ['comment', 'line_comment', 'block_comment'];

function programOf<Root extends Syntax | null>(
  root: Root,
  text: string,
  read: (root: Root, tree: Tree) => Node[],
): object {
  const tree = createTree(text);
  // ESLint reads in them what it shall leave out.
  const notes = text.includes('eslint') ? root?.descendantsOfType(COMMENTS) : [];
  const comments = (notes ?? []).map((comment) => {
    const [begin] = /^(?:\/[/*]|#)/.exec(comment.text) ?? [''];
    const value = comment.text.slice(begin.length, begin === '/*' ? -2 : undefined);
    // ESLint reads `eslint-disable` for a whole file in blocks alone, which Python has not.
    return tree.make(comment, begin === '//' ? 'Line' : 'Block', { value });
  });
  const whole = { startIndex: 0, endIndex: text.length };
  return tree.make(whole, 'Program', { sourceType: 'module', body: read(root, tree), comments, tokens: [] });
}
