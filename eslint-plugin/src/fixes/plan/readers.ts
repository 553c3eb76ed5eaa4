/** Text searches for code that depends on a lock's value and that no analysis follows. They serve every language. */
import type { SourceFile } from '../../semantic/sources.js';
import { escapeRegExp, matchesGlob } from '../../support/regexp.js';
import type { Span } from '../../support/types.js';

/** False for a bare id or word, which a program may also use for other things than the key. */
export const isDistinctive = (text: string): boolean => /\w[:_./-]|[:_./-]\w|[a-z][A-Z]/.test(text);

const distinctivePartsOf = (pattern: string): string[] => pattern.split('*').filter(isDistinctive);

/** True if every key of the pattern `specific` is one of `general`. A hole stands for one segment, or for several holes. */
export function covers(general: string, specific: string): boolean {
  // A message such as `job:lock:* is busy` is no key.
  if (/\*\S*\s+\p{L}/u.test(specific) && !/\s/.test(general)) return false;
  if (!specific.startsWith(general.slice(0, Math.max(0, general.indexOf('*'))))) return false;
  if (!general.includes('*') || !/\p{L}/u.test(general)) return general === specific;
  const source = general.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', String.raw`[^:]+(?::\*)*`);
  return new RegExp(`^${source}$`).test(specific);
}

/** Empty for the -1 of a failed search. */
export const pointAt = (path: string, offset: number): Span[] =>
  offset < 0 ? [] : [{ path, range: [offset, offset + 1] }];

/** @param pattern the lock's key, such as `job:lock:*` */
export const findTextualReaders = (file: SourceFile, pattern: string): Span[] => [
  ...findWiderScans(file, pattern),
  ...findForeignReaders(file, pattern),
];

const GLOB = /['"`]([\w:{}$.-]*\*[\w:{}$.*-]*)['"`]/g;
const LISTS_KEYS = /\b(?:keys|scan\w*)\(/i;
const READS_VALUE = /\.(?:m|multi)?get\(/i;
export const MAY_SCAN = {
  id: 'scan',
  test: (text: string) => LISTS_KEYS.test(text) && /\*[\w:]*['"`]/.test(text),
};

const SENDS_SCAN = {
  id: 'lists keys',
  test: (text: string) =>
    /(?<!Object|Reflect)(?:\.|->)(?:keys\(\s*[^\s)]|scan\w*\(|dbsize\()|['"](?:KEYS|SCAN|DBSIZE)['"]|redis-cli.*(?:keys|scan|dbsize)/i.test(
      text,
    ),
};

/** True if any code lists or counts the keys in Redis, and so would see a new one. */
export function listsKeys({ project }: SourceFile): boolean {
  const words = 'keys Keys KEYS scan Scan SCAN scanStream scanIterator dbsize dbSize DBSIZE'.split(' ');
  return (
    words.some((word) => project.filesContaining(word, SENDS_SCAN).length > 0) ||
    project.listForeignSources().some((path) => SENDS_SCAN.test(project.textOf(path) ?? ''))
  );
}

/** Files that list keys by a wider glob than the key's own, such as `job:*` or `*:lock:*`, and then read values. */
function findWiderScans({ project }: SourceFile, pattern: string): Span[] {
  const words = new Set(pattern.match(/[a-z\d]+/gi));
  const paths = new Set([...words].flatMap((word) => project.filesContaining(word, MAY_SCAN)));
  return [...paths]
    .filter((path) => !project.isTest(path))
    .flatMap((path) => {
      const text = project.textOf(path) ?? '';
      const scan = [...text.matchAll(GLOB)].find(({ 1: written = '', index }) => {
        const glob = written.replaceAll(/\$\{[^}]*\}/g, '*');
        return (
          glob !== pattern &&
          /\w/.test(glob) &&
          matchesGlob(glob, pattern) &&
          READS_VALUE.test(text.slice(text.lastIndexOf('\n', index) + 1))
        );
      });
      return pointAt(path, scan?.index ?? -1);
    });
}

/** Programs in other languages, such as PHP or shell, that spell the key and send a GET. */
function findForeignReaders({ project }: SourceFile, pattern: string): Span[] {
  const parts = distinctivePartsOf(pattern);
  if (parts.length === 0) return [];
  const spelling = new RegExp(`(?<![\\w:])${parts.map(escapeRegExp).join('.*')}`);
  return project.listForeignSources().flatMap((path) => {
    const text = project.textOf(path) ?? '';
    const offset = text.search(spelling);
    return offset >= 0 && /get/i.test(text) && !project.isTest(path) ? pointAt(path, offset) : [];
  });
}

/** Tests that name the key or import the lock's module, and expect the stored value in a SET or from a GET. */
export function findTestsOfValue({ project, path: own }: SourceFile, pattern: string, value: string): Span[] {
  const quoted = `['"\`]${escapeRegExp(value)}['"\`]`;
  const expectation = new RegExp(
    [
      `set\\w*\\)?\\s*\\.(?:to\\w*Called\\w*With|called\\w*With|assert_\\w*call\\w*)\\([^;]{0,200}?${quoted}`,
      `\\.get\\([^;\\n]*(?:\\.to\\w+\\(|\\.equal\\(|, *|==+ *b?)${quoted}`,
      `assertEquals\\(${quoted},[^;]*\\.get\\(`,
    ].join('|'),
    'i',
  );
  const filter = { id: `expects ${value}`, test: (text: string) => expectation.test(text) };
  const moduleName = escapeRegExp(/([\w.-]+)\.\w+$/.exec(own)?.[1] ?? own);
  const importsModule = new RegExp(
    `/${moduleName}(?:\\.\\w+)?['"]|\\b(?:from|import) (?:\\w+\\.)*${moduleName}\\b`,
  );
  const parts = distinctivePartsOf(pattern);
  return project.filesContaining(value, filter).flatMap((path) => {
    const text = project.textOf(path) ?? '';
    return project.isTest(path) && (importsModule.test(text) || parts.some((part) => text.includes(part)))
      ? pointAt(path, text.search(expectation))
      : [];
  });
}
