/** Go durations, zero values, struct literals and channels. */
import type { Node } from '../../support/types.ts';
import { closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { isProjectType } from './function.ts';
import type { Tree } from '../tree.ts';
import type { GoFile } from './file.ts';

/** Units of time in milliseconds. */
export const DURATIONS: Readonly<Record<string, number>> = {
  'time.Nanosecond': 1e-6,
  'time.Microsecond': 1e-3,
  'time.Millisecond': 1,
  'time.Second': 1_000,
  'time.Minute': 60_000,
  'time.Hour': 3_600_000,
};

/** Lowers a struct literal without running the class constructor. */
export function lowerStruct(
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
    .map(([name, of]) => [name, zeroValue(at, of, tree)] as const);
  const ofObject = (method: string, args: readonly Node[]): Node =>
    tree.callGlobal(at, 'Object', method, args);
  const model = tree.member(at, tree.name(at, type), 'prototype');
  const isWhole = declared && fields && !others.methods.has(type) && showsAllFields(declared.at);
  return ofObject('assign', [
    isProjectType(type, file) ? ofObject('create', [model]) : tree.object(at, []),
    ...(isWhole ? [] : [tree.name(at, `some ${type}`)]),
    tree.object(at, [...given, ...rest]),
  ]);
}

/** Functional options may set any field: `func New(key string, options ...Option)`. */
const hasOptions = (at: Syntax): boolean =>
  /^.*\.\.\.(?:func|[\w.]*Opt)/.test(closest(at, ['function_declaration', 'method_declaration'])?.text ?? '');

/** False if an embedded type contributes fields and methods. */
const showsAllFields = (type: Syntax): boolean =>
  type.type === 'type_spec' &&
  type.descendantsOfType('field_declaration').every((each) => field(each, 'name'));

/** An unknown value, assigned by code that is not analysed. */
export const externalValue = (at: Syntax, name: string, tree: Tree): Node =>
  tree.call(at, tree.name(at, `some ${name}`), []);

export const lastSent = (at: Syntax, channel: string, tree: Tree): Node =>
  tree.member(at, tree.name(at, 'all channels'), channel);

/** A channel send: visible to other goroutines, but not work under the lock. */
export const sendOnChannel = (at: Syntax, channel: string, right: Node, tree: Tree): Node =>
  tree.assign(at, lastSent(at, channel, tree), right);

/** A package variable without an initialiser is assumed to be set before use. */
export function initialGlobalValue(at: Syntax, type: string, tree: Tree): Node {
  if (at.type === 'const_spec') return tree.literal(at, numberOf(at));
  if (type === 'string') return externalValue(at, fieldText(at, 'name'), tree);
  return /^(?:\*|func\b)/.test(type) ? tree.name(at, `some ${type}`) : zeroValue(at, type, tree);
}

/** A local variable starts at its zero value, unless its address is taken. */
export function initialLocalValue(at: Syntax, type: string, tree: Tree): Node {
  const name = fieldText(at, 'name');
  const isAddressTaken = type === 'string' && new RegExp(`&${name}\\b`).test(at.parent?.parent?.text ?? '');
  return isAddressTaken || /^\[\w+\]byte$/.test(type)
    ? externalValue(at, name, tree)
    : zeroValue(at, type, tree);
}

/** The zero value of a type. Structs are unknown, because calls such as `json.Unmarshal` may fill them. */
export function zeroValue(at: Syntax, type: string, tree: Tree): Node {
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
  return Number(first) + childrenOf(parent).findIndex((each) => each.id === id);
}
