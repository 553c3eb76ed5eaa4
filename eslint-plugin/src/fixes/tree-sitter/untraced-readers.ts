/** Text searches for readers of a lock that its record cannot show, because they spell the key in another way. */
import type { Node as Syntax } from 'web-tree-sitter';
import { escapeRegExp, matchesGlob } from '../../support/regexp.js';
import type { Span } from '../../support/types.js';
import { covers, findTextualReaders, pointAt } from '../plan/readers.js';
import { assignedValue, findDefinitions, listVariables } from './bindings.js';
import { spanOf, type Command, type Source } from './dialect.js';
import { scopeOf } from './nodes.js';
import { overlaps } from './other-uses.js';

/** A GET with the rest of its line. `os.environ.get` reads the name of the key, not the key. */
const GET = /(?<!\bos\.environ)\.(?:m|multi)?get\((.*)/gi;
const INTERPOLATION = /\{[^}]*\}|%[sdv]/g;

export function findUntracedReaders(acquire: Command, source: Source): Span[] {
  const pattern = source.lock.acquire?.pattern;
  const word = pattern?.match(/[a-z\d]+/gi)?.at(-1);
  if (!pattern || !word)
    return listOutsideNames(acquire)
      .flatMap((name) =>
        findGets(source, name, (rest) => new RegExp(`\\b${escapeRegExp(name)}\\b`).test(rest)),
      )
      .filter((get) => !listKeyParts(acquire).some((part) => overlaps(get, spanOf(source, part))));
  const spellsKey = (rest: string): boolean =>
    [...rest.matchAll(/"([^"]*)"|'([^']*)'/g)].some(([, double, single]) => {
      const glob = (double ?? single ?? '').replaceAll(INTERPOLATION, '*');
      return glob.includes(word) && (covers(pattern, glob) || matchesGlob(glob, pattern));
    });
  return [...findTextualReaders(source.file, pattern), ...findGets(source, word, spellsKey)];
}

function findGets(
  { file: { project }, path: own }: Source,
  word: string,
  matches: (rest: string) => boolean,
): Span[] {
  return [...new Set([own, ...project.filesContaining(word)])]
    .filter((path) => path === own || !project.isTest(path))
    .flatMap((path) =>
      [...(project.textOf(path) ?? '').matchAll(GET)].flatMap(({ 1: rest = '', index }) =>
        matches(rest) ? pointAt(path, index) : [],
      ),
    );
}

/** The key's expression and the values of its variables. A `get` in them, as in `config.get(JOB_LOCK)`, builds the key. */
function listKeyParts({ key }: Command): Syntax[] {
  const definitions = listVariables(key).flatMap(({ text }) => findDefinitions(text, scopeOf(key)));
  return [key, ...definitions.flatMap((each) => assignedValue(each) ?? [])];
}

/** For a key without literal text: the settings and constants that it is built from, such as `JOB_LOCK` in `settings.JOB_LOCK`. */
function listOutsideNames(acquire: Command): string[] {
  const code = listKeyParts(acquire)
    .map(({ text }) => text)
    .join(' ');
  return [...new Set(code.match(/\b[A-Z][A-Z\d_]+\b|(?<=\.)\w+(?:Key|_key)\b/g))];
}
