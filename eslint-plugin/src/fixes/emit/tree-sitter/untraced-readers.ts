/** Text searches for readers of a lock that its record cannot show, because they spell the key in another way. */
import { escapeRegExp, matchesGlob } from '../../../regexp.js';
import type { Span } from '../../plan/draft.js';
import { covers, findTextualReaders, pointAt } from '../../plan/readers.js';
import { assignedValue, findDefinitions, listVariables } from './bindings.js';
import type { Command, Source } from './dialect.js';
import { scopeOf } from './nodes.js';

/** A GET with the rest of its line. `environ.get` and the like read the name of the key, not the key. */
const GET = /(?<!environ|config|settings)\.(?:m|multi)?get\((.*)/gi;
const INTERPOLATION = /\{[^}]*\}|%[sdv]/g;

export function findUntracedReaders(acquire: Command, source: Source): Span[] {
  const pattern = source.lock.acquire?.pattern;
  const word = pattern?.match(/[a-z\d]+/gi)?.at(-1);
  if (!pattern || !word)
    return listOutsideNames(acquire).flatMap((name) =>
      findGets(source, name, (rest) => new RegExp(`\\b${escapeRegExp(name)}\\b`).test(rest)),
    );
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

/** For a key without literal text: the settings and constants that it is built from, such as `JOB_LOCK` in `settings.JOB_LOCK`. */
function listOutsideNames({ key }: Command): string[] {
  const definitions = listVariables(key).flatMap(({ text }) => findDefinitions(text, scopeOf(key)));
  const code = [key, ...definitions.flatMap((each) => assignedValue(each) ?? [])]
    .map(({ text }) => text)
    .join(' ');
  return [...new Set(code.match(/\b[A-Z][A-Z\d_]+\b|(?<=\.)\w+(?:Key|_key)\b/g))];
}
