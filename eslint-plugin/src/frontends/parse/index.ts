/** Turns the text of a file in any supported language into a linked tree. */
import { JAVASCRIPT, type Traits } from '../traits.ts';
import type { Calls, Program, SourceCode } from '../../support/types.ts';
import type { FileStore } from '../../workspace/store.ts';
import { extractScripts, isComponent } from './components.ts';
import { LineMap } from './lines.ts';
import { createSourceCode, linkTree } from './source-code.ts';

/** Returns ESTree with `range` and `comments`. A syntax error is thrown with its `lineNumber`. */
export type Parse = (text: string, path: string) => Program;

export interface Frontend {
  readonly parse: Parse;
  readonly traits: Traits;
}

/** ESLint's interface for parsers, which the Go, Java and Python frontends implement. */
export interface EslintParser {
  parse?: (text: string, options: object) => Program;
  parseForESLint?: (text: string, options: object) => { ast: Program; services?: { lockproof?: Traits } };
}

export interface ParsedFile {
  readonly path: string;
  readonly sourceCode: SourceCode;
  readonly lines: LineMap;
  readonly calls: Calls;
  readonly traits: Traits;
}

export const javascriptFrontend = (parse: Parse): Frontend => ({
  traits: JAVASCRIPT,
  parse: (text, path) => parse(isComponent(path) ? (extractScripts(text) ?? text) : text, path),
});

export const adaptParser =
  (parser: EslintParser, options: object): Parse =>
  (text, filePath) => {
    const all = { ...options, filePath };
    const program = parser.parse?.(text, all) ?? parser.parseForESLint?.(text, all).ast;
    if (!program) throw new Error('The linter provides no parser');
    return program;
  };

export const languageFrontend = (parser: EslintParser, files: FileStore): Frontend => ({
  traits: parser.parseForESLint?.('', {}).services?.lockproof ?? JAVASCRIPT,
  parse: adaptParser(parser, { files }),
});

export function parseFile({ parse, traits }: Frontend, path: string, text: string): ParsedFile {
  const program = parse(text, path);
  const lines = new LineMap(text);
  const calls = linkTree(program, lines);
  return { path, sourceCode: createSourceCode(text, program, lines), lines, calls, traits };
}
