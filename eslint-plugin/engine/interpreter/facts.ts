/** Syntactic facts about subtrees, computed once for all runs. */
import { tracked } from '../caches.ts';
import { defineScan } from '../scans.ts';
import {
  ancestorsOf,
  boundNames,
  childrenOf,
  endsWithThrow,
  functionAround,
  functionName,
  isFunction,
  isOfType,
  lastName,
  nodesOfType,
  parameterNames,
  someOwnNode,
  unwrapExpression,
  type Node,
  type TSESTree,
} from '../syntax.ts';

/** Visits the descendants of a node, skipping the children of those for which the visitor returns false. */
function walk(node: Node, visit: (node: Node) => boolean): void {
  for (const child of childrenOf(node)) if (visit(child)) walk(child, visit);
}

/** The `var` names of a function body, and `arguments` if it is used. */
export const hoistedIn = tracked((body: Node): ReadonlySet<string> => {
  const names = new Set<string>();
  walk(body, (node) => {
    if (node.type === 'Identifier' && node.name === 'arguments') names.add(node.name);
    if (node.type === 'VariableDeclaration' && node.kind === 'var')
      for (const { id } of node.declarations) for (const name of boundNames(id)) names.add(name);
    // An arrow function has the `arguments` of the function around it.
    if (node.type === 'ArrowFunctionExpression' && hoistedIn(node.body).has('arguments'))
      names.add('arguments');
    return !isFunction(node);
  });
  return names;
});

/** True if the node awaits or yields outside nested functions. */
export const containsAwait = tracked((inside: Node) =>
  childrenOf(inside).some((child) =>
    someOwnNode(child, (node) => isOfType(node, 'AwaitExpression', 'YieldExpression')),
  ),
);

export const identifiersIn = defineScan(
  'identifiers',
  (inside: Node) => new Set(nodesOfType(inside, 'Identifier').map(({ name }) => name)),
);

/** True if the code names a parameter of a function around it. */
export const usesParameter = (code: Node): boolean =>
  ancestorsOf(code).some((fn) => parameterNames(fn).some((name) => identifiersIn(code).has(name)));

const matchesIdentifier = defineScan('matches identifier', (inside: Node, source) => {
  const pattern = new RegExp(source, 'i');
  return [...identifiersIn(inside)].some((name) => pattern.test(name));
});

/** True if an identifier matches the pattern, in any case. Unlike a loop over `identifiersIn`, the caller depends only on the answer. */
export const hasIdentifierLike = (inside: Node, { source }: RegExp): boolean =>
  matchesIdentifier(inside, source);

/** The variables that inner functions expose to their callers: `() => lost`, `check() { if (lost) throw … }`. */
export const exposedNamesIn = tracked((fn: Node) => {
  const names = new Set<string>();
  const note = (node: Node): boolean => {
    const exposed =
      node.type === 'ReturnStatement'
        ? node.argument
        : node.type === 'IfStatement' && endsWithThrow(node.consequent)
          ? node.test
          : node.type === 'ArrowFunctionExpression' && node.expression
            ? node.body
            : null;
    if (exposed && /^(?:Identifier|Unary|Logical|Binary)/.test(exposed.type))
      for (const name of identifiersIn(exposed)) names.add(name);
    return true;
  };
  walk(fn, (node) => {
    if (isFunction(node) && note(node)) walk(node, note);
    return !isFunction(node);
  });
  return names;
});

/** All assignments and updates below a node. The value is null for `count++`. */
const writesIn = tracked((inside: Node): { target: Node; value: Node | null }[] =>
  childrenOf(inside)
    .flatMap((child) => nodesOfType(child, 'AssignmentExpression', 'UpdateExpression'))
    .map((node) =>
      'left' in node ? { target: node.left, value: node.right } : { target: node.argument, value: null },
    ),
);

/** The name of a property that is written to; `*` for a computed one. */
const propertyIn = ({ computed, property }: TSESTree.MemberExpression): string =>
  computed || !('name' in property) ? '*' : property.name;

/** A variable, or a property with a dot before its name. */
function namesOf(target: Node): string[] {
  const reference = unwrapExpression(target);
  return reference.type === 'MemberExpression' ? [`.${propertyIn(reference)}`] : boundNames(reference);
}

/** The assigned names. Property names start with a dot. */
export const writtenIn = defineScan(
  'written',
  (inside: Node) => new Set(writesIn(inside).flatMap(({ target }) => namesOf(target))),
);

/** The targets of the assignments to a variable or property of this name. */
export const assignmentsTo = (name: string, inside: Node): Node[] =>
  writesIn(inside).flatMap(({ target }) =>
    namesOf(target).some((written) => written === name || written === `.${name}`) ? target : [],
  );

/** True for `this.name = …` in a constructor, which sets the initial value rather than changing it. */
function isInitialization(target: Node, inside: Node): boolean {
  if (target.type !== 'MemberExpression' || target.object.type !== 'ThisExpression') return false;
  const fn = functionAround(target);
  if (fn?.parent.type === 'MethodDefinition') return fn.parent.kind === 'constructor';
  return !!fn && prototypeOwnersIn(inside).has(functionName(fn) ?? '');
}

/** The constructor functions: the `Lock` of each `Lock.prototype`. */
const prototypeOwnersIn = tracked((inside: Node) => {
  const prototypes = nodesOfType(inside, 'MemberExpression').filter(
    (node) => propertyIn(node) === 'prototype',
  );
  return new Set(prototypes.map(({ object }) => lastName(object)));
});

/** For each name that changes, whether it receives only string literals: `this.state = 'ready'`. */
const statesIn = defineScan('states', (inside: Node) => {
  const states = new Map<string, boolean>();
  for (const { target, value } of writesIn(inside)) {
    if (isInitialization(target, inside)) continue;
    const isWord = value?.type === 'Literal' && typeof value.value === 'string';
    for (const name of namesOf(target)) states.set(name, isWord && states.get(name) !== false);
  }
  return states;
});

/**
 * True if an earlier request may have replaced an initial value. Falsy values and booleans may change if they are
 * assigned anywhere; other values count as configuration, unless they are a status string.
 */
export const mayHaveChanged = (program: Node, name: string, first: unknown): boolean =>
  first && first !== true ? statesIn(program).get(name) === true : writtenIn(program).has(name);

/** Maps assigned names to their factory: `this.client = await createClient().connect()` maps `.client` to `createClient`. */
export const factoriesIn = defineScan('factories', (inside: Node) => {
  const factories = new Map<string, string>();
  for (const { target, value } of writesIn(inside)) {
    const [name] = namesOf(target);
    const factory = value && factoryOf(value);
    if (name && factory) factories.set(name, factory);
  }
  return factories;
});

function factoryOf(value: Node): string | null {
  const node = unwrapExpression(value);
  switch (node.type) {
    case 'AwaitExpression':
      return factoryOf(node.argument);
    case 'NewExpression':
    case 'CallExpression':
      return node.callee.type === 'Identifier' ? node.callee.name : factoryOf(node.callee);
    case 'MemberExpression':
      return factoryOf(node.object);
    default:
      return null;
  }
}

/** The assigned properties of each variable. */
export const propertiesIn = defineScan('properties', (inside: Node) => {
  const properties = new Map<string, Set<string>>();
  for (const { target } of writesIn(inside)) {
    const reference = unwrapExpression(target);
    if (reference.type !== 'MemberExpression' || reference.object.type !== 'Identifier') continue;
    const { name } = reference.object;
    properties.set(name, (properties.get(name) ?? new Set()).add(propertyIn(reference)));
  }
  return properties;
});

/** Maps each interface to the class or object that implements it in this file; null if several do. */
export const implementersIn = defineScan('implementers', (program: Node) => {
  const implementers = new Map<string, string | null>();
  const add = (type: string, name: string | null): void => {
    implementers.set(type, implementers.has(type) ? null : name);
  };
  walk(program, (node) => {
    const type =
      node.type === 'VariableDeclarator' &&
      node.init?.type === 'ObjectExpression' &&
      node.init.properties.some((each) => each.type === 'Property' && isFunction(each.value)) &&
      typeNameOf(node.id);
    if (type) add(type, lastName(node.id));
    if (node.type !== 'ClassDeclaration') return !isFunction(node);
    // JavaScript-only parsers omit `implements`.
    for (const { expression } of (node as Partial<TSESTree.ClassDeclaration>).implements ?? [])
      if (expression.type === 'Identifier') add(expression.name, node.id?.name ?? null);
    return false;
  });
  return implementers;
});

/** The name in a type annotation such as `store: Store`. */
export function typeNameOf(declared: Node): string | null {
  const target = declared.type === 'TSParameterProperty' ? declared.parameter : declared;
  const type = (target as Partial<TSESTree.Identifier>).typeAnnotation?.typeAnnotation;
  return type?.type === 'TSTypeReference' && type.typeName.type === 'Identifier' ? type.typeName.name : null;
}

/** The names of the classes that a subtree instantiates. */
export const constructedIn = defineScan(
  'constructed',
  (root: Node) => new Set(nodesOfType(root, 'NewExpression').map(({ callee }) => lastName(callee))),
);
