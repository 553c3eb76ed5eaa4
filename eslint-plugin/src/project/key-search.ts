/** Finds the files that may name a key: by its literal text, and by the constants and functions that build it. */
import type { TextFilter } from '../workspace/source-index.js';
import { attempt } from '../workspace/errors.js';
import { listKeyDefinitions } from '../semantic/key-definitions.js';
import { isScript } from '../workspace/languages.js';
import type { ProjectModel } from './model.js';

export const literalPartsOf = (pattern: string): string[] =>
  pattern.split('*').filter((part) => /\w/.test(part));

const escape = (text: string): string => text.replaceAll(/[^\w\s]/g, String.raw`\$&`);

/** The files with a string that spells the key, whole or as a list of its segments. */
export function findLiteralFiles(
  model: ProjectModel,
  pattern: string,
  from: string,
  filter?: TextFilter,
): string[] {
  const segments = pattern.split(/[*:]/).filter((segment) => /\w/.test(segment));
  const parts = literalPartsOf(pattern).map((part) => {
    const text = part.replaceAll(/^:|:$/g, '').split(':').map(escape).join(`(?::|['"], ?['"])`);
    // A single word is common in other strings, so it needs its separator.
    const end = /^\w+:$/.test(part) ? `(?::|['"][^\\n]*['"]:['"])` : ':?';
    return new RegExp(`(?:['"\`}]|%[sdv]):?${text}${end}['"\`$%{*]?(?![\\w :-])`);
  });
  return model.workspace.search(from, segments, {
    id: `${pattern} ${filter?.id ?? ''}`,
    test: (text) => parts.every((part) => part.test(text)) && (filter?.test(text) ?? true),
  });
}

/** Adds the files that import the key from `from`, from its imports, or from one of `literalFiles`. */
export function findKeyFiles(model: ProjectModel, pattern: string, from: string): string[] {
  const literalFiles = findLiteralFiles(model, pattern, from);
  const files = new Set([from, ...literalFiles.filter((path) => model.isApplicationCode(path))]);
  const definers = new Set([...files, ...listKeyImports(model, from, pattern)]);
  for (const definer of definers)
    for (const name of findNamesOfKey(model, definer, pattern))
      for (const path of model.workspace.search(from, [name])) {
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
  new RegExp(`\\b(?:const|let|function) ${escape(name)}\\b`).test(text) && !text.includes(`.${name}`);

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
  const word = pattern.match(/[\p{L}\d]+/gu)?.at(-1) ?? '';
  const inKey = new RegExp(`['"\`:_.}-]${word}[:_.-]*['"\`$%{]`);
  return model.settingsFor(path).imports
    ? listImports(model, path).filter(
        (each) => model.workspace.index.mayMention(each, word) && inKey.test(model.readCode(each)),
      )
    : [];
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
