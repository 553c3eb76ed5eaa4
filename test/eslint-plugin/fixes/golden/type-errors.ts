/** Compiles the TypeScript files of golden cases before and after their fixes, against the installed clients. */
import { spawnSync } from 'node:child_process';
import { join, posix } from 'node:path';
import { buildProject, type Files } from '../../../support/project.ts';

export type Versions = Readonly<Record<'before' | 'after', Files>>;

interface CompilerError {
  readonly path: string;
  readonly code: number;
  readonly message: string;
  /** The first word that it marks. */
  readonly word: string;
}

const ROOT = join(import.meta.dirname, '../../../..');
const TSC = join(ROOT, 'node_modules/typescript-7/bin/tsc');

const OPTIONS = {
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  types: ['node'],
  lib: ['esnext'],
  target: 'es2023',
  module: 'preserve',
  moduleDetection: 'force',
  // The runtime's types come from its source.
  customConditions: ['lockproof-source'],
  allowImportingTsExtensions: true,
};

/** After a syntax error in any file, the compiler checks no types. The error in this file shows that it has. */
const CANARY = 'canary.ts';

/** The same mistake has either code, depending on whether the callee is overloaded. */
const [WRONG_ARGUMENT, NO_OVERLOAD] = [2345, 2769];

const isTypeScript = (name: string): boolean => /\.[cm]?tsx?$/.test(name);

/** A message may print a type that the fix has changed, so it is no part of an error's identity. */
const identify = ({ path, code, word }: CompilerError): string =>
  `${path.slice(path.indexOf('/'))} ${code === NO_OVERLOAD ? WRONG_ARGUMENT : code} ${word}`;

/** A case may call functions that it does not declare, so only the errors that a fix adds count. */
export function listNewTypeErrors(cases: ReadonlyMap<string, Versions>): string[] {
  const texts = new Map<string, string>();
  for (const [name, versions] of cases)
    for (const [version, files] of Object.entries(versions))
      for (const [file, text] of Object.entries(files))
        if (isTypeScript(file)) texts.set(posix.join(version, name.replaceAll('\\', '/'), file), text);
  if (texts.size === 0) return [];

  const errors = compile(texts.set(CANARY, "export const count: number = '';"));
  const known = new Set(errors.filter(({ path }) => path.startsWith('before/')).map(identify));
  return errors
    .filter((error) => error.path.startsWith('after/') && !known.has(identify(error)))
    .map(({ path, code, message }) => `${path.slice('after/'.length)}: TS${code} ${message}`);
}

function compile(texts: ReadonlyMap<string, string>): CompilerError[] {
  const output = runCompiler(texts);
  if (!output.includes(`${CANARY}(`)) throw new Error(`The compiler checked no types:\n${output}`);
  const matches = output.matchAll(/^(\S.*?)\((\d+),(\d+)\): error TS(\d+): (.*(?:\r?\n .*)*)/gm);
  return Array.from(matches, ([, path = '', line, column, code, message = '']) => {
    const lines = (texts.get(path) ?? '').split('\n').slice(Number(line) - 1);
    const word = /\w+/.exec(lines.join('\n').slice(Number(column) - 1))?.[0] ?? '';
    return { path, code: Number(code), message, word };
  });
}

function runCompiler(texts: ReadonlyMap<string, string>): string {
  const config = JSON.stringify({ compilerOptions: OPTIONS, files: [...texts.keys()] });
  using project = buildProject(
    { ...Object.fromEntries(texts), 'tsconfig.json': config },
    { inRepository: true },
  );
  const args = [TSC, '--pretty', 'false', '--singleThreaded'];
  const options = { cwd: project.folder, encoding: 'utf8', maxBuffer: Infinity } as const;
  const { stdout, stderr } = spawnSync(process.execPath, args, options);
  return stdout + stderr;
}
