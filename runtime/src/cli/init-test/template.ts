/** The text of the test. */
import type { Texts } from '../texts.ts';
import type { Project } from './runner.ts';

export interface TestOptions extends Pick<Project, 'runner' | 'esm'> {
  /** The module of the lock functions, from the test's folder. */
  readonly module: string;
  /** Values for parameters of the lock functions, by name. */
  readonly args: Readonly<Record<string, unknown>>;
}

/** How to run one file of tests. */
export const COMMANDS = { vitest: 'npx vitest run', jest: 'npx jest', 'node:test': 'node --test' } as const;

/** Longer than the pauses of all timelines together. */
const TIMEOUT = '60_000';

const quote = (text: string): string => (/['\\\p{Cc}]/u.test(text) ? JSON.stringify(text) : `'${text}'`);

/** Escapes only what a URL would misread, so that other file names stay legible. */
const escapeUrlPath = (path: string): string => path.replace(/[%#?\\\p{Cc}]/gu, encodeURIComponent);

export function renderTest({ runner, esm, module, args }: TestOptions, texts: Texts): string {
  const { title, comment } = texts['init-test'];
  // Vitest reads ES modules in every project.
  const isEsm = esm || runner === 'vitest';
  const file = isEsm
    ? `new URL(${quote(escapeUrlPath(module))}, import.meta.url)`
    : `require.resolve(${quote(module)})`;
  const load = (name: string, from: string): string =>
    isEsm ? `import { ${name} } from '${from}';` : `const { ${name} } = require('${from}');`;
  const options = Object.keys(args).length > 0 ? `, { args: ${JSON.stringify(args)} }` : '';
  return [
    ...(runner === 'jest' ? [] : [load('test', runner)]),
    load('proveModule', 'lockproof/testing'),
    '',
    ...comment.map((line) => `// ${line}`),
    `test(${quote(title)}, async () => {`,
    `  await proveModule(${file}${options});`,
    runner === 'node:test' ? '});' : `}, ${TIMEOUT});`,
    '',
  ].join('\n');
}
