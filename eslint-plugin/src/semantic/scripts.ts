/** The Lua text that reaches eval, evalsha, defineCommand, defineScript, `new Script`. */
import { holeName } from 'lockproof-engine/lua';
import type { CallExpression, Node, TSESTree } from '../support/types.js';
import { calleeName, objectProperty, stringValue, unwrap } from './ast.js';
import { propertyName } from 'lockproof-engine/syntax';
import { resolve } from './values.js';

export interface ScriptSource {
  /** The Lua text; what JavaScript fills in at run time stands as `__js_0__`, `__js_1__` … */
  text: string;
  /** The expression that holds the text. */
  node: Node;
}

interface CustomCommand {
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
  const text = textOf(node, { count: 0 });
  if (text !== null) return { text, node };
  if (
    node.type === 'NewExpression' ||
    (node.type === 'CallExpression' && LOADERS.has(calleeName(node) ?? ''))
  ) {
    for (const argument of node.arguments) {
      const inner = unwrap(argument);
      if (inner.type === 'ObjectExpression') {
        const held = objectProperty(inner, 'SCRIPT') ?? objectProperty(inner, 'lua');
        if (held) return scriptOf(held.value, depth - 1);
      }
      const found = stringValue(inner)?.toLowerCase() === 'load' ? null : scriptOf(inner, depth - 1);
      if (found) return found;
    }
  }
  return null;
}

/** The text of a string expression, holes as identifiers; null when it is no string. */
function textOf(expression: Node, holes: { count: number }): string | null {
  const node = unwrap(expression);
  switch (node.type) {
    case 'Literal':
      return typeof node.value === 'string' ? node.value : null;
    case 'TaggedTemplateExpression':
      return textOf(node.quasi, holes);
    case 'TemplateLiteral':
      return node.quasis
        .map((quasi, i) => {
          const hole = node.expressions[i];
          return (quasi.value.cooked ?? quasi.value.raw) + (hole ? holeText(hole, holes) : '');
        })
        .join('');
    case 'BinaryExpression':
      return node.operator === '+' ? concatenated(node, holes) : null;
    case 'CallExpression':
      return joined(node, holes);
    default:
      return null;
  }
}

const hole = (holes: { count: number }): string => holeName(holes.count++);

function holeText(expression: Node, holes: { count: number }): string {
  return textOf(resolve(expression), holes) ?? hole(holes);
}

function concatenated(node: TSESTree.BinaryExpression, holes: { count: number }): string | null {
  const left = textOf(resolve(node.left), holes);
  const right = textOf(resolve(node.right), holes);
  if (left === null && right === null) return null;
  return (left ?? hole(holes)) + (right ?? hole(holes));
}

/** `['…', '…'].join('\n')`, and `.trim()` and the like on a text. */
function joined(call: CallExpression, holes: { count: number }): string | null {
  const callee = unwrap(call.callee);
  if (callee.type !== 'MemberExpression') return null;
  const name = propertyName(callee);
  const object = resolve(callee.object);
  if (name === 'trim' || name === 'toString' || name === 'replace' || name === 'replaceAll') {
    return textOf(object, holes);
  }
  if (name !== 'join' || object.type !== 'ArrayExpression') return null;
  const glue = call.arguments[0] ? (stringValue(call.arguments[0]) ?? '\n') : ',';
  return object.elements.map((element) => (element ? holeText(element, holes) : '')).join(glue);
}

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
    const options = call.arguments[0] && unwrap(call.arguments[0]);
    const scripts =
      options?.type === 'ObjectExpression' ? objectProperty(options, 'scripts')?.value : undefined;
    const object = scripts && resolve(scripts);
    if (object?.type !== 'ObjectExpression') continue;
    for (const property of object.properties) {
      const name = property.type === 'Property' ? propertyName(property) : null;
      if (property.type !== 'Property' || !name) continue;
      const made = resolve(property.value);
      const held = made.type === 'CallExpression' && made.arguments[0] ? unwrap(made.arguments[0]) : made;
      if (held.type === 'ObjectExpression') table.set(name, customFrom(held));
    }
  }
  return table;
}

function customFrom(options: TSESTree.ObjectExpression): CustomCommand {
  const lua = objectProperty(options, 'lua') ?? objectProperty(options, 'SCRIPT');
  const count = objectProperty(options, 'numberOfKeys') ?? objectProperty(options, 'NUMBER_OF_KEYS');
  const keys =
    count?.value.type === 'Literal' && typeof count.value.value === 'number' ? count.value.value : null;
  return { script: lua ? scriptOf(lua.value) : null, keys };
}
