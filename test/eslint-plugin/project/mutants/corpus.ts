/** The programs whose locks are mutated: the examples, and the golden cases as their fixes leave them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Files } from '../../../support/project.ts';
import { readCase } from '../../fixes/golden/case-file.ts';

const EXAMPLES = fileURLToPath(new URL('../../../../examples', import.meta.url));
const GOLDEN = fileURLToPath(new URL('../../fixtures/fixes', import.meta.url));

const listFiles = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === 'node_modules' || entry.name === 'dist') return [];
    const below = entry.isDirectory() ? listFiles(join(folder, entry.name)) : [''];
    return below.map((name) => join(entry.name, name));
  });

export const listExamples = (): [string, Files][] =>
  readdirSync(EXAMPLES, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => [
      `examples/${name}`,
      Object.fromEntries(
        listFiles(join(EXAMPLES, name))
          .filter((file) => /\.ts$|^package\.json$/.test(file))
          .map((file) => [file, readFileSync(join(EXAMPLES, name, file), 'utf8')]),
      ),
    ]);

export const listGoldenResults = (): [string, Files][] =>
  listFiles(GOLDEN)
    .filter((name) => name.endsWith('.txtar'))
    .flatMap((name) => {
      const text = readFileSync(join(GOLDEN, name), 'utf8');
      const { files, outcome } = readCase(text);
      const isScript = Object.keys(files).some((file) => /\.[cm]?[jt]s$/.test(file));
      return outcome === 'fixed' && isScript && !text.includes('␍') ? [[name, applyDiff(files, text)]] : [];
    });

/** Applies the `== diff ==` section of a golden case, from its last hunk to its first. */
function applyDiff(files: Files, text: string): Files {
  const diff = /^== diff ==\n(.*?)(?=^== \w+ ==$|$(?!\n))/ms.exec(text)?.[1] ?? '';
  const result = { ...files };
  for (const hunk of diff.split(/^@@ /m).slice(1).reverse()) {
    const [head = '', ...lines] = hunk.replace(/\n$/, '').split('\n');
    const [, name = '', start = ''] = /^(.*):(\d+)$/.exec(head) ?? [];
    const without = (sign: string): string[] =>
      lines.filter((line) => !line.startsWith(sign) && !line.startsWith('\\')).map((line) => line.slice(1));
    const old = (result[name] ?? '').split('\n');
    result[name] = old.toSpliced(Number(start) - 1, without('+').length, ...without('-')).join('\n');
  }
  return result;
}
