/** Analyses a project that exists only in memory. */
import { parseForESLint } from '@typescript-eslint/parser';
import {
  analyze,
  listExportedHelpers,
  type AnalysisResult,
  type Helper,
  type Host,
} from '../../eslint-plugin/engine/index.ts';
import { NO_NAMES } from '../../eslint-plugin/engine/models/index.ts';
import type { Node, Program } from '../../eslint-plugin/engine/syntax.ts';
import { linkParents } from './parents.ts';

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
  const summaries = new Map<string, Helper[]>();
  const helpersOf = (_: string, source: string): Helper[] => {
    const file = files.get(source);
    // The empty entry ends a cycle of imports.
    if (file && !summaries.has(source))
      summaries.set(source, []).set(source, listExportedHelpers(file, { names: NO_NAMES, helpersOf }));
    return summaries.get(source) ?? [];
  };
  return analyze(parse(main), {
    path: 'main',
    names: NO_NAMES,
    resolve: (_, source) => files.get(source) ?? null,
    helpersOf,
    ...host,
  });
}

export const textOf = (text: string, node: Node | null): string => (node ? text.slice(...node.range) : '-');
