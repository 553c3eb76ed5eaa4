/** Plans the edits that make `lockproof.config.json` name a baseline, so that `check`, ESLint and the editor all read it. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseTree } from 'jsonc-parser';
import { CONFIG_FILE, type TextChange } from '../../api/index.ts';
import type { Run } from '../check/run.ts';
import { ancestorsOf, relativePath } from '../shared/paths.ts';
import { findSchema } from './plan.ts';

export const BASELINE_FILE = 'lockproof-baseline.json';

/** A file whose configuration already names a baseline is left out: its findings are new ones, which `init` must not accept. */
export function planBaselineKeys({ result, analyzer }: Run): TextChange[] {
  const findConfig = (path: string): string =>
    ancestorsOf(dirname(path))
      .map((folder) => join(folder, CONFIG_FILE))
      .find(existsSync) ?? resolve(CONFIG_FILE);
  const unrecorded = result.findings.filter(({ path }) => !analyzer.project.baselineOf(path));
  return [...new Set(unrecorded.map(({ path }) => findConfig(path)))].map((path) => {
    const baseline = relativePath(resolve(BASELINE_FILE), dirname(path));
    const before = existsSync(path) ? readFileSync(path, 'utf8') : null;
    const after =
      before === null
        ? `${JSON.stringify({ $schema: findSchema(), baseline }, null, 2)}\n`
        : addKey(before, `"baseline": ${JSON.stringify(baseline)}`);
    return { path, before, after };
  });
}

/** The key comes first, where it needs no comma after a comment. */
function addKey(text: string, member: string): string {
  const root = parseTree(text);
  const start = (root?.offset ?? 0) + 1;
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const indent = /^[\t ]+(?=")/m.exec(text)?.[0] ?? '  ';
  const separator = root?.children?.length ? ',' : newline;
  return `${text.slice(0, start)}${newline}${indent}${member}${separator}${text.slice(start)}`;
}
