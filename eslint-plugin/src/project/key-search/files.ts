/** Finds the files that may name a key: by its literal text, and by the constants and functions that build it. */
import { pure } from 'lockproof-engine/caches';
import { literalPartsOf, wordsOf } from 'lockproof-engine/key-patterns';
import { markRead } from 'lockproof-engine/reads';
import type { TextFilter } from '../../workspace/source-index.ts';
import { attemptOr } from '../../workspace/errors.ts';
import { listKeyDefinitions } from '../../semantic/strings/key-definitions.ts';
import { isScript } from '../../workspace/languages.ts';
import { stored } from '../../workspace/stored.ts';
import type { Model } from '../interfaces.ts';
import { listMentions } from './mentions.ts';
import { codeOf } from '../../frontends/parse/components.ts';
import { defineFacts, findFact } from '../../workspace/text-facts.ts';
import { listLoweredImports } from '../helpers/graph.ts';

const CACHED_TEXTS = 16;

/** The files with a string that spells the key, whole or as a list of its segments. */
export function findLiteralFiles(model: Model, pattern: string, from: string, filter?: TextFilter): string[] {
  const segments = pattern.split(/[*:]/).filter((segment) => /\w/.test(segment));
  return model.files.search(from, segments, spellsKey(pattern, filter?.id ?? ''));
}

/** @param filter the id of a further fact that has to hold, or empty */
const spellsKey = defineFacts('spells key', (pattern: string, filter: string) => {
  const further = findFact(filter);
  const spells = (text: string, part: string): boolean =>
    indexPartsIn(text)(wordsOf(part).at(-1) ?? part)
      .get(trimColons(part))
      ?.some((other) => hasNeededSeparator(part, other)) ?? false;
  return (text: string): boolean =>
    further?.test(text, '') !== false && literalPartsOf(pattern).every((part) => spells(text, part));
});

const trimColons = (part: string): string => part.replaceAll(/^:|:$/g, '');

/** A single word is common in other strings, so as a prefix it needs its separator. */
const hasNeededSeparator = (part: string, other: string): boolean =>
  !/^\w+:$/.test(part) || other.endsWith(':');

/** The literal parts of the strings with a word. Each key of a file asks about that file, mostly for one word such as `lock`. */
const indexPartsIn = pure(
  (text) =>
    pure((word) =>
      Map.groupBy(
        new Set(listMentions(text, word).flatMap(({ pattern }) => literalPartsOf(pattern))),
        trimColons,
      ),
    ),
  CACHED_TEXTS,
);

/** Adds the files that import the key from `from`, from its imports, or from one of `literalFiles`. */
export const findKeyFiles = stored('key files', (model: Model, from: string, pattern: string): string[] => {
  const literalFiles = findLiteralFiles(model, pattern, from);
  const files = new Set([from, ...literalFiles.filter(model.files.isApplicationCode)]);
  const definers = new Set([...files, ...listKeyImports(model, from, pattern)]);
  for (const definer of definers)
    for (const name of findNamesOfKey(model, definer, pattern))
      for (const path of model.files.search(from, [name])) {
        if (files.has(path) || (path !== definer && !model.workspace.index.mayImport(path, definer)))
          continue;
        if (
          !model.files.isApplicationCode(path) ||
          (path !== definer && declares(model.readCode(path), name))
        )
          continue;
        files.add(path);
        definers.add(path);
      }
  return [...files];
});

/** Saves parsing the many files that have a `lockKey` of their own. */
const declares = (text: string, name: string): boolean =>
  new RegExp(`\\b(?:const|let|function) ${RegExp.escape(name)}\\b`).test(text) && !text.includes(`.${name}`);

/** A prefix and the key that is built from it have the same stem. */
const stemOf = (pattern: string): string => pattern.replace(/[\W_]+$/, '');

function findNamesOfKey(model: Model, path: string, pattern: string): string[] {
  const stems = [pattern, literalPartsOf(pattern)[0] ?? ''].map(stemOf);
  return [...readDefinitions(model, path)]
    .filter(([, patterns]) => patterns.some((each) => each === null || stems.includes(stemOf(each))))
    .map(([name]) => name);
}

/** The imported files that may define a key. One built from a prefix constant is spelled out nowhere, but its last word is. */
export function listKeyImports(model: Model, path: string, pattern: string): string[] {
  return searchKeyImports(model, path, wordsOf(pattern).at(-1) ?? '');
}

const endsKey = defineFacts(
  'ends key',
  (word: string) => (text: string, path: string) =>
    listMentions(codeOf(text, path), word).some((mention) =>
      literalPartsOf(mention.pattern).some((part) => !/\s/.test(part) && wordsOf(part).at(-1) === word),
    ),
);

const searchKeyImports = stored('key imports', (model: Model, path: string, word: string): string[] => {
  const { index } = model.workspace;
  const imports = word !== '' && model.settingsFor(path).imports ? listImports(model, path) : [];
  return imports.filter((each) => index.mayMention(each, word) && index.read(each, endsKey(word)));
});

const readDefinitions = stored(
  'definitions',
  (model: Model, path: string): ReadonlyMap<string, (string | null)[]> => {
    // Any new constant may be one.
    markRead(path);
    const parsed = model.parse(path);
    return attemptOr(new Map(), () =>
      parsed instanceof Error ? parsed : listKeyDefinitions(parsed.sourceCode),
    );
  },
);

/** The files that a file imports, also through modules that re-export them. */
function listImports(model: Model, path: string): string[] {
  return isScript(path)
    ? model.workspace.index.modulesUsedBy(path)
    : [...new Set(listLoweredImports(model, path))];
}
