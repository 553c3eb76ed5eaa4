/** Recognises a script that deletes a key, and at most tests before whether it exists. */
import { nodesIn, type lua } from '../ast.ts';
import { parseLua } from '../parse.ts';
import { isDeleteOf, isNamed, isOnlyOn, isRedisCall, kindOf, positionIn } from './outline.ts';

/**
 * False if the script does anything else with the key, or walks through KEYS or ARGV.
 * @param key the position in KEYS
 */
export function deletesBlindly(text: string, key: number): boolean {
  const parsed = parseLua(text);
  const nodes = parsed.ok ? nodesIn(parsed.chunk.body) : [];
  const positionsIn = (table: 'ARGV' | 'KEYS'): number[] =>
    nodes.flatMap((node) => positionIn(table, node) ?? []);
  const tables = nodes.filter((node) => isNamed(node, 'ARGV', 'KEYS'));
  const statement = nodes.find((node) => isDeleteOf(key, resultOf(node)));
  if (!statement || tables.length > positionsIn('ARGV').length + positionsIn('KEYS').length) return false;
  const clause = nodes.find((node) => node.type === 'IfClause' && node.body.some((one) => one === statement));
  const isTested = clause?.type === 'IfClause' && testsForKey(key, clause.condition);
  return positionsIn('KEYS').filter((one) => one === key).length <= (isTested ? 2 : 1);
}

/** The expression that a statement consists of, or returns. */
const resultOf = (node: lua.Node): lua.Node | undefined =>
  node.type === 'CallStatement'
    ? node.expression
    : node.type === 'ReturnStatement' && node.arguments.length === 1
      ? node.arguments[0]
      : undefined;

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
