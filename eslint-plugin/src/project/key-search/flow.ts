/** Follows the strings that may become a lock's key, from the files that mention them to the places that consume them. */
import { isDistinctive, isListedBy, mayBeOneKey, mayOverlap, wordsOf } from 'lockproof-engine/key-patterns';
import { tracked } from 'lockproof-engine/caches';
import { defineScan } from 'lockproof-engine/scans';
import { matchesGlob } from 'lockproof-engine/glob';
import { stringValue } from '../../semantic/syntax/ast.ts';
import { IMPORTS } from '../../semantic/reach.ts';
import {
  fileOf,
  lazySearch,
  limitSearch,
  nodesIn,
  openProgram,
  spanOf,
  type SourceFile,
} from '../../semantic/sources.ts';
import { evaluateString, keyPatternOf, keyPatternsOf, type Part } from '../../semantic/strings/evaluate.ts';
import { isConcatenation, traceValue, type Flow } from '../../semantic/flow/trace.ts';
import { bindingOf, readsOf } from '../../semantic/syntax/variables.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Node, Span } from '../../support/types.ts';
import { stored } from '../../workspace/stored.ts';
import type { Model } from '../interfaces.ts';
import { findClientPrefixes, findOtherReads } from './aliases.ts';
import { addsSuffix, traceKey, completeByCallers, type KeyEnds } from './ends.ts';
import { findKeyInData, findScriptsSpelling, findTextMentions, findTextReaders } from './mentions.ts';
import { findPieces, stringsIn, stringsWith, withHome, type Pieces } from './pieces.ts';
import { listPatterns, listSpellings, listUnseenCallers } from './spellings.ts';
import { defineFact } from '../../workspace/text-facts.ts';
import { modelOf } from '../cache/source-file.ts';
import { isScript } from '../../workspace/languages.ts';
import { detach } from '../../workspace/words.ts';

/** The searches in the order of their cost. A fix that an earlier one rules out does not ask for the later ones. */
export interface KeyFlow {
  /** Incomplete: without the flows from bare words such as `'state'`, which may lead through the whole project. */
  readonly evident: KeyEnds;
  readonly complete: () => KeyEnds;
  /** The places that consume a wider key or glob, such as `${kind}:${id}:state` beside `sync:${id}:state`. */
  readonly wider: () => readonly Flow[];
  /** The readers in files that data flow does not cover. */
  readonly textReaders: () => readonly Span[];
  /** The other places in such files that spell the key. */
  readonly textMentions: () => readonly Span[];
}

/**
 * @param keys the key's expressions, each with the calls that bind its parameters
 * @param composed further spellings
 */
export function followKey(
  file: SourceFile,
  keys: readonly Flow['source'][],
  composed: readonly Part[][] = [],
): KeyFlow {
  const from = file.sourceCode.ast;
  const spellings = [...keys.flatMap(({ node, stack }) => listSpellings(node, stack)), ...composed];
  const written = [...new Set(spellings.flatMap(keyPatternsOf))];
  const distinctive = written.filter(isDistinctive);
  const aliases = findClientPrefixes(from).flatMap((prefix) =>
    distinctive.map((own) => (own.startsWith(prefix) ? own.slice(prefix.length) : prefix + own)),
  );
  const patterns = [...written, ...aliases.filter(isDistinctive)];
  const sources = [...keys, ...spellings.flatMap(sourcesOf)];
  const isPassed = (pattern: string): boolean =>
    keys.some(({ node, stack }) =>
      listSpellings(node, stack, true).some((parts) => keyPatternOf(parts) === pattern),
    );
  const findAllPieces = (withBareWords: boolean): Pieces => {
    const pieces = patterns.flatMap((own) => findPieces(from, { own, withBareWords, patterns }));
    return { nodes: pieces.flatMap(({ nodes }) => nodes), gaps: pieces.flatMap(({ gaps }) => gaps) };
  };
  const distinctivePieces = findAllPieces(false).nodes;
  const evident = traceKey([...sources, ...distinctivePieces], patterns, isPassed);
  return {
    evident,
    complete: lazySearch(() => {
      const { nodes, gaps } = findAllPieces(true);
      const ends =
        nodes.length > distinctivePieces.length
          ? traceKey([...sources, ...nodes], patterns, isPassed)
          : evident;
      const unseen = keys.flatMap(({ node, stack }) => listUnseenCallers(node, stack)).map(spanOf);
      const inData = isScript(file.path) ? distinctive.flatMap((own) => findKeyInData(file, own)) : [];
      return { sinks: ends.sinks, gaps: [...gaps, ...ends.gaps, ...unseen, ...inData] };
    }),
    wider: () => distinctive.flatMap((own) => traceWiderKeys(from, own)),
    textReaders: () => written.flatMap((own) => findTextReaders(file, own)),
    textMentions: () =>
      isScript(file.path) ? distinctive.flatMap((own) => findTextMentions(file, own)) : [],
  };
}

/** Where the key's own data flow starts: at its literals or, if it has none, at its variables. */
function sourcesOf(parts: readonly Part[]): Node[] {
  const literals = parts.filter((part) => 'text' in part && /\p{L}/u.test(part.text));
  if (literals.length > 0) return literals.map(({ node }) => node);
  return parts.flatMap((part) => {
    const variable = bindingOf(part.node);
    return [...(variable ? readsOf(variable) : [part.node]), ...findOtherReads(part)];
  });
}

/** Those with one of the words, and the globs. */
const stringsAndGlobs = defineScan('strings and globs', (program: Node, words) => {
  const spelt = new Set(stringsWith(program, words));
  return stringsIn(program).filter(
    (each) => spelt.has(each) || (each.text.includes('*') && isGlob(each.node)),
  );
});

const outermostString = (node: Node): Node =>
  node.parent && isConcatenation(node.parent) ? outermostString(node.parent) : node;

const GLOBS = defineFact('globs', listGlobs);
const SCANS = defineFact('scans', (text: string) => listGlobs(text).length > 0);

/** The globs of a file that lists keys. */
function listGlobs(text: string): string[] {
  if (!/\b(?:keys|scan\w*)\(/.test(text)) return [];
  return Array.from(
    text.matchAll(/['"`]((?:[^\s'"`*]{0,80}\*)+[^\s'"`*]{0,80})['"`]/g),
    ({ 1: written = '' }) => detach(written.replaceAll(/\$\{[^}]*\}|^(?=[:_.-])/g, '*')),
  );
}

/** A glob may end inside a word, or get all its words from callers, so no word of the key leads to it. */
const findScans = stored('scans', (model: Model, from: string, own: string, name: string) =>
  model.files
    .search(from, [name], SCANS)
    .filter((path) => path !== from && !model.workspace.isTest(path))
    .filter((path) => model.workspace.index.read(path, GLOBS).some((glob) => matchesGlob(glob, own))),
);

/** How much a hole may hold. One segment makes another pattern a use of the key. With anything in it, that is only possible. */
const FITS = {
  segment: mayOverlap,
  anything: (own: string, other: string) => mayOverlap(own, other) || mayBeOneKey(own, other),
};

type Holes = keyof typeof FITS;

const findWiderFiles = stored(
  'wider files',
  (model: Model, from: string, own: string, word: string, holes: Holes) =>
    findScriptsSpelling(model, from, word, ({ pattern, isGlob: hasStar }) =>
      hasStar
        ? isListedBy(own, pattern)
        : isDistinctive(pattern) && (FITS[holes](own, pattern) || isStemOf(own, pattern)),
    ),
);

/** Each request on a key asks for the same flows, so they are kept until a file changes. */
const widerFlowsOf = tracked<object, Map<string, () => readonly Flow[]>>(() => new Map());

/** The places that consume a key or glob which may be one of this pattern. */
export function traceWiderKeys(from: Node, own: string, holes: Holes = 'segment'): readonly Flow[] {
  const file = fileOf(from);
  const [model, words] = [modelOf(file), wordsOf(own)];
  const paths = [
    ...words.flatMap((word) => withHome(from, findWiderFiles(model, file.path, own, word, holes))),
    ...['keys', 'scan', 'scanStream', 'scanIterator'].flatMap((name) =>
      limitSearch([file.path, ...findScans(model, file.path, own, name)]),
    ),
  ];
  const sorted = [...new Set(paths)].sort();
  const programs = sorted.flatMap((path) => openProgram(from, path) ?? []);
  return getOrInsert(widerFlowsOf(file.project.generation()), JSON.stringify([own, holes, sorted]), () =>
    tracked(() => traceWiderKeysIn(programs, own, holes)),
  )();
}

function traceWiderKeysIn(programs: readonly Node[], own: string, holes: Holes): Flow[] {
  const words = JSON.stringify(wordsOf(own));
  const spelt = programs.flatMap((program) => stringsAndGlobs(program, words));
  const stems = spelt.flatMap(({ node, text }) => (isDistinctive(text) && isStemOf(own, text) ? node : []));
  const starts = new Set(
    [...spelt.map(({ node }) => node), ...listCompletions(stems, own)]
      .map(outermostString)
      .filter((node) => isWider(node, own, holes)),
  );
  // A generic wrapper may put a prefix in front.
  const flows = traceValue([...starts], (built) => built.stack.length > 0 || starts.has(built.node));
  const fits = ({ node, stack }: Flow): boolean =>
    FITS[holes](own, keyPatternOf(evaluateString(node, stack)));
  return completeByCallers(flows, fits, () => true).filter((flow) => !isBuiltForOtherKeys(flow, own, holes));
}

/** One function may build the lock's key and those of a cache. Its result reaches both, but each call has its own arguments. */
function isBuiltForOtherKeys({ node, stack, source }: Flow, own: string, holes: Holes): boolean {
  const builds = (part: Part): boolean => part.node === source.node || part.node.parent === source.node;
  return (
    !isGlob(source.node) &&
    evaluateString(node, stack).some(builds) &&
    !listPatterns(node, stack).some((one) => FITS[holes](own, one) || isStemOf(own, one) || one.endsWith(own))
  );
}

const isStemOf = (own: string, other: string): boolean => own !== other && own.startsWith(other);

/** The strings that are built from the start of the key, such as `${base}:${part}` from `export:${id}`. */
function listCompletions(stems: readonly Node[], own: string): Node[] {
  const built: Node[] = [];
  traceValue(stems, ({ node, stack }) => {
    built.push(node);
    return isStemOf(own, keyPatternOf(evaluateString(node, stack, IMPORTS)));
  });
  return built;
}

const isGlob = (node: Node): boolean =>
  nodesIn(node).some((one) =>
    (one.type === 'TemplateElement' ? one.value.raw : stringValue(one))?.includes('*'),
  );

/** Each further test reads more files: the node's own, its imports, then its callers. */
function isWider(node: Node, own: string, holes: Holes): boolean {
  const fits = isGlob(node) ? isListedBy : FITS[holes];
  // A constant is a key of the pattern only if a hole may hold anything.
  if (fits === mayOverlap && !isConcatenation(node)) return false;
  const local = keyPatternOf(evaluateString(node, [], IMPORTS));
  return (
    (fits(own, local) || wordsOf(local).length === 0) &&
    // The name `stats:*` is not the key that a lock makes of it by putting its prefix in front.
    listPatterns(node).some((one) => fits(own, one) && !addsSuffix(own, one) && own !== `*${one}`)
  );
}
