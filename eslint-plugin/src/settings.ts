/** `settings.lockproof`: what all rules need to know of a project. */
import type { CrossFileFacts } from 'lockproof-engine';
import type { Text } from './text.js';
import { readWrappers, type Wrapper } from './wrappers.js';

export interface LockproofSettings {
  /** Further names to treat as Redis clients. */
  clients: readonly string[];
  /** Parts of keys that are not looked at. */
  ignoreKeys: readonly string[];
  /** `suggest-only` turns every automatic fix into a suggestion; `none` is for editors, which ask for repairs when they want them. */
  fixes: 'safe' | 'suggest-only' | 'none';
  /** Does whoever applies the fixes add the runtime to `package.json`? Then they may call it where it is not installed. */
  addsRuntime: boolean;
  /** Of the reports. */
  language: keyof Text;
  /** The functions of a house's own lock helper. */
  wrappers: readonly Wrapper[];
  /** Read the files that a file imports from, to see what they do to its locks. */
  imports: boolean;
  /** Look at test files, too. */
  tests: boolean;
  /** By file, what others do with its locks: from an editor, or from `lockproof check`, which see the whole project. */
  elsewhere: Readonly<Record<string, Record<keyof CrossFileFacts, Readonly<Record<string, string>>>>>;
}

const strings = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string') : [];

const DEFAULTS = readOwn({});

export const readSettings = (settings: Readonly<Record<string, unknown>>): LockproofSettings =>
  settings.lockproof ? readOwn(settings.lockproof as Record<string, unknown>) : DEFAULTS;

function readOwn(given: Readonly<Record<string, unknown>>): LockproofSettings {
  return {
    clients: strings(given.clients),
    ignoreKeys: strings(given.ignoreKeys),
    fixes: given.fixes === 'suggest-only' || given.fixes === 'none' ? given.fixes : 'safe',
    addsRuntime: given.addsRuntime === true,
    language: given.language === 'zh-CN' ? 'zh' : 'en',
    wrappers: readWrappers(given.wrappers),
    imports: given.imports !== false,
    tests: given.tests === true,
    elsewhere: (given.elsewhere ?? {}) as LockproofSettings['elsewhere'],
  };
}

export const elsewhereFor = (filename: string, { elsewhere }: LockproofSettings): CrossFileFacts => {
  const { taken, released } = elsewhere[filename] ?? { taken: {}, released: {} };
  return { taken: new Map(Object.entries(taken)), released: new Map(Object.entries(released)) };
};

const TEST_FILE =
  /(?:^|[\\/])(?:__tests__|__mocks__|tests?|spec|e2e)[\\/]|(?:^|[\\/._-])(?:test|tests|spec|e2e|mock)\.(?:[cm]?[jt]sx?|go)$|(?:^|[\\/])(?:test_\w+|\w+_test|tests|conftest)\.py$|(?:^|[\\/])scripts[\\/]test-/i;

/** Is the file a test, told by its path below the working directory? */
export function isTestFile(filename: string, cwd: string): boolean {
  const path = filename.startsWith(cwd) ? filename.slice(cwd.length) : filename;
  return TEST_FILE.test(path);
}
