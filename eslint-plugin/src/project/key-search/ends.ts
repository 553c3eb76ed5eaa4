/** Follows strings forward, and keeps the places at which they have become a lock's key. */
import { isWrittenAsRaw } from 'lockproof-engine';
import { isDistinctive, isPieceOf, isSpellingOf, wordsOf } from 'lockproof-engine/key-patterns';
import { calleeName } from '../../semantic/syntax/ast.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import { asParameter, senderOf } from '../../semantic/syntax/functions.ts';
import { commandAt, fileOf, spanOf } from '../../semantic/sources.ts';
import { evaluateString, keyPatternOf, keyPatternsOf } from '../../semantic/strings/evaluate.ts';
import { traceValue, type Flow } from '../../semantic/flow/trace.ts';
import { bindingOf, isAppendedTo } from '../../semantic/syntax/variables.ts';
import type { FunctionNode, Node, Span } from '../../support/types.ts';
import { isWrapper } from './keys.ts';
import { listPatterns } from './spellings.ts';

export interface KeySink extends Flow {
  /** False for a bare id or word, which the program may also use for other things than the lock. */
  readonly isDistinctive: boolean;
}

export interface KeyEnds {
  /** The places that consume the key. */
  readonly sinks: readonly KeySink[];
  /** The places that may use the key, and that data flow cannot follow. */
  readonly gaps: readonly Span[];
}

/** True for `job-*-retries` beside `job-*`. */
export const addsSuffix = (own: string, other: string): boolean =>
  own.endsWith('*') && other.startsWith(own) && /^[-_.]\p{L}/u.test(other.slice(own.length));

/** The project's own `command('DEL', key)` is the command. Its body only sends words, perhaps over HTTP. */
const endsInRawCommand = ({ node: { parent: call } }: Flow): boolean =>
  call?.type === 'CallExpression' &&
  isWrittenAsRaw(calleeName(call) ?? '') &&
  fileOf(call).facts().commandOf.has(call);

const MAX_LAYERS = 3;

/**
 * A flow that starts at a prefix, such as the `app:${name}` of `read(name)`, ends at its command without a caller. So it is repeated for
 * each caller, who completes the key.
 * @param isComplete true if a command has the whole key without its callers. Those of a general wrapper are wanted even then.
 */
export function completeByCallers(
  ends: readonly Flow[],
  follows: (built: Flow) => boolean,
  isComplete: (end: Flow) => boolean,
): Flow[] {
  const all = [...ends];
  const isKnown = ({ node, stack }: Flow): boolean =>
    all.some((end) => end.node === node && stack.every((call, depth) => end.stack[depth] === call));
  for (const end of all) {
    const fn = end.stack.length < MAX_LAYERS && findCompleter(end);
    if (!fn || (isComplete(end) && !isWrapper(senderOf(end.node), end.node))) continue;
    for (const call of callersOf(fn).calls) {
      const outer = { ...end, stack: [...end.stack, call] };
      if (!isKnown(outer) && follows(outer)) all.push(outer);
    }
  }
  return all;
}

/** The function whose parameter fills a hole in the key of a command, beside literal text. */
function findCompleter({ node, stack }: Flow): FunctionNode | null {
  const parts = node.parent && commandAt(node.parent) ? evaluateString(node, stack) : [];
  const fn = wordsOf(keyPatternOf(parts)).length > 0 ? senderOf(stack.at(-1) ?? node) : null;
  return fn && parts.some((part) => 'hole' in part && asParameter(part.node)?.fn === fn) ? fn : null;
}

/** @param isPassed true if a caller completes the key to this pattern */
export function traceKey(
  starts: readonly (Node | Flow['source'])[],
  patterns: readonly string[],
  isPassed: (pattern: string) => boolean,
): KeyEnds {
  const findSuffix = (pattern: string): string | undefined =>
    patterns.find((own) => own !== '*' && pattern.endsWith(own));
  // A function that serves any key may put a prefix in front of it.
  const patternAt = ({ node, stack }: Flow['source']): string => {
    const [whole = '*', ...shorter] = keyPatternsOf(evaluateString(node, stack));
    const pattern = shorter.find((one) => patterns.some((own) => isSpellingOf(own, one))) ?? whole;
    return (stack.length > 0 && isWrapper(senderOf(node), node) ? findSuffix(pattern) : null) ?? pattern;
  };
  const follows = (built: Flow): boolean => {
    const pattern = patternAt(built);
    return (
      patterns.some((own) => isPieceOf(own, pattern)) || (built.stack.length > 0 && !!findSuffix(pattern))
    );
  };
  // A sink of the bare prefix, as in `'job:lock:'.concat(id)`, may complete the key.
  const isKey = (pattern: string): boolean =>
    patterns.some((own) => isSpellingOf(own, pattern) && (!addsSuffix(own, pattern) || isPassed(pattern))) ||
    (/\w\W\w/.test(pattern) && patterns.includes(`${pattern}*`));
  // The call of a builder with several results has no one pattern, but one of them may be the key.
  const findBuiltKey = ({ node, stack }: Flow): string | undefined =>
    (node.type === 'CallExpression' ? listPatterns(node, stack) : []).find(
      (built) => isDistinctive(built) && isKey(built),
    );
  const found = traceValue(starts, follows, endsInRawCommand);
  const ends = completeByCallers(found, follows, (end) => isKey(patternAt(end))).map((flow) => {
    const own = patternAt(flow);
    const pattern = own === '*' ? (findBuiltKey(flow) ?? patternAt(flow.source)) : own;
    // A constant such as `cabin_no` fits the key `cabin*` by chance, unless a command gets it.
    const fitsByChance =
      !pattern.includes('*') &&
      isKey(pattern) &&
      !patterns.some((one) => isDistinctive(one) && isPieceOf(one, pattern));
    return { ...flow, pattern, isDistinctive: isDistinctive(pattern) && !fitsByChance };
  });
  const growing = ends.filter((end) => end.isDistinctive && isAppendedTo(bindingOf(end.node)));
  return {
    sinks: ends.filter(({ pattern }) => isKey(pattern)),
    gaps: growing.map(({ node }) => spanOf(node)),
  };
}
