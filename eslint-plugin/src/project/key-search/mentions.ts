/**
 * Reads the strings around a key's words from unparsed text, in any language. This chooses the files worth parsing, and is all that
 * is known of a file without a tree.
 */
import { tracked } from 'lockproof-engine/caches';
import { covers, isDistinctive, isListedBy, mayOverlap, wordsOf } from 'lockproof-engine/key-patterns';
import type { SourceFile } from '../../semantic/sources.ts';
import type { Span } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { stored } from '../../workspace/stored.ts';
import { detach, splitsWord } from '../../workspace/words.ts';
import { distinct, getOrInsert } from '../../support/groups.ts';
import { defineFacts, matching } from '../../workspace/text-facts.ts';
import { firstFileOf } from '../cache/keys.ts';
import type { Model } from '../interfaces.ts';
import { modelOf } from '../cache/source-file.ts';

interface Mention {
  /** The string, with a hole for each interpolation and concatenated operand. */
  readonly pattern: string;
  /** True if the `*` is written out, as for KEYS and SCAN. */
  readonly isGlob: boolean;
  /** Of the word in the text. */
  readonly offset: number;
}

const MAX_STRING_CHARS = 200;
const HOLE = '\0';
const INTERPOLATION = /\$\{(?:[^{}]|\{[^{}]*\})*\}/g;
/** What stands between two literals of a concatenation. */
const JOINT = /['"]\s*\+[^'"+;]{1,80}(?:\+[^'"+;]{1,80})*\+\s*['"]/g;
/** Of format strings and other languages. In JavaScript, braces and `$` may also belong to the key. */
const PLACEHOLDER = /#?\{[^}]*\}|%[sdv]|\$\w+/g;
const START = /(?:([+.])\s*)?(['"`]|^[^'"`]*\}(?=\S*$))([^'"`]*)$/;
const END = /^([^'"`]*?)(?:['"`](\s*[+.])?|(\$\{[^}]*$))/;

/** The strings that contain the word. */
export function listMentions(text: string, word: string): Mention[] {
  return findWord(text, word).flatMap((offset) => {
    const above = text.slice(Math.max(0, offset - MAX_STRING_CHARS), offset);
    const before = above.slice(above.lastIndexOf('\n') + 1);
    if (!/['"`}]/.test(before)) return [];
    const after = lineFrom(text, offset);
    const spellings = [readString(before, after)];
    // `['job', 'lock', id].join(':')`
    if (/['"],/.test(before + after)) spellings.push(readString(...joinSegments(before, after)));
    const strings = spellings.flatMap((one) => (one ? [one, one.replaceAll(PLACEHOLDER, HOLE)] : []));
    return [...new Set(strings)].map((string) => ({
      pattern: detach(string.replaceAll(HOLE, '*').replaceAll(/\*+/g, '*')),
      isGlob: string.includes('*'),
      offset,
    }));
  });
}

/** The offsets of a whole word. A placeholder such as `%s` does not join it. */
function findWord(text: string, word: string): number[] {
  if (word === '') return [];
  const offsets: number[] = [];
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + word.length)) {
    const isStart = !splitsWord(text, at) || /%[sdv]/.test(text.slice(at - 2, at));
    if (isStart && !splitsWord(text, at + word.length)) offsets.push(at);
  }
  return offsets;
}

interface FileMentions {
  readonly path: string;
  readonly mentions: readonly Mention[];
}

/** The keys of a project share their commonest words. */
const mentionsByWord = tracked<object, Map<string, () => readonly FileMentions[]>>(() => new Map());

/** The mentions of a word in the file itself, and in the application's files in JavaScript or in the other languages. */
function findMentions(file: SourceFile, word: string, inScripts: boolean): FileMentions[] {
  const { path: own, project } = file;
  const read = (path: string): FileMentions => ({
    path,
    mentions: listMentions(project.textOf(path) ?? '', word),
  });
  const others = getOrInsert(mentionsByWord(project.generation()), `${String(inScripts)} ${word}`, () =>
    tracked(() =>
      project
        .codeContaining(word, inScripts ? undefined : SENDS_GET)
        .filter((path) => isScript(path) === inScripts && !project.isTest(path))
        .map(read),
    ),
  );
  return [
    ...(isScript(own) === inScripts ? [read(own)] : []),
    ...others().filter(({ path }) => path !== own),
  ];
}

/** A string without its place. */
export type Spelling = Pick<Mention, 'isGlob' | 'pattern'>;

const spellingsOf = defineFacts(
  'spellings',
  (word: string) =>
    (text: string): Spelling[] =>
      distinct(
        listMentions(text, word).map(({ pattern, isGlob }) => ({ pattern, isGlob })),
        ({ pattern, isGlob }) => `${String(isGlob)} ${pattern}`,
      ),
);

/** The keys of a project share their commonest words. */
const askSpellings = stored('spellings', (model: Model, from: string, word: string) => {
  const { workspace } = model;
  const scripts = model.files
    .search(from, [word])
    .filter((path) => isScript(path) && !workspace.isTest(path));
  return scripts
    .map((path) => ({ path, spellings: workspace.index.read(path, spellingsOf(word)) }))
    .filter(({ spellings }) => spellings.length > 0);
});

/** The application's scripts with a string that has the word and passes the test. The file `from` is left out. */
export function findScriptsSpelling(
  model: Model,
  from: string,
  word: string,
  test: (spelling: Spelling, path: string) => boolean,
): string[] {
  return askSpellings(model, firstFileOf(model, from), word).flatMap(({ path, spellings }) =>
    path !== from && spellings.some((spelling) => test(spelling, path)) ? path : [],
  );
}

const lineFrom = (text: string, offset: number): string =>
  text.slice(offset, offset + MAX_STRING_CHARS).split('\n', 1)[0] ?? '';

function readString(before: string, after: string): string | null {
  const fill = (code: string): string => code.replaceAll(INTERPOLATION, HOLE).replaceAll(JOINT, HOLE);
  const [start, end] = [START.exec(fill(before)), END.exec(fill(after))];
  if (!start || !end) return null;
  const [, operatorBefore, opening = '', head = ''] = start;
  const [, tail = '', operatorAfter, openHole] = end;
  const isContinued = !!operatorBefore || opening.endsWith('}');
  return `${isContinued ? HOLE : ''}${head}${tail}${(operatorAfter ?? openHole) ? HOLE : ''}`;
}

function joinSegments(before: string, after: string): [string, string] {
  const join = (code: string): string => code.replaceAll(/['"], ?['"](?!:)/g, ':');
  const hasSeparator = /['"]:['"]/.test(before + after);
  return [join(before), hasSeparator ? join(after).replace(/^([^'"]*)['"],/, `$1:${HOLE}'`) : join(after)];
}

/** Empty for the -1 of a failed search. */
export const pointAt = (path: string, offset: number): Span[] =>
  offset < 0 ? [] : [{ path, range: [offset, offset + 1] }];

/** `os.environ.get` reads the name of the key, not the key. */
const GET = /(?<!\bos\.environ)\.(?:m|multi)?get\(/i;
const SENDS_GET = matching(GET);
const LISTS_KEYS = /\b(?:keys|scan\w*)\(/i;

const lineStartOf = (text: string, offset: number): number => text.lastIndexOf('\n', offset) + 1;

/** True if a GET starts before the offset on its line. */
const isInGet = (text: string, offset: number): boolean =>
  GET.test(text.slice(lineStartOf(text, offset), offset));

const listsThenGets = (text: string, offset: number): boolean =>
  LISTS_KEYS.test(text) && GET.test(text.slice(lineStartOf(text, offset)));

/** The file itself, and the application's files with the word. Data flow covers JavaScript for a lock in JavaScript. */
const listTextFiles = ({ path: own, project }: SourceFile, word: string): string[] =>
  [...new Set([own, ...project.codeContaining(word)])].filter((path) =>
    isScript(own) ? !isScript(path) && !project.isTest(path) : path === own || !project.isTest(path),
  );

/** The GETs of a key that may be this one, in the files that data flow does not cover. */
export const findTextReaders = (file: SourceFile, pattern: string): Span[] => [
  ...wordsOf(pattern).flatMap((word) =>
    [
      ...findMentions(file, word, false),
      ...(isScript(file.path) ? [] : findMentions(file, word, true)),
    ].flatMap(({ path, mentions }) => {
      const text = tracked(() => file.project.textOf(path) ?? '');
      const isRead = ({ pattern: other, isGlob, offset }: Mention): boolean =>
        isGlob
          ? isListedBy(pattern, other) && listsThenGets(text(), offset)
          : (covers(pattern, other) ||
              mayOverlap(pattern, other) ||
              (word === wordsOf(pattern).at(-1) && isListedBy(pattern, other))) &&
            isInGet(text(), offset);
      return mentions.filter(isRead).flatMap(({ offset }) => pointAt(path, offset));
    }),
  ),
  ...findForeignMentions(modelOf(file), file.path, pattern).filter(({ sendsGet }) => sendsGet),
];

/** The files in other languages that spell the key. Such code may compare its value in a script, or through a library. */
export const findTextMentions = (file: SourceFile, pattern: string): Span[] => [
  ...findForeignMentions(modelOf(file), file.path, pattern),
  ...wordsOf(pattern)
    .slice(0, 1)
    .flatMap((word) =>
      listTextFiles(file, word).flatMap((path) =>
        listMentions(file.project.textOf(path) ?? '', word)
          .filter((mention) => !mention.isGlob && covers(pattern, mention.pattern))
          .flatMap(({ offset }) => pointAt(path, offset)),
      ),
    ),
];

const DELETE = /\b(?:del|delete|unlink)\W{1,3}(?:[f$]['"])?$/i;

/** True for the key of `redis-cli del job:lock` and of `redis.delete(f"job:{id}")`, which work whatever the value is. */
export function isOperandOfDelete({ project }: SourceFile, { path, range: [offset] }: Span): boolean {
  const text = project.textOf(path) ?? '';
  return DELETE.test(text.slice(lineStartOf(text, offset), offset));
}

/** Programs in languages that are not analysed, such as PHP or shell, which spell the key. It may be unquoted. */
const findForeignMentions = stored(
  'foreign mentions',
  ({ workspace }: Model, from: string, pattern: string): (Span & { readonly sendsGet: boolean })[] => {
    const parts = pattern.split('*').filter(isDistinctive);
    if (parts.length === 0) return [];
    const spelling = new RegExp(`(?<![\\w:])${parts.map((part) => RegExp.escape(part)).join('.*')}`, 'g');
    return workspace
      .listForeignSources(from)
      .filter((path) => !workspace.isTest(path))
      .flatMap((path) => {
        const text = workspace.store.readText(path) ?? '';
        return [...text.matchAll(spelling)]
          .flatMap(({ index }) => pointAt(path, index))
          .map((at) => ({ ...at, sendsGet: /get/i.test(text) }));
      });
  },
);

/** The data files that spell a key or its prefix. Data flow does not show which code loads it from there. */
export const findKeyInData = (file: SourceFile, pattern: string): Span[] =>
  askKeyInData(modelOf(file), file.path, pattern);

/** A baseline or a report of Lockproof quotes the keys of its findings, under any file name. */
const OWN_REPORT = /"lockproof\/(?:no|require)-/;

const askKeyInData = stored('key in data', ({ workspace }: Model, from: string, pattern: string): Span[] => {
  const parts = pattern.split('*').filter(isDistinctive);
  if (parts.length === 0) return [];
  const spell = (texts: readonly string[]): string => texts.map((part) => RegExp.escape(part)).join('\\S*');
  const withoutSeparator = parts.with(-1, parts.at(-1)?.replace(/\W$/, '') ?? '');
  // A single word is common, so it needs its separator, and must not be the name of a YAML field.
  const text =
    wordsOf(pattern).length > 1 ? `${spell(withoutSeparator)}(?![\\w-])` : `${spell(parts)}(?=[%{$<'"])`;
  const spelling = new RegExp(`(?<![\\w/-])${text}`);
  return workspace
    .listDataFiles(from)
    .filter((path) => !workspace.isTest(path) && workspace.index.passes(path, matching(spelling)))
    .filter((path) => !workspace.index.passes(path, matching(OWN_REPORT)))
    .flatMap((path) => pointAt(path, workspace.store.readText(path)?.search(spelling) ?? -1));
});

/** For a key without literal text: the GETs that name one of its settings or constants, such as `settings.JOB_LOCK`. */
export const findGetsOfName = (file: SourceFile, name: string): Span[] =>
  listTextFiles(file, name).flatMap((path) => {
    const text = file.project.textOf(path) ?? '';
    return [...text.matchAll(new RegExp(`\\b${RegExp.escape(name)}\\b`, 'g'))].flatMap(({ index }) =>
      isInGet(text, index) ? pointAt(path, index) : [],
    );
  });
