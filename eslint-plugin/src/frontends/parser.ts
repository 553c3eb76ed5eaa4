/** Builds an ESLint parser from a tree-sitter grammar and a frontend that lowers its tree to ESTree. */
import type { Linter } from 'eslint';
import type { Finding } from 'lockproof-engine';
import { Language as Grammar, Parser, type Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../types.js';
import { mayContainLock } from '../prefilter.js';
import { readOwn } from '../project/files.js';
import { isTestFile } from '../settings.js';
import { DISK, type Files, type SourceLocation } from './files.js';
import { assertParsed } from './syntax-errors.js';
import type { Repair } from '../fixes/repair.js';
import type { Reason } from '../fixes/by-hand.js';
import { field } from './syntax.js';
import type { Traits, FixContext } from './traits.js';
import { createTree, type Tree } from './tree.js';

interface Options {
  readonly filePath?: string;
  readonly files?: Files;
}

let started: Promise<void> | undefined;

export interface SourceContext extends SourceLocation {
  /** True for a test function in a file that is not a test file. */
  readonly isTest: (fn: Syntax) => boolean;
}

export interface Frontend {
  /** As in `tree-sitter-go.wasm`. */
  readonly name: string;
  readonly comment: '//' | '#';
  /** True if a failed call throws instead of returning an error. */
  readonly throws: boolean;
  readonly lower: (root: Syntax, tree: Tree, context: SourceContext) => Node[];
  /** The language's spelling of JavaScript reply values, for messages. */
  readonly replies?: Readonly<Record<string, string>>;
  /** For a language in which bytes can be compared with a string and never equal it. */
  readonly comparesBytes?: (root: Syntax, finding: Finding) => boolean;
  /** The best repair first. */
  readonly repair: (root: Syntax, wrong: FixContext, around: SourceContext) => readonly (Repair | Reason)[];
}

/** @param folder with the grammar, and with tree-sitter itself */
export async function loadParser(
  { name, comment, throws, lower, repair, replies = {}, comparesBytes }: Frontend,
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
  const around = (path: string, files = DISK): SourceContext => ({
    path,
    files,
    isTest: (fn) => !isTestFile(path, '') && tests(fn),
  });
  const parse = (text: string, { filePath = '', files = DISK }: Options = {}): object =>
    withRoot(text, (all) => programOf(all, text, (root, tree) => lower(root, tree, around(filePath, files))));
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
  if (root) assertParsed(root);
  const tree = createTree(text);
  // Comments matter only as disable directives and lock annotations.
  const notes = /eslint|lockproof/.test(text) ? root?.descendantsOfType(COMMENTS) : [];
  const comments = (notes ?? []).map((comment) => {
    const [begin] = /^(?:\/[/*]|#)/.exec(comment.text) ?? [''];
    const value = comment.text.slice(begin.length, begin === '/*' ? -2 : undefined);
    // ESLint reads `eslint-disable` for a whole file in blocks alone, which Python has not.
    return tree.make(comment, begin === '//' ? 'Line' : 'Block', { value });
  });
  const whole = { startIndex: 0, endIndex: text.length };
  return tree.make(whole, 'Program', { sourceType: 'module', body: read(root, tree), comments, tokens: [] });
}
