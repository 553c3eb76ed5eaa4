/** The JavaScript and TypeScript fixtures of the other tests, each as a project. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readTxtar } from '../../../../scripts/quality/txtar.ts';
import type { Files } from '../../../support/project.ts';
import { isScript } from '../../fixes/fix-project.ts';
import { readCase } from '../../fixes/golden/case-file.ts';

export interface Program {
  readonly name: string;
  readonly files: Files;
  /** Local names that the result rightly depends on. */
  readonly keepNames: readonly string[];
}

const FIXTURES = join(import.meta.dirname, '../../fixtures');

function readPrograms(name: string): Program[] {
  const text = readFileSync(join(FIXTURES, name), 'utf8');
  if (name.startsWith('verdicts'))
    return Object.entries(readTxtar(text).files).map(([title, code]) => ({
      name: `${name}: ${title}`,
      files: { 'main.ts': code },
      // Only these names tell that a lone release is a lock's, and that a callback is a logger.
      keepNames: ['lockKey', 'log'],
    }));
  if (name.endsWith('.txtar')) return [{ name, ...readCase(text) }];
  return [{ name, files: { [name.endsWith('.ts') ? 'main.ts' : 'main.js']: text }, keepNames: [] }];
}

export const listPrograms = (): Program[] =>
  readdirSync(FIXTURES, { recursive: true, encoding: 'utf8' })
    .filter((name) => isScript(name) || name.endsWith('.txtar'))
    .sort()
    .flatMap(readPrograms);
