/** The project's own ESLint and its configuration files. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as EslintModule from 'eslint';
import { messageOf } from './shared/errors.ts';
import { readOrEmpty } from './shared/paths.ts';
import { findPackage } from './shared/project.ts';

/** In ESLint's order of precedence. */
const FLAT = ['js', 'mjs', 'cjs', 'ts', 'mts', 'cts'].map((extension) => `eslint.config.${extension}`);
const ESLINTRC = ['.js', '.cjs', '.yaml', '.yml', '.json', ''].map((extension) => `.eslintrc${extension}`);

export type ConfigKind = 'flat' | 'eslintrc';

/** The configuration file of one kind that stands directly in a folder. */
export function findEslintConfig(folder: string, kind: ConfigKind): string | undefined {
  const file = (kind === 'flat' ? FLAT : ESLINTRC).find((name) => existsSync(`${folder}/${name}`));
  if (file !== undefined || kind === 'flat') return file && join(folder, file);
  const manifest = join(folder, 'package.json');
  return readOrEmpty(manifest).includes('"eslintConfig"') ? manifest : undefined;
}

/** Null if ESLint is not installed. */
export function readEslintVersion(folder: string): string | null {
  const manifest = findPackage('eslint/package.json', folder);
  return manifest && (JSON.parse(readFileSync(new URL(manifest), 'utf8')) as { version: string }).version;
}

/** ESLint 10 no longer reads `.eslintrc` files. */
export const readsEslintrc = (folder: string): boolean =>
  Number.parseInt(readEslintVersion(folder) ?? '0') < 10;

/** @returns null unless ESLint 8.57 or later is installed */
export async function createEslint(
  cwd: string,
  kind: ConfigKind,
  options: EslintModule.ESLint.Options = {},
): Promise<EslintModule.ESLint | null> {
  const url = findPackage('eslint', cwd);
  if (url === null) return null;
  const { loadESLint } = createRequire(url)(fileURLToPath(url)) as Partial<typeof EslintModule>;
  const load: ((options: object) => Promise<typeof EslintModule.ESLint>) | undefined = loadESLint;
  const ESLint = await load?.({ useFlatConfig: kind === 'flat' });
  return ESLint ? new ESLint({ ...options, cwd }) : null;
}

/** The cause of a configuration error, without ESLint's advice on the following lines. */
export const describeConfigError = (error: unknown): string => messageOf(error).split('\n', 1)[0] ?? '';
