/** Analyses a project that exists only in memory. */
import { parseForESLint } from '@typescript-eslint/parser';
import { analyze, type AnalysisResult, type Host } from '../../eslint-plugin/engine/dist/index.js';
import { NO_NAMES } from '../../eslint-plugin/engine/dist/models/index.js';
import type { Node, Program } from '../../eslint-plugin/engine/dist/syntax.js';
import { linkParents } from './parents.js';

const parse = (text: string): Program =>
  linkParents(parseForESLint(text, { range: true, loc: true, sourceType: 'module' }).ast as Program);

/** Analyses `main`, which imports the other files as `./name`. */
export function analyzeFiles(
  { main, ...others }: { main: string } & Record<string, string>,
  host: Partial<Host> = {},
): AnalysisResult {
  const files = new Map(
    Object.entries(others).map(([path, text]) => [`./${path}`, { path, program: parse(text) }]),
  );
  return analyze(parse(main), {
    path: 'main',
    names: NO_NAMES,
    resolve: (_, source) => files.get(source) ?? null,
    mayProvideLock: () => true,
    ...host,
  });
}

export const textOf = (text: string, node: Node | null): string => (node ? text.slice(...node.range) : '-');
