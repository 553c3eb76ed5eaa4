/** What a piece of the tree says about itself. Worked out once for all runs. */
import { memoizeByNode } from '../memoize.js';
import {
  boundNames,
  childrenOf,
  endsWithThrow,
  isFunction,
  unwrapExpression,
  type Node,
  type TSESTree,
} from '../syntax.js';

/** Calls `look` for each node inside, but goes into none for which it answers false. */
function walk(node: Node, look: (node: Node) => boolean): void {
  for (const child of childrenOf(node)) if (look(child)) walk(child, look);
}

/** The names that a function's body has without a declaration that runs: those of `var`, and `arguments` where it is used. */
export const hoistedIn = memoizeByNode((body: Node): ReadonlySet<string> => {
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

/** Does it wait for anything, apart from the functions inside? */
export const containsAwait = memoizeByNode((inside: Node) => {
  let waits = false;
  walk(inside, (node) => {
    waits ||= node.type === 'AwaitExpression' || node.type === 'YieldExpression';
    return !isFunction(node);
  });
  return waits;
});

/** All names that are mentioned. */
export const identifiersIn = memoizeByNode((inside: Node) => {
  const names = new Set<string>(inside.type === 'Identifier' ? [inside.name] : []);
  walk(inside, (node) => {
    if (node.type === 'Identifier') names.add(node.name);
    return true;
  });
  return names;
});

/** The names that inner functions tell their callers of: `() => lost`, `check() { if (lost) throw … }`. */
export const exposedNamesIn = memoizeByNode((fn: Node) => {
  const names = new Set<string>();
  const note = (node: Node): boolean => {
    const told =
      node.type === 'ReturnStatement'
        ? node.argument
        : node.type === 'IfStatement' && endsWithThrow(node.consequent)
          ? node.test
          : node.type === 'ArrowFunctionExpression' && node.expression
            ? node.body
            : null;
    if (told && /^(?:Identifier|Unary|Logical|Binary)/.test(told.type))
      for (const name of identifiersIn(told)) names.add(name);
    return true;
  };
  walk(fn, (node) => {
    if (isFunction(node) && note(node)) walk(node, note);
    return !isFunction(node);
  });
  return names;
});

interface Write {
  readonly target: Node;
  /** Null for `count++`. */
  readonly value: Node | null;
}

/** What is written to somewhere inside, after it was made. */
const writesIn = memoizeByNode((inside: Node) => {
  const writes: Write[] = [];
  walk(inside, (node) => {
    if (node.type === 'AssignmentExpression') writes.push({ target: node.left, value: node.right });
    if (node.type === 'UpdateExpression') writes.push({ target: node.argument, value: null });
    return true;
  });
  return writes;
});

/** The name of a property that is written to; `*` for a computed one. */
const propertyIn = ({ computed, property }: TSESTree.MemberExpression): string =>
  computed || !('name' in property) ? '*' : property.name;

/** A variable, or a property with a dot before its name. */
function namesOf(target: Node): string[] {
  const place = unwrapExpression(target);
  return place.type === 'MemberExpression' ? [`.${propertyIn(place)}`] : boundNames(place);
}

/** The names of what is written to; those of properties start with a dot. */
export const writtenIn = memoizeByNode(
  (inside: Node) => new Set(writesIn(inside).flatMap(({ target }) => namesOf(target))),
);

/** The names of what is only ever set to one word or another: `this.state = 'ready'`. */
const statesIn = memoizeByNode((inside: Node) => {
  const states = new Map<string, boolean>();
  for (const { target, value } of writesIn(inside)) {
    const isWord = value?.type === 'Literal' && typeof value.value === 'string';
    for (const name of namesOf(target)) states.set(name, isWord && states.get(name) !== false);
  }
  return states;
});

/**
 * May something hold another value by now than the one that it was made with? What starts as null, 0 or a switch may, if it is written to
 * anywhere; a text that is there from the start may be a setting, unless it is a state.
 */
export const mayHaveChanged = (program: Node, name: string, first: unknown): boolean =>
  first && first !== true ? statesIn(program).get(name) === true : writtenIn(program).has(name);

/** What makes the values that are written, by name: `this.client = await createClient().connect()` tells `.client`: `createClient`. */
export const factoriesIn = memoizeByNode((inside: Node) => {
  const makers = new Map<string, string>();
  for (const { target, value } of writesIn(inside)) {
    const [name] = namesOf(target);
    const maker = value && factoryOf(value);
    if (name && maker) makers.set(name, maker);
  }
  return makers;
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

/** The properties that are written to, by the name of what has them. */
export const propertiesIn = memoizeByNode((inside: Node) => {
  const properties = new Map<string, Set<string>>();
  for (const { target } of writesIn(inside)) {
    const place = unwrapExpression(target);
    if (place.type !== 'MemberExpression' || place.object.type !== 'Identifier') continue;
    const { name } = place.object;
    properties.set(name, (properties.get(name) ?? new Set()).add(propertyIn(place)));
  }
  return properties;
});

/** The classes of a file that say which interface they implement, by its name; null where there are several. */
export const implementersIn = memoizeByNode((program: Node) => {
  const implementers = new Map<string, string | null>();
  walk(program, (node) => {
    if (node.type !== 'ClassDeclaration') return !isFunction(node);
    // Parsers of plain JavaScript know no interfaces.
    for (const { expression } of (node as Partial<TSESTree.ClassDeclaration>).implements ?? [])
      if (expression.type === 'Identifier')
        implementers.set(expression.name, implementers.has(expression.name) ? null : (node.id?.name ?? null));
    return false;
  });
  return implementers;
});
