/** Finds the files that may name a key: by its literal text, and by the constants and functions that build it. */
import type { TextFilter } from '../../workspace/source-index.js';
import { attempt } from '../../workspace/errors.js';
import { listKeyDefinitions } from '../../semantic/key-definitions.js';
import { isScript } from '../../workspace/languages.js';
import type { ProjectModel } from '../model.js';
import { literalPartsOf, wordsOf } from '../../semantic/key-patterns.js';
import { escapeRegExp } from '../../support/regexp.js';
import { listMentions } from './mentions.js';

/** The files with a string that spells the key, whole or as a list of its segments. */
export function findLiteralFiles(
  model: ProjectModel,
  pattern: string,
  from: string,
  filter?: TextFilter,
): string[] {
  const spells = (text: string, part: string): boolean =>
    listMentions(text, wordsOf(part).at(-1) ?? part).some((mention) =>
      literalPartsOf(mention.pattern).some((other) => isSamePart(part, other)),
    );
  const segments = pattern.split(/[*:]/).filter((segment) => /\w/.test(segment));
  return model.search(from, segments, {
    id: `${pattern} ${filter?.id ?? ''}`,
    test: (text) =>
      (filter?.test(text) ?? true) && literalPartsOf(pattern).every((part) => spells(text, part)),
  });
}

const trimColons = (part: string): string => part.replaceAll(/^:|:$/g, '');

/** A single word is common in other strings, so as a prefix it needs its separator. */
const isSamePart = (part: string, other: string): boolean =>
  trimColons(part) === trimColons(other) && (!/^\w+:$/.test(part) || other.endsWith(':'));

/** Adds the files that import the key from `from`, from its imports, or from one of `literalFiles`. */
export const findKeyFiles = (model: ProjectModel, pattern: string, from: string): string[] =>
  model.derive('keyFiles', `${from}\n${pattern}`, () => searchKeyFiles(model, pattern, from));

function searchKeyFiles(model: ProjectModel, pattern: string, from: string): string[] {
  const literalFiles = findLiteralFiles(model, pattern, from);
  const files = new Set([from, ...literalFiles.filter((path) => model.isApplicationCode(path))]);
  const definers = new Set([...files, ...listKeyImports(model, from, pattern)]);
  for (const definer of definers)
    for (const name of findNamesOfKey(model, definer, pattern))
      for (const path of model.search(from, [name])) {
        if (files.has(path) || (path !== definer && !model.workspace.index.mayImport(path, definer)))
          continue;
        if (!model.isApplicationCode(path) || (path !== definer && declares(model.readCode(path), name)))
          continue;
        files.add(path);
        definers.add(path);
      }
  return [...files];
}

/** Saves parsing the many files that have a `lockKey` of their own. */
const declares = (text: string, name: string): boolean =>
  new RegExp(`\\b(?:const|let|function) ${escapeRegExp(name)}\\b`).test(text) && !text.includes(`.${name}`);

/** A prefix and the key that is built from it have the same stem. */
const stemOf = (pattern: string): string => pattern.replace(/[\W_]+$/, '');

function findNamesOfKey(model: ProjectModel, path: string, pattern: string): string[] {
  const stems = [pattern, literalPartsOf(pattern)[0] ?? ''].map(stemOf);
  return [...readDefinitions(model, path)]
    .filter(([, patterns]) => patterns.some((each) => stems.includes(stemOf(each))))
    .map(([name]) => name);
}

/** The imported files that may define a key. One built from a prefix constant is spelled out nowhere, but its last word is. */
export function listKeyImports(model: ProjectModel, path: string, pattern: string): string[] {
  const word = wordsOf(pattern).at(-1) ?? '';
  const mayDefine = (each: string): boolean =>
    word !== '' &&
    model.workspace.index.mayMention(each, word) &&
    model.derive('endsKey', `${word} ${each}`, () =>
      listMentions(model.readCode(each), word).some((mention) =>
        literalPartsOf(mention.pattern).some((part) => !/\s/.test(part) && wordsOf(part).at(-1) === word),
      ),
    );
  return model.derive('keyImports', `${word} ${path}`, () =>
    model.settingsFor(path).imports ? listImports(model, path).filter(mayDefine) : [],
  );
}

const readDefinitions = (model: ProjectModel, path: string): ReadonlyMap<string, string[]> =>
  model.derive('definitions', path, () => {
    const parsed = model.parse(path);
    const found = parsed instanceof Error ? parsed : attempt(() => listKeyDefinitions(parsed.sourceCode));
    return found instanceof Error ? new Map() : found;
  });

/** The files that a file imports, also through modules that re-export them. */
function listImports(model: ProjectModel, path: string): string[] {
  const { index, resolver } = model.workspace;
  if (isScript(path))
    return [...new Set(index.importsOf(path).flatMap((each) => [...index.modulesBehind(each)]))];
  const imports = (model.parseModule(path)?.program.body ?? []).flatMap((node) =>
    node.type === 'ImportDeclaration' ? (resolver.resolve(path, node.source.value) ?? []) : [],
  );
  return [...new Set(imports)];
}
