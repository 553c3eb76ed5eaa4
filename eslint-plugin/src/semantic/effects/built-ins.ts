/** The functions of the platform and of id packages that have no side effect, with the types of their results. */
import { calledOn, calleeName, stringValue, unwrap } from '../syntax/ast.ts';
import { ID_FUNCTIONS } from 'lockproof-engine/generators';
import { propertyName } from 'lockproof-engine/syntax';
import { importOf } from '../resolution/values.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { targetOf } from '../resolution/definitions.ts';
import { bindingOf } from '../syntax/variables.ts';

type Result = 'bytes' | 'number' | 'string';

const tabulate = (names: Partial<Record<Result, string>>): ReadonlyMap<string, Result> =>
  new Map(
    Object.entries(names).flatMap(([type, list]) => list.split(/\s+/).map((name) => [name, type as Result])),
  );

const FUNCTIONS = tabulate({
  string: `String JSON.stringify encodeURIComponent btoa os.hostname ${[...ID_FUNCTIONS].join(' ')}`,
  number: `Number parseInt parseFloat Number.parseInt Number.parseFloat Date.now performance.now process.hrtime.bigint
    Math.abs Math.ceil Math.floor Math.max Math.min Math.pow Math.random Math.round Math.trunc crypto.randomInt`,
  bytes: 'Buffer.from crypto.randomBytes',
});

const METHODS = tabulate({
  string: `toString toISOString toUTCString toLocaleString toDateString toHexString toFixed
    toLowerCase toUpperCase trim padStart substr substring join`,
  number: 'getTime',
});

/** The functions that only test their argument, with the type that passes. */
export const TYPE_TESTS: ReadonlyMap<string, 'bytes' | 'list'> = new Map([
  ['Array.isArray', 'list'],
  ['Buffer.isBuffer', 'bytes'],
]);

/** Such as `crypto.randomUUID`, under whatever name the file imports it. Null for what the file itself declares. */
export function qualifiedNameOf(expression: Node): string | null {
  const node = unwrap(expression);
  if (node.type === 'MemberExpression') {
    const object = qualifiedNameOf(node.object);
    return object && `${object}.${propertyName(node) ?? '*'}`.replace(/^global(?:This)?\./, '');
  }
  if (node.type === 'CallExpression' && qualifiedNameOf(node.callee) === 'require')
    return stringValue(node.arguments[0])?.replace(/^node:/, '') ?? null;
  if (node.type !== 'Identifier') return null;
  if (!bindingOf(node)?.defs.length) return node.name;
  const imported = importOf(node);
  return imported && [imported.module.replace(/^node:/, ''), imported.member].filter(Boolean).join('.');
}

/** Null for any other call. A method counts unless the project defines it. */
export function resultOfBuiltIn(call: CallExpression): Result | null {
  const method = calledOn(call) && METHODS.get(calleeName(call) ?? '');
  return method && !targetOf(call.callee)
    ? method
    : (FUNCTIONS.get(qualifiedNameOf(call.callee) ?? '') ?? null);
}

/** The `value` of `JSON.parse(value)` or `JSON.stringify(value)`. Null for a call with a reviver or a replacer. */
export function argumentOfJson(node: Node, method: 'parse' | 'stringify'): Node | null {
  const isCall = node.type === 'CallExpression' && qualifiedNameOf(node.callee) === `JSON.${method}`;
  return isCall && node.arguments.length === 1 ? (node.arguments[0] ?? null) : null;
}
