/** What a script's tree shows without running it. Fixes use it to tell a plain release or renewal from a script that does more. */
import { commandSpec, type CommandKind, type CommandSpec } from '../../knowledge/commands.ts';
import { callArguments, isCall, nodesIn, stringValue, type lua } from '../ast.ts';
import { parseLua } from '../parse.ts';

export interface ScriptOutline {
  /** The kind of each `redis.call`, in source order; null for a command that is unknown or computed. */
  readonly commands: readonly (CommandKind | null)[];
  /** The kinds of the commands on one of KEYS. Null if the script also uses that key in another way. */
  readonly commandsOnKey: (position: number) => readonly (CommandKind | null)[] | null;
  readonly strings: readonly string[];
  /** Equal for scripts that differ only in layout, quotes, the case of commands, or an `else` around the last `return`. */
  readonly shape: string;
  /** True if it reads KEYS and takes no names from other files, as the fragments that BullMQ joins do. */
  readonly isWhole: boolean;
  /** True if it decodes, searches or converts anything but its arguments. */
  readonly inspectsValue: boolean;
  /** The position in ARGV of the first argument that is compared for equality with anything but a literal. */
  readonly comparedArgument: number | null;
  /** True if it compares an argument with a literal, as in `ARGV[1] == 'failed'`. */
  readonly hasModeArgument: boolean;
  /** Each position in ARGV, once for every time that it is read. */
  readonly argumentReads: readonly number[];
  /** True if the script is nothing but a DEL of `KEYS[1]`. */
  readonly onlyDeletes: boolean;
  /** True if it deletes `KEYS[1]` on the one condition that its value is `ARGV[1]`, or is not. It does nothing else. */
  readonly isCompareAndDelete: boolean;
  /** True if it returns the reply of its DEL, and otherwise 0. */
  readonly returnsCount: boolean;
}

/** Null if the text is not Lua. */
export function outlineScript(text: string): ScriptOutline | null {
  const parsed = parseLua(text);
  if (!parsed.ok) return null;
  const nodes = nodesIn(parsed.chunk.body);
  const calls = nodes.filter(isRedisCall);
  const results = nodes.flatMap((node) => (node.type === 'ReturnStatement' ? node.arguments : []));
  const comparisons = nodes.flatMap((node) =>
    node.type === 'BinaryExpression' && (node.operator === '==' || node.operator === '~=')
      ? [[node.left, node.right]]
      : [],
  );
  const listCompared = (withLiteral: boolean): number[] =>
    comparisons
      .filter((sides) => sides.some((side) => 'raw' in side) === withLiteral)
      .flatMap((sides) => sides.flatMap((side) => positionIn('ARGV', side) ?? []));
  const [statement, ...others] = parsed.chunk.body;
  const only =
    statement?.type === 'CallStatement'
      ? statement.expression
      : statement?.type === 'ReturnStatement' && results[0];
  return {
    commands: calls.map(kindOf),
    commandsOnKey: (position) => {
      const positions = nodes.flatMap((node) => positionIn('KEYS', node) ?? []);
      const own = calls.filter(({ arguments: [, key] }) => key && positionIn('KEYS', key) === position);
      const isPlain =
        positions.length === nodes.filter((node) => isNamed(node, 'KEYS')).length &&
        positions.filter((one) => one === position).length === own.length;
      return isPlain && own.length > 0 ? own.map(kindOf) : null;
    },
    strings: nodes.flatMap((node) => (node.type === 'StringLiteral' ? stringValue(node) : [])),
    isWhole:
      nodes.some((node) => isNamed(node, 'KEYS')) &&
      !nodes.some((node) => isNamed(node, 'require')) &&
      !parsed.comments.some(({ value }) => value.includes('@include')),
    shape: nodes.flatMap(describeNode).join(' '),
    inspectsValue: nodes.some(inspectsValue),
    comparedArgument: listCompared(false)[0] ?? null,
    hasModeArgument: listCompared(true).length > 0,
    argumentReads: nodes.flatMap((node) => positionIn('ARGV', node) ?? []),
    onlyDeletes: others.length === 0 && !!only && isDeleteOf(1, only),
    isCompareAndDelete: isCompareAndDelete(nodes, calls),
    returnsCount:
      results.some(isDelete) && results.some((node) => node.type === 'NumericLiteral' && node.value === 0),
  };
}

function isCompareAndDelete(
  nodes: readonly lua.Node[],
  [read, remove, other]: lua.CallExpression[],
): boolean {
  const [comparison, ...operations] = nodes.filter((node) => 'operator' in node);
  const isToken = (node: lua.Node): boolean => positionIn('ARGV', node) === 1;
  return (
    !!read &&
    specOf(read) === commandSpec('get') &&
    isOnlyOn(1, read) &&
    isDeleteOf(1, remove) &&
    !other &&
    nodes.filter(isCall).length === 2 &&
    nodes.filter((node) => node.type === 'IfClause' || node.type === 'ElseifClause').length === 1 &&
    operations.length === 0 &&
    comparison?.type === 'BinaryExpression' &&
    /^[=~]=$/.test(comparison.operator) &&
    [comparison.left, comparison.right].every((side) => !('raw' in side)) &&
    nodes.some(isToken)
  );
}

function describeNode(node: lua.Node): string[] {
  if (node.type === 'ElseClause') return [];
  if (node.type === 'StringLiteral') return [stringValue(node).toLowerCase()];
  if (node.type === 'IfClause') return [`if ${node.body.length}`];
  if (node.type === 'Identifier') return [node.name];
  if ('operator' in node) return [node.operator];
  return ['raw' in node ? node.raw : node.type];
}

export const isNamed = (node: lua.Node, ...names: readonly string[]): boolean =>
  node.type === 'Identifier' && names.includes(node.name);

export const isRedisCall = (node: lua.Node): node is lua.CallExpression =>
  node.type === 'CallExpression' &&
  node.base.type === 'MemberExpression' &&
  isNamed(node.base.base, 'redis', 'server') &&
  isNamed(node.base.identifier, 'call', 'pcall');

const specOf = ({ arguments: [name] }: lua.CallExpression): CommandSpec | undefined =>
  name?.type === 'StringLiteral' ? commandSpec(stringValue(name).toLowerCase()) : undefined;

export const kindOf = (call: lua.CallExpression): CommandKind | null => specOf(call)?.kind ?? null;

/** DEL or UNLINK, whose reply is a count. */
const isDelete = (node: lua.Node): node is lua.CallExpression =>
  isRedisCall(node) && kindOf(node) === 'delete' && specOf(node)?.keys === 'all';

export const isOnlyOn = (key: number, { arguments: [, first, other] }: lua.CallExpression): boolean =>
  !!first && !other && positionIn('KEYS', first) === key;

export const isDeleteOf = (key: number, node: lua.Node | undefined): boolean =>
  !!node && isDelete(node) && isOnlyOn(key, node);

export const positionIn = (table: 'ARGV' | 'KEYS', node: lua.Node): number | null =>
  node.type === 'IndexExpression' && isNamed(node.base, table) && node.index.type === 'NumericLiteral'
    ? node.index.value
    : null;

function inspectsValue(node: lua.Node): boolean {
  if (node.type === 'MemberExpression')
    return node.indexer === ':' || isNamed(node.base, 'cjson', 'cmsgpack', 'string');
  const converted = isCall(node) && isNamed(node.base, 'tonumber') ? callArguments(node) : [];
  return converted.some((one) => positionIn('ARGV', one) === null);
}
