/** Builds an ESLint parser from a tree-sitter grammar and a frontend that lowers its tree to ESTree. */
import { readFileSync } from 'node:fs';
import type { Linter } from 'eslint';
import type { Finding } from 'lockproof-engine';
import { Language as Grammar, Parser, type Node as Syntax, type Tree as SyntaxTree } from 'web-tree-sitter';
import { locateWasm } from '../install-folder.ts';
import type { Node } from '../support/types.ts';
import { mayContainLock } from '../workspace/prefilter.ts';
import { isTestFile } from '../workspace/settings.ts';
import { DISK, type Files, type SourceContext } from '../frontends/files.ts';
import type { Respelling } from '../frontends/respell.ts';
import { assertParsed } from '../frontends/syntax-errors.ts';
import type { Dialect, Source } from '../fixes/tree-sitter/dialect.ts';
import { listCandidates } from '../fixes/tree-sitter/emitter.ts';
import { COMMENTS, field } from '../frontends/syntax.ts';
import type { Traits } from '../frontends/traits.ts';
import { createTree, type Tree } from '../frontends/tree.ts';
import type { FixingLanguage } from '../fixes/request.ts';

interface Options {
  readonly filePath?: string;
  readonly files?: Files;
}

let started: Promise<void> | undefined;

const readWasm = (name: string): Uint8Array<ArrayBuffer> => new Uint8Array(readFileSync(locateWasm(name)));

export interface Frontend {
  /** As in `tree-sitter-go.wasm`. */
  readonly name: string;
  readonly comment: '//' | '#';
  /** True if a failed call throws instead of returning an error. */
  readonly throws: boolean;
  readonly respellings: readonly Respelling[];
  readonly lower: (root: Syntax, tree: Tree, context: SourceContext) => Node[];
  /** The language's spelling of JavaScript reply values, for messages. */
  readonly replies?: Readonly<Record<string, string>>;
  /** For a language in which bytes can be compared with a string and never equal it. */
  readonly comparesBytes?: (root: Syntax, finding: Finding) => boolean;
  readonly createDialect: (source: Source) => Dialect;
}

/** Runs `use` with a parse function, and then frees the trees, which live in WebAssembly memory. */
type WithParser = <Result>(use: (parse: (text: string) => Syntax) => Result) => Result;

export async function loadParser(frontend: Frontend): Promise<Linter.Parser> {
  const withParser = await loadGrammar(frontend);
  const parse = (text: string, options: Options = {}): Node =>
    withParser((read) => lowerProgram(read(text), createTree(text), frontend, options));
  const traits: Traits = { throws: frontend.throws, language: describeLanguage(frontend, withParser) };
  return {
    meta: { name: `lockproof/${frontend.name}`, version: '1' },
    // Imported files are read through `parse`, without the prefilter.
    parse,
    parseForESLint: (text: string, options?: Options) => ({
      ast: mayContainLock(text) ? parse(text, options) : createProgram(createTree(text), [], []),
      services: { lockproof: traits },
    }),
  };
}

async function loadGrammar({ name, comment, respellings }: Frontend): Promise<WithParser> {
  started ??= Parser.init({ wasmBinary: readWasm('web-tree-sitter') });
  await started;
  const parser = new Parser();
  parser.setLanguage(await Grammar.load(readWasm(`tree-sitter-${name}`)));
  const parseAs = (spelling: string, text: string): SyntaxTree => {
    let input = spelling;
    const tree = parser.parse((index) => input.slice(index));
    if (!tree) throw new Error(`The ${name} parser returned no tree`);
    // Nodes read their text through the same callback.
    input = text;
    return tree;
  };
  const parse = (text: string): SyntaxTree => {
    const tree = parseAs(text, text);
    if (!tree.rootNode.hasError) return tree;
    tree.delete();
    return parseAs(
      respellings.reduce((spelling, rewrite) => rewrite(spelling), text),
      text,
    );
  };
  return (use) => {
    const trees = new Map<string, SyntaxTree>();
    try {
      return use((text) => {
        // ESLint replaces the `#!` of a first line by `//`.
        const tree = trees.get(text) ?? parse(text.replace(/^\/\//, comment.padEnd(2)));
        trees.set(text, tree);
        return tree.rootNode;
      });
    } finally {
      for (const tree of trees.values()) tree.delete();
    }
  };
}

function describeLanguage(
  { replies = {}, comparesBytes, createDialect }: Frontend,
  withParser: WithParser,
): FixingLanguage {
  return {
    replies,
    comparesBytes: (text, finding) =>
      !!comparesBytes && withParser((parse) => comparesBytes(parse(text), finding)),
    fix(context) {
      const { path, project, facts } = context.file;
      const { text } = facts().sourceCode;
      return withParser((parse) =>
        listCandidates(
          createDialect({ ...context, path, text, files: project.files, root: parse(text), parse }),
        ),
      );
    },
  };
}

function lowerProgram(
  root: Syntax,
  tree: Tree,
  { lower, comment }: Frontend,
  { filePath: path = '', files = DISK }: Options,
): Node {
  assertParsed(root, tree.text, comment);
  const isTest = (fn: Syntax): boolean => !isTestFile(path, '') && isTestFunction(fn);
  return createProgram(tree, lower(root, tree, { path, files, isTest }), lowerComments(root, tree));
}

const createProgram = (tree: Tree, body: readonly Node[], comments: readonly Node[]): Node =>
  tree.make({ startIndex: 0, endIndex: tree.text.length }, 'Program', {
    sourceType: 'module',
    body,
    comments,
    tokens: [],
  });

/** `void testLock(Jedis jedis) { assert lock(jedis); }` */
const isTestFunction = (fn: Syntax): boolean =>
  /^test(?:_|[A-Z])/.test(field(fn, 'name')?.text ?? '') && /\bassert/.test(fn.text);

/** Comments matter only as disable directives and lock annotations. */
function lowerComments(root: Syntax, tree: Tree): Node[] {
  if (!/eslint|lockproof/.test(tree.text)) return [];
  return root.descendantsOfType(COMMENTS).map((comment) => {
    const [opener] = /^(?:\/[/*]|#)/.exec(comment.text) ?? [''];
    const value = comment.text.slice(opener.length, opener === '/*' ? -2 : undefined);
    // ESLint accepts a file-wide `eslint-disable` only in a block comment, which Python lacks.
    return tree.make(comment, opener === '//' ? 'Line' : 'Block', { value });
  });
}
