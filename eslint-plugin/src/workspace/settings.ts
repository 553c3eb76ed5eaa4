/** The settings that all rules share, from `settings.lockproof` and `lockproof.config.json`. */
import type { Wrapper } from 'lockproof-engine';
import type { Text } from '../support/text.ts';
import { readWrappers } from './wrappers.ts';

/** Each preset includes the rules of those before it. */
export const PRESETS = ['recommended', 'strict', 'all'] as const;

export type Preset = (typeof PRESETS)[number];

/** `rules/config-schema.ts` describes the settings that users write. */
export interface LockproofSettings {
  clients: readonly string[];
  ignoreKeys: readonly string[];
  lockKeys: readonly string[];
  minConfidence: 'confirmed' | 'likely';
  fixes: 'safe' | 'suggest-only' | 'none';
  language: keyof Text;
  wrappers: readonly Wrapper[];
  imports: boolean;
  tests: boolean;
  cache: boolean;
  /** Set by a host that adds the runtime to `package.json` when a fix imports it. */
  addsRuntime: boolean;
}

const strings = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string' && item !== '') : [];

/** `check` prints a key as `order:lock:*`, which users copy into their settings. */
const keyParts = (value: unknown): string[] =>
  strings(value).map((part) => part.replace(/^\*?([^*]+)\*?$/, '$1'));

export const readSettings = (given: Readonly<Record<string, unknown>>): LockproofSettings => ({
  clients: strings(given.clients),
  ignoreKeys: keyParts(given.ignoreKeys),
  lockKeys: keyParts(given.lockKeys),
  minConfidence: given.minConfidence === 'likely' ? 'likely' : 'confirmed',
  fixes: given.fixes === 'suggest-only' || given.fixes === 'none' ? given.fixes : 'safe',
  language: given.language === 'zh-CN' ? 'zh' : 'en',
  wrappers: readWrappers(given.wrappers),
  imports: given.imports !== false,
  tests: given.tests === true,
  cache: given.cache !== false,
  addsRuntime: given.addsRuntime === true,
});

const TEST_FILE =
  /(?:^|[\\/])(?:__tests__|__mocks__|tests?|spec|e2e)[\\/]|(?:^|[\\/._-])(?:test|tests|spec|e2e|mock)\.(?:[cm]?[jt]sx?|go)$|(?:^|[\\/])(?:test_\w+|\w+_test|tests|conftest)\.py$|(?:^|[\\/])scripts[\\/]test-/i;

/** Heuristic on the part of the path below `cwd`. */
export function isTestFile(filename: string, cwd: string): boolean {
  const path = filename.startsWith(cwd) ? filename.slice(cwd.length) : filename;
  return TEST_FILE.test(path);
}
