/** Finds the DEL of a script that at most tests whether its key exists, and writes the owner check for it. */
import { nodesIn, rangeOf, type lua, type Range } from '../ast.js';
import { parseLua } from '../parse.js';
import { isDelete, isNamed, isRedisCall, kindOf, positionIn } from './outline.js';

export interface BlindDelete {
  /** The code to replace: the test for the key, or else the statement with the DEL. */
  readonly range: Range;
  /** The highest position in ARGV that the script reads. */
  readonly lastArgument: number;
  /** @param argument the position of the token in ARGV */
  readonly writeGuarded: (argument: number) => string;
}

/**
 * Null if the script does anything else with the key, or walks through KEYS or ARGV.
 * @param key the position in KEYS
 */
export function findBlindDelete(text: string, key: number): BlindDelete | null {
  const parsed = parseLua(text);
  const nodes = parsed.ok ? nodesIn(parsed.chunk.body) : [];
  const positionsIn = (table: 'ARGV' | 'KEYS'): number[] =>
    nodes.flatMap((node) => positionIn(table, node) ?? []);
  const tables = nodes.filter((node) => isNamed(node, 'ARGV', 'KEYS'));
  const statement = nodes.find((node) => isDeleteOf(key, resultOf(node)));
  const call = statement && resultOf(statement);
  if (
    !statement ||
    !call ||
    !isDelete(call) ||
    tables.length > positionsIn('ARGV').length + positionsIn('KEYS').length
  )
    return null;
  const clause = nodes.find((node) => node.type === 'IfClause' && node.body.some((one) => one === statement));
  const test = clause?.type === 'IfClause' && testsForKey(key, clause.condition) ? clause.condition : null;
  if (positionsIn('KEYS').filter((one) => one === key).length > (test ? 2 : 1)) return null;
  const range = rangeOf(test ?? statement);
  const textOf = (node: object): string => text.slice(...rangeOf(node));
  const get = textOf(call.arguments[0] ?? call)
    .replace(/[a-z]+/, 'get')
    .replace(/[A-Z]+/, 'GET');
  return {
    range,
    lastArgument: Math.max(0, ...positionsIn('ARGV')),
    writeGuarded(argument) {
      const isOwner = `${textOf(call.base)}(${get}, KEYS[${key}]) == ARGV[${argument}]`;
      if (test) return isOwner;
      const margin = /\r?\n[ \t]*$/.exec(text.slice(0, range[0]))?.[0];
      const parts = [`if ${isOwner} then`, (margin ? '  ' : '') + textOf(statement), 'end'];
      return [...parts, ...(statement.type === 'ReturnStatement' ? ['return 0'] : [])].join(margin ?? ' ');
    },
  };
}

/** The expression that a statement consists of, or returns. */
const resultOf = (node: lua.Node): lua.Node | undefined =>
  node.type === 'CallStatement'
    ? node.expression
    : node.type === 'ReturnStatement' && node.arguments.length === 1
      ? node.arguments[0]
      : undefined;

const isOnlyOn = (key: number, { arguments: [, first, other] }: lua.CallExpression): boolean =>
  !!first && !other && positionIn('KEYS', first) === key;

const isDeleteOf = (key: number, node: lua.Node | undefined): boolean =>
  !!node && isDelete(node) && isOnlyOn(key, node);

/** True for `GET key`, `GET key ~= false`, `EXISTS key == 1` and the like. */
function testsForKey(key: number, condition: lua.Expression): boolean {
  const isComparison = condition.type === 'BinaryExpression';
  const call = isComparison ? condition.left : condition;
  if (!isRedisCall(call) || !isOnlyOn(key, call)) return false;
  const comparison = isComparison
    ? `${condition.operator} ${'raw' in condition.right ? condition.right.raw : '?'}`
    : '';
  return (PRESENCE_TESTS[kindOf(call) ?? ''] ?? []).includes(comparison);
}

const PRESENCE_TESTS: Readonly<Partial<Record<string, readonly string[]>>> = {
  exists: ['== 1', '> 0', '~= 0'],
  read: ['', '~= false'],
};
