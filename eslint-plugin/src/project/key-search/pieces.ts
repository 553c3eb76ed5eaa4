/** Finds the strings of the project that are a lock's key, or a piece from which it is built. */
import { tracked } from 'lockproof-engine/caches';
import { isDistinctive, isPieceOf, wordsOf } from 'lockproof-engine/key-patterns';
import { defineScan } from 'lockproof-engine/scans';
import { fileOf, limitSearch, nodesIn, openProgram, spanOf } from '../../semantic/sources.ts';
import type { Node, Span } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { stored } from '../../workspace/stored.ts';
import { defineFacts } from '../../workspace/text-facts.ts';
import type { Model } from '../interfaces.ts';
import { modelOf } from '../cache/source-file.ts';
import { spellsKeyInLua } from './aliases.ts';
import { traceKey } from './ends.ts';
import { findScriptsSpelling, pointAt } from './mentions.ts';

interface Written {
  readonly node: Node;
  readonly text: string;
}

/** The literals and templates of a file, each with its own text. */
export const stringsIn: (program: Node) => readonly Written[] = tracked((program: Node) =>
  nodesIn(program).flatMap<Written>((node) => {
    if (node.type === 'Literal') return typeof node.value === 'string' ? { node, text: node.value } : [];
    return node.type === 'TemplateLiteral'
      ? { node, text: node.quasis.map(({ value }) => value.cooked ?? value.raw).join('*') }
      : [];
  }),
);

/** Those with one of the words, which the argument lists in JSON. */
export const stringsWith: (program: Node, words: string) => readonly Written[] = defineScan(
  'strings with',
  (program: Node, words) => {
    const wanted = JSON.parse(words) as string[];
    return stringsIn(program).filter(({ text }) => wanted.some((word) => text.includes(word)));
  },
);

/** The node's own file if it is a script, and then other scripts. */
export function withHome(from: Node, others: readonly string[]): readonly string[] {
  const { path } = fileOf(from);
  return limitSearch([...(isScript(path) ? [path] : []), ...others]);
}

const findRarestWord = stored(
  'rarest word',
  (model: Model, from: string, own: string): string | undefined =>
    wordsOf(own).toSorted(
      (a, b) => model.files.search(from, [a]).length - model.files.search(from, [b]).length,
    )[0],
);

/** Heuristic: see `mayJoinWord`. */
const joinsWord = defineFacts(
  'joins word',
  (word: string, own: string) => (text: string) => mayJoinWord(text, word, wordsOf(own)),
);

export interface Pieces {
  readonly nodes: Node[];
  readonly gaps: Span[];
}

interface PieceSearch {
  /** The spelling whose pieces are wanted. */
  readonly own: string;
  /** Its rarest word. */
  readonly word: string;
  readonly withBareWords: boolean;
  /** All spellings of the key. */
  readonly patterns: readonly string[];
}

/** Every spelling of a key has a literal with each of its words, so those with the rarest word lead to all spellings. */
export function findPieces(from: Node, wanted: Omit<PieceSearch, 'word'>): Pieces[] {
  const file = fileOf(from);
  const model = modelOf(file);
  const word = findRarestWord(model, file.path, wanted.own);
  if (!word) return [];
  const search = { ...wanted, word };
  return withHome(from, findFilesWithKey(model, file.path, JSON.stringify(search))).map((path) =>
    readPieces(model, path, openProgram(from, path), search),
  );
}

/** Most strings with a word of the key never become the key. A fix does not depend on the files that have only such strings. */
const findFilesWithKey = stored('files with key', (model: Model, from: string, given: string) => {
  const search = JSON.parse(given) as PieceSearch;
  const paths = findScriptsSpelling(model, from, search.word, ({ pattern }, path) =>
    isPiece(model, path, pattern, search),
  );
  return limitSearch(paths).filter((path) => leadsToKey(model, path, given));
});

const leadsToKey = stored('leads to key', (model: Model, path: string, given: string): boolean => {
  const search = JSON.parse(given) as PieceSearch;
  const file = model.parse(path);
  if (file instanceof Error) return true;
  const pieces = readPieces(model, path, file.sourceCode.ast, search);
  const { sinks, gaps } = traceKey(pieces.nodes, search.patterns, () => true);
  return pieces.gaps.length + sinks.length + gaps.length > 0;
});

const isPiece = (
  model: Model,
  path: string,
  text: string,
  { own, word, withBareWords }: PieceSearch,
): boolean =>
  isPieceOf(own, text) &&
  (isDistinctive(text) || (withBareWords && model.workspace.index.passes(path, joinsWord(word, own))));

/** @param program null for a file that does not parse */
function readPieces(model: Model, path: string, program: Node | null, search: PieceSearch): Pieces {
  const { own, word } = search;
  const words = wordsOf(own);
  const found: Pieces = { nodes: [], gaps: [] };
  if (!program && isDistinctive(own))
    found.gaps.push(...pointAt(path, model.workspace.store.readText(path)?.indexOf(word) ?? -1));
  for (const { node, text } of program ? stringsWith(program, JSON.stringify(words)) : []) {
    if (!(isDistinctive(text) ? words : [word]).some((each) => text.includes(each))) continue;
    if (isPiece(model, path, text, search)) found.nodes.push(node);
    else if (spellsKeyInLua(text, (inner) => isDistinctive(inner) && isPiece(model, path, inner, search)))
      found.gaps.push(spanOf(node));
  }
  return found;
}

/** A bare word is common. It counts in a file that has the key's other words too, names it as a constant, or lists it with one. */
function mayJoinWord(text: string, word: string, words: readonly string[]): boolean {
  const quoted = `['"\`]${RegExp.escape(word)}['"\`]`;
  const asConstant = `(?:^(?:export )?const |exports\\.|\\b(?=[A-Z][A-Z\\d_]+\\b))[\\w$]+ ?[:=] ${quoted}`;
  const between = '(?:, [\\w.]+){0,3}, ';
  const lowerCase = text.toLowerCase();
  return (
    words.every((each) => lowerCase.includes(each.toLowerCase())) ||
    new RegExp(`${asConstant}|${quoted}${between}[A-Z]|\\b[A-Z][\\w.]*${between}${quoted}`, 'm').test(text)
  );
}
