/** Values as a program finds them: units of time, what a type begins with, objects. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { around, field, partsOf } from '../syntax.js';
import { isKnown } from './function.js';
import type { Tree } from '../tree.js';
import type { GoFile } from './file.js';

/** Units of time in milliseconds. */
export const DURATIONS: Readonly<Record<string, number>> = {
  'time.Nanosecond': 1e-6,
  'time.Microsecond': 1e-3,
  'time.Millisecond': 1,
  'time.Second': 1_000,
  'time.Minute': 60_000,
  'time.Hour': 3_600_000,
};

/** A value of a type. Its constructor is for whoever gets one from elsewhere. */
export function made(
  at: Syntax,
  type: string,
  given: readonly (readonly [string, Node])[],
  file: GoFile,
): Node {
  const { tree, types, others } = file;
  const declared = types.get(type);
  if (!/^(?!map$)[\w.]+$/.test(type)) return tree.object(at, given);
  const names = new Set(given.map(([name]) => name));
  const fields = hasOptions(at) ? undefined : declared?.fields;
  const rest = [...(fields ?? [])]
    .filter(([name]) => !names.has(name))
    .map(([name, of]) => [name, zero(at, of, tree)] as const);
  const ofObject = (method: string, args: readonly Node[]): Node =>
    tree.call(at, tree.member(at, tree.name(at, 'Object'), method), args);
  const model = tree.member(at, tree.name(at, type), 'prototype');
  const isWhole = declared && fields && !others.methods.has(type) && showsAllFields(declared.at);
  return ofObject('assign', [
    isKnown(type, file) ? ofObject('create', [model]) : tree.object(at, []),
    ...(isWhole ? [] : [tree.name(at, `some ${type}`)]),
    tree.object(at, [...given, ...rest]),
  ]);
}

/** `func New(key string, options ...Option)`: these may fill any field. */
const hasOptions = (at: Syntax): boolean =>
  /^.*\.\.\.(?:func|[\w.]*Opt)/.test(around(at, ['function_declaration', 'method_declaration'])?.text ?? '');

/** What is embedded brings fields and methods of its own. */
const showsAllFields = (type: Syntax): boolean =>
  type.type === 'type_spec' &&
  type.descendantsOfType('field_declaration').every((each) => field(each, 'name'));

/** What somebody else puts into a variable. */
export const filled = (at: Syntax, name: string, tree: Tree): Node =>
  tree.call(at, tree.name(at, `some ${name}`), []);

export const lastSent = (at: Syntax, channel: string, tree: Tree): Node =>
  tree.member(at, tree.name(at, 'all channels'), channel);

/** Other goroutines hear of it, though it is no work. */
export const signalled = (at: Syntax, channel: string, right: Node, tree: Tree): Node =>
  tree.make(at, 'AssignmentExpression', { operator: '=', left: lastSent(at, channel, tree), right });

/** What a variable of the whole package holds that was given nothing where it stands: somebody fills it before it is used. */
export function someday(at: Syntax, type: string, tree: Tree): Node {
  if (at.type === 'const_spec') return tree.literal(at, numberOf(at));
  if (type === 'string') return filled(at, field(at, 'name')?.text ?? '', tree);
  return /^(?:\*|func\b)/.test(type) ? tree.name(at, `some ${type}`) : zero(at, type, tree);
}

/** The same for one of a function: whoever is given its address fills it. */
export function atFirst(at: Syntax, type: string, tree: Tree): Node {
  const name = field(at, 'name')?.text ?? '';
  const isLent = type === 'string' && new RegExp(`&${name}\\b`).test(at.parent?.parent?.text ?? '');
  return isLent || /^\[\w+\]byte$/.test(type) ? filled(at, name, tree) : zero(at, type, tree);
}

/** What a variable holds that was given nothing. What others may fill, such as `json.Unmarshal(text, &order)`, is unknown. */
export function zero(at: Syntax, type: string, tree: Tree): Node {
  if (type === 'string') return tree.literal(at, '');
  if (type === 'bool') return tree.literal(at, false);
  if (/^u?int\d*$|^float\d*$/.test(type)) return tree.literal(at, 0);
  if (type.startsWith('[')) return tree.list(at, []);
  if (type.startsWith('map[')) return tree.object(at, []);
  return /^(?:\*|error$|func\b|any$|interface\b)/.test(type)
    ? tree.literal(at, null)
    : tree.name(at, `some ${type}`);
}

/** A constant without a value counts on from `iota`, or from `iota + 1`. */
function numberOf({ id, parent }: Syntax): number {
  const [, first = 0] = /\biota \+ (\d+)/.exec(parent?.text ?? '') ?? [];
  return Number(first) + partsOf(parent).findIndex((each) => each.id === id);
}
