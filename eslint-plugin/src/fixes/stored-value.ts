/** What a lock stores: how it becomes like no other, and whether anybody reads more in it than its owner. */
import { functionOf, objectProperty, parentOf, unwrap, variableNamed } from '../syntax/ast.js';
import { originOf, resolve, variableOf } from '../syntax/values.js';
import type { Node, SourceCode, TSESTree } from '../types.js';
import { nameAt } from './import.js';
import type { OwnToken } from './own-token.js';

/** Makers of random ids that a file may have at hand. */
const MAKERS = [
  ['node:crypto', 'randomUUID'],
  ['crypto', 'randomUUID'],
  ['uuid', 'v4'],
] as const;

/** In the words of the file; else by the `crypto` of the platform. */
function newToken(sourceCode: SourceCode, at: Node): string {
  for (const [source, name] of MAKERS) {
    const known = nameAt(sourceCode, source, name, at);
    if (known) return `${known}()`;
  }
  const isPlatforms =
    !variableNamed(sourceCode, at, 'crypto')?.defs.length ||
    MAKERS.some(([source]) => nameAt(sourceCode, source, 'default', at) === 'crypto');
  return isPlatforms ? 'crypto.randomUUID()' : 'globalThis.crypto.randomUUID()';
}

/** A new token; a record keeps its fields and gets one more. */
export function madeUnique(sourceCode: SourceCode, value: Node): string {
  const made = newToken(sourceCode, value);
  const record = recordIn(value);
  const last = record?.properties.at(-1);
  if (!record || !last || objectProperty(record, 'token')) return made;
  const [start, end] = value.range;
  const { text } = sourceCode;
  const between = text.slice(record.range[0] + 1, record.properties[0]?.range[0]);
  return `${text.slice(start, last.range[1])},${between || ' '}token: ${made}${text.slice(last.range[1], end)}`;
}

/** `JSON.stringify({ … })` */
export function recordIn(value: Node): TSESTree.ObjectExpression | null {
  const node = unwrap(value);
  const [given] = node.type === 'CallExpression' ? node.arguments : [];
  const record = given && unwrap(given);
  return record?.type === 'ObjectExpression' ? record : null;
}

/** `JSON.stringify({ … } satisfies Lock)`: a token would be one field too many. */
export function isOfFixedShape(value: Node): boolean {
  const node = unwrap(value);
  return node.type === 'CallExpression' && node.arguments[0]?.type === 'TSSatisfiesExpression';
}

/** What makes the value of a constant within the function; null where the constant is also reckoned with. */
export function makerOf(sourceCode: SourceCode, value: Node): Node | null {
  const node = unwrap(value);
  const variable = node.type === 'Identifier' ? variableOf(sourceCode, node) : null;
  const declarator = variable?.defs[0]?.node as TSESTree.VariableDeclarator | undefined;
  if (declarator?.type !== 'VariableDeclarator' || declarator.id.type !== 'Identifier') return null;
  const isReckonedWith = variable?.references.some(({ identifier }) => {
    const up = parentOf(identifier);
    if (up?.type === 'Property' && /(?:At|time|date)$/i.test(identifier.name)) return true;
    return up?.type === 'BinaryExpression' && !/^[!=]==?$/.test(up.operator);
  });
  return isReckonedWith || functionOf(declarator) !== functionOf(value) ? null : declarator.init;
}

const WEAK = /\bMath\.random\b|\bDate\b|\bprocess\.pid\b/;

/** What makes the id of an object or of a module by chance or by the clock; in a template, that part of it. */
export function weakPartOf(sourceCode: SourceCode, value: Node): Node | null {
  const origin = originOf(sourceCode, unwrap(value));
  if (origin.kind !== 'value' || functionOf(origin.node) === functionOf(value)) return null;
  let made = unwrap(origin.node);
  while (made.type === 'LogicalExpression') made = unwrap(made.right);
  const parts = made.type === 'TemplateLiteral' ? made.expressions : [made];
  return parts.findLast((part) => WEAK.test(sourceCode.getText(part))) ?? null;
}

/** The same text or number each time: it tells nothing but that there is a lock. */
export const isFixed = (sourceCode: SourceCode, value: Node): boolean =>
  resolve(sourceCode, value).type === 'Literal';

/** Does anybody in this file read who or what it is? A fixed value tells only that there is one. */
export function isReadElsewhere({ sourceCode, commands, lock }: OwnToken, value: Node): boolean {
  if (lock.token.isUnique || recordIn(value) || isFixed(sourceCode, value)) return false;
  const maker = makerOf(sourceCode, value);
  if (lock.token.weak && !(maker && recordIn(maker))) return false;
  const acts = [...(lock.acquire ? [lock.acquire] : []), ...lock.releases, ...lock.renewals];
  // A release may read it by itself.
  if (lock.reads.some(({ call }) => acts.every((act) => act.call !== call))) return true;
  const keys = new Set(acts.map(({ key }) => key));
  return commands.some(
    ({ op, keys: [key] }) =>
      (op === 'get' || op === 'mget') && key && keys.has(sourceCode.getText(unwrap(key))),
  );
}
