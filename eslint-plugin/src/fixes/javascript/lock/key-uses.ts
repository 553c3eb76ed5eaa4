/** Finds every place in the project that a lock's key reaches. Execution explores only some paths, so it cannot show that alone. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { once } from '../../../support/once.js';
import { escapeRegExp } from '../../../support/regexp.js';
import type { Node, Span } from '../../../support/types.js';
import { covers, findTextualReaders, isDistinctive } from '../../plan/readers.js';
import { evaluateString, keyPatternOf, type Part } from '../../../semantic/strings.js';
import { traceValue, type Flow } from '../../../semantic/trace.js';
import { fileOf, nodesIn, openProgram, projectOf, searchFiles, spanOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import { findClientPrefixes, findOtherReads, spellsKeyInLua } from './key-aliases.js';
import { listSpellings } from './key-spellings.js';

export interface KeySink extends Flow {
  /** False for a bare id or word, which the program may also use for other things than the lock. */
  readonly isDistinctive: boolean;
}

const MAX_PREFIX_CHARS = 80;
const JOINS_SEGMENTS = new Set([
  'ArrayExpression',
  'AssignmentExpression',
  'BinaryExpression',
  'CallExpression',
  'VariableDeclarator',
]);

/** @param isInWrapper true within a function that serves any key, and may put a prefix in front of it */
export function traceKey(
  keys: readonly Node[],
  isInWrapper: (node: Node) => boolean,
): { sinks: KeySink[]; unreadable: Span[]; patterns: string[] } {
  const spellings = keys.flatMap((key) => listSpellings(key));
  const written = [...new Set(spellings.map(keyPatternOf))];
  const prefixes = keys.slice(0, 1).flatMap(findClientPrefixes);
  const aliases = written
    .filter(isDistinctive)
    .flatMap((own) =>
      prefixes.map((prefix) => (own.startsWith(prefix) ? own.slice(prefix.length) : prefix + own)),
    );
  const patterns = [...written, ...aliases.filter(isDistinctive)];
  const patternAt = ({ node, stack }: Flow['source']): string => {
    const pattern = keyPatternOf(evaluateString(node, stack));
    return (
      (stack.length > 0 && isInWrapper(node)
        ? patterns.find((own) => own !== '*' && pattern.endsWith(own))
        : null) ?? pattern
    );
  };
  const isKey = (pattern: string): boolean =>
    patterns.some((own) => covers(own, pattern) || (covers(pattern, own) && hasLockWord(pattern)));
  const isPartOfKey = (pattern: string): boolean =>
    isKey(pattern) ||
    patterns.some((own) =>
      pattern.includes('*')
        ? pattern.split('*').every((piece) => own.includes(piece))
        : own.includes(pattern),
    );

  const isPrefixed = (built: Flow): boolean =>
    built.stack.length > 0 && patterns.some((own) => own !== '*' && patternAt(built).endsWith(own));

  // A sink of the bare prefix, as in `'job:lock:'.concat(id)`, may complete the key.
  const isPrefixOfKey = (pattern: string): boolean =>
    /\w\W\w/.test(pattern) && patterns.includes(`${pattern}*`);

  const unreadable = keys
    .slice(0, 1)
    .flatMap((from) => written.flatMap((own) => findTextualReaders(fileOf(from), own)));
  const needles = new Map(spellings.flatMap(rarestLiteral).map(({ text, node }) => [text, node]));
  const literals = [...needles].flatMap(([text, from]) => findLiterals(from, text, unreadable));
  literals.push(...[...needles].flatMap(([text, from]) => findSegments(from, text)));
  const starts = [
    ...keys,
    ...spellings.flatMap(sourcesOf),
    ...literals.filter((node) =>
      isPartOfKey(node.type === 'Literal' ? patternOfLiteral(node) : patternAt({ node, stack: [] })),
    ),
  ];
  // The value of a variable that grows by `+=` cannot be evaluated.
  unreadable.push(
    ...starts
      .filter(({ parent }) => parent?.type === 'AssignmentExpression' && parent.operator === '+=')
      .map(spanOf),
  );
  const sinks = traceValue(starts, (built) => isPartOfKey(patternAt(built)) || isPrefixed(built)).flatMap(
    (flow) => {
      const pattern = [flow, flow.source].map(patternAt).find((one) => one !== '*') ?? '*';
      return isKey(pattern) || isPrefixOfKey(pattern)
        ? [{ ...flow, isDistinctive: isDistinctive(pattern) }]
        : [];
    },
  );
  return { sinks, unreadable, patterns: written.filter(isDistinctive) };
}

const patternOfLiteral = once((node: Node) => keyPatternOf(evaluateString(node, [])));

const literalsOf = (parts: readonly Part[]): Extract<Part, { text: string }>[] =>
  parts.filter((part) => 'text' in part).filter(({ text }) => /\p{L}/u.test(text));

function rarestLiteral(parts: readonly Part[]): Extract<Part, { text: string }>[] {
  return literalsOf(parts)
    .sort(
      (a, b) =>
        Number(isDistinctive(b.text)) - Number(isDistinctive(a.text)) || b.text.length - a.text.length,
    )
    .slice(0, 1);
}

/** Where the key's data flow starts: at its literals or, if it has none, at its variables. */
function sourcesOf(parts: readonly Part[]): Node[] {
  const literals = literalsOf(parts);
  if (literals.length > 0) return literals.map(({ node }) => node);
  return parts.flatMap((part) => {
    const variable = bindingOf(part.node);
    return [...(variable ? readsOf(variable) : [part.node]), ...findOtherReads(part)];
  });
}

/** Other code may split the same key differently, as in `['lock', 'job', id].join(':')`. */
function findSegments(from: Node, text: string): Node[] {
  const segments = text.split(':').filter(Boolean);
  const last = segments.at(-1);
  if (!last || !text.includes(':')) return [];
  const spelling = new RegExp(`['"\`}:]${escapeRegExp(last)}:?['"\`$]`);
  const required = [...segments.map((segment) => new RegExp(escapeRegExp(segment), 'i')), spelling];
  const test = (code: string): boolean => required.every((each) => each.test(code));
  return searchFiles(from, last, { id: `segments ${text}`, test }).flatMap((path) => {
    const program = test(projectOf(from).textOf(path) ?? '') ? openProgram(from, path) : null;
    return program
      ? literalsWith(program, last).filter(
          (node) => node.type === 'TemplateLiteral' || JOINS_SEGMENTS.has(node.parent?.type ?? ''),
        )
      : [];
  });
}

const literalsIn = once((program: Node) =>
  nodesIn(program).flatMap<{ node: Node; text: string }>((node) => {
    if (node.type === 'Literal') return { node, text: String(node.value) };
    return node.type === 'TemplateLiteral'
      ? { node, text: node.quasis.map(({ value }) => value.raw).join('\0') }
      : [];
  }),
);

const literalsWith = (program: Node, part: string): Node[] =>
  literalsIn(program)
    .filter(({ text }) => text.includes(part))
    .map(({ node }) => node);

function findLiterals(from: Node, text: string, unreadable: Span[]): Node[] {
  const quoted = new RegExp(`['"\`}][^'"\`\\s]{0,${MAX_PREFIX_CHARS}}${escapeRegExp(text)}`, 'g');
  return searchFiles(from, text).flatMap((path) => {
    const code = projectOf(from).textOf(path);
    quoted.lastIndex = Math.max(0, (code?.indexOf(text) ?? 0) - MAX_PREFIX_CHARS - 1);
    const offset = code === null ? 0 : (quoted.exec(code)?.index ?? -1);
    if (offset < 0) return [];
    const program = openProgram(from, path);
    if (!program && isDistinctive(text)) unreadable.push({ path, range: [offset, offset] });
    const literals = program ? literalsWith(program, text) : [];
    unreadable.push(...literals.filter((node) => spellsKeyInLua(node, text)).map(spanOf));
    return literals;
  });
}
