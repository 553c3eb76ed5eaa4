/** The Lua text that reaches eval, evalsha, defineCommand, defineScript, `new Script`. */
import { holeName } from 'lockproof-engine/lua';
import type { CallExpression, Node, TSESTree } from '../../support/types.ts';
import { calledOn, calleeName, propertyValue, stringValue, unwrap } from '../syntax/ast.ts';
import { propertyName } from 'lockproof-engine/syntax';
import { isInvocation } from '../syntax/functions.ts';
import { resolve } from '../resolution/values.ts';
import { bounded } from '../budget.ts';

export interface ScriptSource {
  /** The Lua text; what JavaScript fills in at run time stands as `__js_0__`, `__js_1__` … */
  text: string;
  /** The expression that holds the text. */
  node: Node;
}

export interface CustomCommand {
  script: ScriptSource | null;
  /** numberOfKeys; null where each call gives it. */
  keys: number | null;
}

/** The commands that this file registers on its clients, by name. */
export type ScriptTable = ReadonlyMap<string, CustomCommand>;

const LOADERS = new Set(['scriptLoad', 'script', 'createScript', 'defineScript', 'loadScript', 'load']);

/** Follows an expression to the Lua text behind it, through constants, fields and script loading. */
export function scriptOf(expression: Node, depth = 6): ScriptSource | null {
  if (depth === 0) return null;
  const node = resolve(expression);
  let holes = 0;
  const text = textOf(node, () => holeName(holes++));
  if (text !== null) return { text, node };
  if (!isInvocation(node) || (node.type === 'CallExpression' && !LOADERS.has(calleeName(node) ?? '')))
    return null;
  for (const argument of node.arguments.map(unwrap)) {
    const held = propertyValue(argument, 'SCRIPT') ?? propertyValue(argument, 'lua');
    if (held) return scriptOf(held, depth - 1);
    const found = stringValue(argument)?.toLowerCase() === 'load' ? null : scriptOf(argument, depth - 1);
    if (found) return found;
  }
  return null;
}

/** The text of a string expression, holes as identifiers; null when it is no string. */
const textOf = bounded((expression: Node, nextHole: () => string): string | null => {
  const node = unwrap(expression);
  // After `text = text + line`, the name leads back to this expression.
  const read = (part: Node): string | null =>
    resolve(part) === node ? null : textOf(resolve(part), nextHole);
  const fill = (part: Node | null | undefined): string => (part ? (read(part) ?? nextHole()) : '');
  switch (node.type) {
    case 'TaggedTemplateExpression':
      return textOf(node.quasi, nextHole);
    case 'TemplateLiteral':
      return node.quasis
        .map(({ value }, i) => (value.cooked ?? value.raw) + fill(node.expressions[i]))
        .join('');
    case 'BinaryExpression': {
      if (node.operator !== '+') return null;
      const [left, right] = [read(node.left), read(node.right)];
      return left === null && right === null ? null : (left ?? nextHole()) + (right ?? nextHole());
    }
    // `['…', '…'].join('\n')`, and `.trim()` and the like on a text.
    case 'CallExpression': {
      const [receiver, name, [glue]] = [calledOn(node), calleeName(node) ?? '', node.arguments];
      if (receiver && ['trim', 'toString', 'replace', 'replaceAll'].includes(name)) return read(receiver);
      const lines = receiver && name === 'join' ? resolve(receiver) : null;
      if (lines?.type !== 'ArrayExpression') return null;
      return lines.elements.map(fill).join(glue ? (stringValue(glue) ?? '\n') : ',');
    }
    default:
      return stringValue(node);
  }
});

/** Collects `defineCommand('name', { numberOfKeys, lua })` and `{ scripts: { name: … } }` of client options. */
export function collectScripts(calls: readonly (CallExpression | TSESTree.NewExpression)[]): ScriptTable {
  const table = new Map<string, CustomCommand>();
  for (const call of calls) {
    if (call.type === 'CallExpression' && calleeName(call) === 'defineCommand') {
      const name = stringValue(call.arguments[0] && resolve(call.arguments[0]));
      const options = call.arguments[1] && resolve(call.arguments[1]);
      if (name && options?.type === 'ObjectExpression') table.set(name, customFrom(options));
      continue;
    }
    const scripts = call.arguments[0] && propertyValue(unwrap(call.arguments[0]), 'scripts');
    const object = scripts && resolve(scripts);
    if (object?.type !== 'ObjectExpression') continue;
    for (const property of object.properties) {
      const name = propertyName(property);
      if (property.type !== 'Property' || !name) continue;
      const made = resolve(property.value);
      const held = made.type === 'CallExpression' && made.arguments[0] ? unwrap(made.arguments[0]) : made;
      if (held.type === 'ObjectExpression') table.set(name, customFrom(held));
    }
  }
  return table;
}

function customFrom(options: Node): CustomCommand {
  const lua = propertyValue(options, 'lua') ?? propertyValue(options, 'SCRIPT');
  const count = propertyValue(options, 'numberOfKeys') ?? propertyValue(options, 'NUMBER_OF_KEYS');
  const keys = count?.type === 'Literal' && typeof count.value === 'number' ? count.value : null;
  return { script: lua ? scriptOf(lua) : null, keys };
}
