/**
 * Answers which functions a call can run. This is class hierarchy analysis, narrowed by what the project constructs and provides: a
 * receiver that is known to be `new Cache()` has that class alone, and one that is only declared as a `Cache` may be any subclass,
 * or whatever a container supplies in its place.
 */
import { defineScan } from 'lockproof-engine/scans';
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { calledOn, calleeName, isCallOf, isClass, isOfThis, stringValue, unwrap } from '../syntax/ast.ts';
import { qualifiedNameOf } from '../effects/built-ins.ts';
import {
  listSignatures,
  maySatisfy,
  nameOfType,
  searchLiterals,
  signaturesOf,
  subtypesOf,
  supertypesOf,
} from '../types/contracts.ts';
import { functionsAmong, select, targetOf, valuesOf, type Definition } from './definitions.ts';
import { invocationOf } from '../syntax/functions.ts';
import { DISPATCH, PROJECT } from '../reach.ts';
import { nodesIn, searchPrograms } from '../sources.ts';
import { matching } from '../../workspace/text-facts.ts';

export interface Targets {
  readonly functions: readonly FunctionNode[];
  /** A receiver or a method whose code is not known. With one, `functions` is incomplete. */
  readonly gap: Node | null;
}

export const targetsOf: (call: CallExpression) => Targets = recursive<CallExpression, Targets>(
  (call) => {
    const [receiver, name] = [calledOn(call), calleeName(call)];
    const values =
      receiver && name !== null ? listMethods(call, receiver, name) : valuesOf(call.callee, DISPATCH);
    const functions = functionsAmong(values);
    const other = values.find(({ node }) => !node || !isFunction(node));
    return {
      functions: [...new Set(functions)],
      gap: other || functions.length === 0 ? (other?.node ?? call) : null,
    };
  },
  { functions: [], gap: null },
);

/** True if a call may run a function of its own name. That needs no search for the wrappers that a loop puts around methods. */
export function mayRunNamesake(call: CallExpression, fn: FunctionNode): boolean {
  const [receiver, name] = [calledOn(call), calleeName(call)];
  if (!receiver || name === null) return targetsOf(call).functions.includes(fn);
  return (
    targetOf(call.callee) === fn || functionsAmong(listMethods(call, receiver, name, false)).includes(fn)
  );
}

/** The objects on which a call of a method may find its code. A smaller reach than `DISPATCH` gives a part of them for less work. */
export function receiversOf(receiver: Node, name: string, reach = DISPATCH): Definition[] {
  const values = valuesOf(receiver, reach);
  // An interface or an abstract method has no code. The classes that implement it are among the other values.
  const isContract = ({ node }: Definition): boolean => !!node && listSignatures(node, name).length > 0;
  const literals = values.flatMap((value) =>
    value.node && (value.kind === 'shape' || isContract(value)) ? listLiteralsOf(value.node, name) : [],
  );
  return [
    ...values.filter((value) => !isContract(value)),
    ...literals.map((node): Definition => ({ kind: 'value', node })),
  ];
}

/** The object literals with a method that are declared to have a type, or one of its subtypes. */
const listLiteralsOf = (type: Node, name: string): Node[] =>
  [type, ...subtypesOf(type)]
    .flatMap((each) => (each === type || !isClass(each) ? (nameOfType(each) ?? []) : []))
    .flatMap((word) => searchLiterals(type, word, name))
    .filter((literal) => supertypesOf(literal).includes(type));

function listMethods(call: CallExpression, receiver: Node, name: string, withWrappers = true): Definition[] {
  const objects = receiversOf(receiver, name);
  const declared = objects.flatMap((object) =>
    select([object], name, DISPATCH).map((method) => ({ ...method, node: method.node ?? object.node })),
  ) as Definition[];
  const mixed = functionsAmong(declared)
    .flatMap((fn) => listMixedOverrides(fn, [call]))
    .map((node): Definition => ({ kind: 'value', node }));
  return [...declared, ...mixed, ...listReplacements(receiver, objects, name, withWrappers)];
}

/** An object literal's method may be replaced on `this`: after a spread, by `Object.assign`, or in the `methods` of a schema. */
export function listMixedOverrides(fn: FunctionNode, calls: readonly CallExpression[]): FunctionNode[] {
  const name = fn.parent.type === 'Property' ? functionName(fn) : null;
  if (!name || !calls.some((call) => calledOn(call)?.type === 'ThisExpression')) return [];
  return searchLiterals(fn, name, name)
    .filter(extendsAnother)
    .flatMap((node) => functionsAmong(select([{ kind: 'value', node }], name, PROJECT)))
    .filter((other) => other !== fn);
}

const extendsAnother = (literal: Node): boolean =>
  (literal.type === 'ObjectExpression' && literal.properties.some(({ type }) => type === 'SpreadElement')) ||
  (literal.parent?.type === 'Property' && propertyName(literal.parent) === 'methods') ||
  (literal.parent?.type === 'CallExpression' && qualifiedNameOf(literal.parent.callee) === 'Object.assign');

/** The functions that code stores under the method's name later: on one of the objects, or on a prototype of theirs. */
function listReplacements(
  from: Node,
  objects: readonly Definition[],
  name: string,
  withWrappers: boolean,
): Definition[] {
  const holders = new Set(objects.flatMap(({ node }) => (node ? [node, ...supertypesOf(node)] : [])));
  const isHolder = (object: Node): boolean =>
    valuesOf(
      object.type === 'MemberExpression' && propertyName(object) === 'prototype' ? object.object : object,
    ).some(({ node }) => node && holders.has(node));
  const word = RegExp.escape(name);
  const pattern = new RegExp(
    String.raw`[.'"]${word}(?:['"]\])?\s*(?:\?\?|\|\|)?=(?![=>])|Object\.(?:assign|defineProperty)\([^;]*?(?<![.\w])${word}\b`,
  );
  const named = searchPrograms(from, name, matching(pattern))
    .flatMap((program) => mayWriteMember(program, name))
    .flatMap((node) => readWrites(node, name));
  const computed = (withWrappers ? searchPrograms(from, '', WRAPS_COMPUTED_MEMBER) : []).flatMap((program) =>
    computedWritesIn(program),
  );
  return [...named, ...computed]
    .filter(({ object, value }) => !isOwnBinding(value, name) && isHolder(unwrap(object)))
    .flatMap(({ value }) =>
      valuesOf(value).map((one): Definition => (one.node ? one : { kind: 'unknown', node: value })),
    );
}

/** The nodes that `readWrites` may accept. */
const mayWriteMember = defineScan('member writes', (program: Node, name) =>
  nodesIn(program).filter((node) =>
    node.type === 'AssignmentExpression'
      ? propertyName(unwrap(node.left)) === name
      : isCallOf(node, ['assign', 'defineProperty']),
  ),
);

const computedWritesIn = defineScan('computed writes', (program: Node) =>
  nodesIn(program).flatMap(readComputedWrite),
);

/** Reads `object.name = value`, `Object.assign(object, { name: value })` and `Object.defineProperty(object, 'name', value)`. */
function readWrites(node: Node, name: string): { object: Node; value: Node }[] {
  if (node.type === 'AssignmentExpression') {
    const target = unwrap(node.left);
    const isNamed = target.type === 'MemberExpression' && propertyName(target) === name;
    return isNamed ? [{ object: target.object, value: node.right }] : [];
  }
  const [object, ...rest] = node.type === 'CallExpression' ? node.arguments : [];
  if (node.type !== 'CallExpression' || !object) return [];
  const callee = qualifiedNameOf(node.callee);
  if (callee === 'Object.defineProperty')
    return stringValue(rest[0]) === name ? rest.slice(1).map((value) => ({ object, value })) : [];
  return (callee === 'Object.assign' ? rest : [])
    .flatMap((source) => select(valuesOf(source), name, DISPATCH))
    .flatMap(({ node: value }) => (value ? { object, value } : []));
}

const FUNCTION_START = String.raw`(?:async\b|function\b|(?:\([^()]*\)(?::[^=;]+)?|\w+)\s*=>)`;

/** Code that wraps methods in a loop need not spell their names, but it both reads and writes one computed member. */
const WRAPS_COMPUTED_MEMBER = matching(
  new RegExp(
    [
      String.raw`\[(\w+)\][^]{0,400}?(?:\[\1\]\s*=\s*${FUNCTION_START}|defineProperty\([^,]+,\s*\1,)`,
      String.raw`\[(\w+)\](?<=(\w+)\[\w+\])\s*=\s*(?:${FUNCTION_START}[^]{0,400}?|\w+\([^;]{0,200}?\3)\[\2\]`,
    ].join('|'),
  ),
);

/** Reads `object[name] = wrapper` and `Object.defineProperty(object, name, …)`, which may replace any method. */
function readComputedWrite(node: Node): { object: Node; value: Node }[] {
  if (node.type === 'CallExpression') {
    const [object, name, value] = node.arguments;
    const isComputed =
      name?.type === 'Identifier' &&
      calleeName(node) === 'defineProperty' &&
      qualifiedNameOf(node.callee) === 'Object.defineProperty';
    return isComputed && object && value ? [{ object, value }] : [];
  }
  if (node.type !== 'AssignmentExpression') return [];
  const [target, value] = [unwrap(node.left), unwrap(node.right)];
  const isComputed = target.type === 'MemberExpression' && propertyName(target) === null;
  return isComputed && (isFunction(value) || value.type === 'CallExpression')
    ? [{ object: target.object, value }]
    : [];
}

/** True for the value in `this.del = this.del.bind(this)`, also with a computed name, which runs the same method. */
function isOwnBinding(value: Node, name: string): boolean {
  const bound = value.type === 'CallExpression' && calleeName(value) === 'bind' ? calledOn(value) : null;
  return !!bound && isOfThis(bound) && (propertyName(bound) ?? name) === name;
}

/**
 * The functions that data flow follows a callee into. Empty unless they are all known. Only a choice or an interface takes the wider
 * search of `targetsOf`, which a fix makes anyway before it replaces the call.
 */
export function implementationsOf(callee: Node): readonly FunctionNode[] {
  const [target, member, call] = [targetOf(callee), unwrap(callee), invocationOf(callee)];
  if (target || member.type !== 'MemberExpression' || call?.type !== 'CallExpression')
    return target ? [target] : [];
  if (valuesOf(member.object).some(({ kind }) => kind === 'package' || kind === 'unknown')) return [];
  const { functions, gap } = targetsOf(call);
  return gap ? [] : functions;
}

/** False if the type of a callee's receiver has classes of its own, none of which has this method. */
export function mayName(callee: Node, method: FunctionNode): boolean {
  const implementations = implementationsOf(callee);
  const mayStandFor = (other: FunctionNode): boolean =>
    signaturesOf(other).length === 0 ||
    signaturesOf(other).some((signature) => maySatisfy(method, signature));
  return (
    implementations.length === 0 || implementations.includes(method) || implementations.some(mayStandFor)
  );
}
