/** Finds the code of other files that may delete a held lock by a pattern. It takes no lock itself, so nothing else leads a run there. */
import { identifiersIn } from '../../interpreter/facts.ts';
import { constant } from '../../interpreter/values.ts';
import { isListedByGlob } from '../../models/redis/keys.ts';
import { defineScan } from '../../scans.ts';
import {
  ancestorsOf,
  calledName,
  childrenOf,
  functionName,
  isFunction,
  nodesOfType,
  receiverName,
  type Node,
  type TSESTree,
} from '../../syntax.ts';

/** True if the code sends KEYS or SCAN. */
export const sendsScan = defineScan(
  'sends scan',
  (code: Node): boolean => SCANS.some((name) => identifiersIn(code).has(name)) && callsIn(code).some(isScan),
);

const SCANS = ['keys', 'scan', 'scanIterator', 'scanStream'];

/** The `keys` of a Map takes no argument. */
const isScan = (call: TSESTree.CallExpression): boolean =>
  SCANS.includes(calledName(call)) &&
  call.arguments.length > 0 &&
  !/^(?:Object|_|R|)$/.test(receiverName(call));

/** True if the code, or a function of its file that it calls, has a pattern or a prefix that matches a lock's key: `` cache.purge(`shop:${id}:*`) ``. */
export function passesGlobFor(code: Node, pattern: string): boolean {
  const name = isFunction(code) ? functionName(code) : null;
  const globs = name ? (globsByFunction(ancestorsOf(code).at(-1) ?? code).get(name) ?? []) : globsIn(code);
  return globs.some((glob) => isListedByGlob(constant(glob), constant(pattern)));
}

/** Heuristic: the functions that add the wildcard themselves. */
const TAKES_PREFIX = /prefix|pattern|invalidate|purge|clear|flush|evict/i;

/** Heuristic: those that take no single key, so that what a builder makes for them may match any lock. */
const TAKES_PATTERN = /prefix|pattern|^(?:invalidate|purge)$/i;

const globsIn = defineScan('globs', (code: Node): string[] => findGlobs(code).map(({ glob }) => glob));

const globsByFunction = defineScan('globs by function', (program: Node) => {
  const found = findGlobs(program);
  const calls = found.length > 0 ? callsIn(program) : [];
  const byName = new Map<string, string[]>();
  const add = (place: Node, glob: string): void => {
    const enclosing = ancestorsOf(place).filter(isFunction);
    for (const name of enclosing.flatMap((fn) => functionName(fn) ?? [])) {
      const known = byName.get(name) ?? [];
      if (known.includes(glob)) continue;
      byName.set(name, [...known, glob]);
      for (const call of calls) if (calledName(call) === name && receiverName(call) === '') add(call, glob);
    }
  };
  for (const { node, glob } of found) add(node, glob);
  return byName;
});

function findGlobs(node: Node, found: { node: Node; glob: string }[] = []): typeof found {
  const { parent } = node;
  const receiver = parent?.type === 'CallExpression' && parent.callee !== node ? calledName(parent) : '';
  const pieces = piecesOf(node);
  if (pieces.some((piece) => /\w/.test(piece))) {
    const hasWildcard = pieces.some((piece) => piece.includes('*')) && !/\s/.test(pieces.join(''));
    if (hasWildcard || TAKES_PREFIX.test(receiver)) found.push({ node, glob: `${pieces.join('*')}*` });
  } else if (node.type === 'CallExpression' && TAKES_PATTERN.test(receiver)) found.push({ node, glob: '*' });
  else for (const child of childrenOf(node)) findGlobs(child, found);
  return found;
}

/** The literal parts of a string, between which its variable parts stand. */
function piecesOf(node: Node): string[] {
  if (node.type === 'Literal' && typeof node.value === 'string') return [node.value];
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.raw);
  const isSum = node.type === 'BinaryExpression' && node.operator === '+';
  return isSum ? [...piecesOf(node.left), ...piecesOf(node.right)] : [''];
}

const callsIn = (code: Node): TSESTree.CallExpression[] => nodesOfType(code, 'CallExpression');
