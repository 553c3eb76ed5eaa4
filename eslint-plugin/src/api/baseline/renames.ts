/**
 * Lets the records of a file that no longer exists stand for the file that it has become. The texts only choose that file. Whether
 * a finding there is the recorded one is decided as usual, except that its key has to be exactly the same (`isRenamed`).
 *
 * Git is not asked, because CI has only a shallow clone, and an editor sees a rename before it is staged.
 */
import { sep } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { firstFileOf } from '../../project/cache/keys.ts';
import type { Model } from '../../project/interfaces.ts';
import { stored } from '../../workspace/stored.ts';
import { containsWords } from '../../workspace/words.ts';
import type { Caller } from './callers.ts';
import { normalize } from './candidates.ts';
import type { Entry } from './format.ts';

/** What the text of a record's file must still have. */
interface Clue {
  readonly file: string;
  readonly key: string | null;
  readonly within: string | null;
  /** For an entry, its normalized expression. */
  readonly expression?: string;
  /** A word of an entry's line, or the name of a caller's helper. */
  readonly word: string | null;
}

const findLongest = (parts: readonly string[]): string | null =>
  parts.reduce((longest, part) => (part.length > longest.length ? part : longest), '') || null;

/** Entries that name no lock, and calls with an unknown key, would fit too many other files. */
const listClues = tracked((entries: readonly Entry[]) => {
  const clues = entries.flatMap((entry): Clue[] => {
    const { file, key, within = null, expression, code, callers = [], references = [] } = entry;
    const calls = [...callers, ...references].filter((call) => call.key !== null);
    const word = findLongest(code.match(/[a-z\d]+/gi) ?? []);
    return [
      ...(key === undefined || expression === undefined ? [] : [{ file, key, within, expression, word }]),
      ...calls.map((call) => ({ ...call, word: within })),
    ];
  });
  return Map.groupBy(clues, ({ file }) => file);
});

const listRecordedFiles = tracked((entries: readonly Entry[]) => [
  ...new Set(
    entries
      .flatMap((entry) => [entry, ...(entry.callers ?? []), ...(entry.references ?? [])])
      .map(({ file }) => file),
  ),
]);

/** Zero if the text does not fit. A key may be built in another file, so its literal part only adds weight. */
function weigh({ key, within, expression, word }: Clue, text: string): number {
  if (within !== null && !containsWords(text, within)) return 0;
  const literal = findLongest(key?.split('*') ?? []);
  const hasKey = literal !== null && text.includes(literal);
  const hasCode =
    expression === undefined
      ? word !== null && containsWords(text, word)
      : normalize(text).includes(expression);
  return hasCode || (hasKey && expression === undefined) ? 1 + Number(hasKey) : 0;
}

const countSharedNames = (a: string, b: string): number =>
  a.split(sep).filter((name) => b.split(sep).includes(name)).length;

/** Pairs each missing file with at most one other, and no two with the same, so that a copy is still new. */
const askRenames = stored('renames', (model: Model, from: string, question: string) => {
  const { missing, recorded } = JSON.parse(question) as { missing: [string, Clue[]][]; recorded: string[] };
  const { workspace } = model;
  const pairs = missing.flatMap(([old, clues]) => {
    const needles = new Set(clues.flatMap(({ within, word }) => within ?? word ?? []));
    const found = new Set([...needles].flatMap((needle) => model.files.search(from, [needle])));
    return [...found]
      .filter((path) => !recorded.includes(path) && !model.files.isGenerated(path))
      .map((path) => {
        const text = workspace.store.readText(path) ?? '';
        return { old, path, weight: clues.reduce((sum, clue) => sum + weigh(clue, text), 0) };
      })
      .filter(({ path, weight }) => weight > 0 && !workspace.configOf(path).excludes(path));
  });
  pairs.sort(
    (a, b) =>
      b.weight - a.weight ||
      countSharedNames(b.old, b.path) - countSharedNames(a.old, a.path) ||
      Number(a.path > b.path) - Number(a.path < b.path),
  );
  const renames: { old: string; path: string }[] = [];
  for (const { old, path } of pairs)
    if (!renames.some((each) => each.old === old || each.path === path)) renames.push({ old, path });
  return renames;
});

/**
 * The entries with the present names of their files. Each record that has changed has the stored one as its `origin`.
 * @param from a file of the repository
 */
export function followRenames(model: Model, entries: readonly Entry[], from: string): readonly Entry[] {
  const missing = [...listClues(entries)].filter(([file]) => !model.workspace.store.isFile(file));
  if (missing.length === 0) return entries;
  const renames = askRenames(
    model,
    firstFileOf(model, from),
    JSON.stringify({ missing, recorded: listRecordedFiles(entries) }),
  );
  if (renames.length === 0) return entries;
  const names = new Map(renames.map(({ old, path }) => [old, path]));
  const follow = (caller: Caller): Caller => {
    const file = names.get(caller.file);
    return file === undefined ? caller : { ...caller, file, origin: caller };
  };
  return entries.map((entry) => ({
    ...entry,
    file: names.get(entry.file) ?? entry.file,
    origin: entry,
    ...(entry.callers && { callers: entry.callers.map(follow) }),
    ...(entry.references && { references: entry.references.map(follow) }),
  }));
}
