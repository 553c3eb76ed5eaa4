/** Where others can enter a file: its functions, the methods of its classes and objects, and what it runs when it is loaded. */
import { callValue } from '../interpreter/calls.js';
import { layoutOf } from '../interpreter/class-layout.js';
import { instantiate } from '../interpreter/classes.js';
import { declaredBy } from '../interpreter/definitions.js';
import { evaluate } from '../interpreter/expressions.js';
import { identifiersIn } from '../interpreter/facts.js';
import { Stopped, Thrown } from '../interpreter/flow.js';
import { propertyOf, SERVICE } from '../interpreter/members.js';
import type { Module } from '../interpreter/module.js';
import { finish } from '../interpreter/promises.js';
import { serviceOf } from '../interpreter/services.js';
import { runStatement } from '../interpreter/statements.js';
import { UNDEFINED, type Class, type Value } from '../interpreter/values.js';
import {
  ancestorsOf,
  boundNames,
  functionName,
  isFunction,
  isWithin,
  nodesWithin,
  routeOf,
  unwrapExpression,
  type FunctionNode,
  type Node,
  type Program,
} from '../syntax.js';
import { prescan } from './prescan/index.js';

export interface Entry {
  /** `LockService.acquire` */
  readonly name: string;
  readonly node: Node;
  /** The names of its parameters, where it has some. */
  readonly parameters: readonly string[];
  /** What it belongs to: entries of one owner work on the same object. */
  readonly owner: string;
  /** @param given arguments by position; what is missing is unknown */
  readonly enter: (module: Module, given: readonly Value[]) => Value;
}

/** Finds a value again in another run of the same file. */
type Find = (module: Module) => Value;

export const parametersOf = (fn: FunctionNode): string[] =>
  fn.params.map((param) => boundNames(param)[0] ?? '');

const FROM_OUTSIDE = { fromOutside: true };

/** @param module of a run that nobody looks at: it only shows what there is */
export function findEntries(module: Module, leading: ReadonlySet<Node>): Entry[] {
  const entries: Entry[] = [];
  const seen = new Set<Node>();

  const addFunction = (name: string, owner: string, fn: Value, self: Find, find: Find): void => {
    if (fn.kind !== 'function' || !leading.has(fn.node) || seen.has(fn.node)) return;
    seen.add(fn.node);
    entries.push({
      name,
      owner,
      node: fn.node,
      parameters: parametersOf(fn.node),
      enter: (inside, given) =>
        callValue(find(inside), self(inside), given, fn.node, inside.scope, FROM_OUTSIDE),
    });
  };

  /** `constructor() { setInterval(async () => { … }, 1000); }`: what a service does by itself, once it is there. */
  const addConstructor = (name: string, { node }: Class, find: Find): void => {
    const fn = layoutOf(node).constructorNode?.value;
    if (!fn || !prescan(module.program).acquireCalls.some((call) => isWithin(fn, call))) return;
    seen.add(fn);
    entries.push({
      name: `${name}.constructor`,
      owner: name,
      node: fn,
      parameters: [],
      enter: (inside) => {
        const owner = find(inside);
        if (owner.kind !== 'class') return UNDEFINED;
        return instantiate(owner, [], fn, inside.scope.activation, SERVICE + owner.id);
      },
    });
  };

  const explore = (name: string, value: Value, find: Find, depth = 0): void => {
    if (value.kind === 'function') addFunction(name, '', value, () => UNDEFINED, find);
    if (value.kind === 'function' || value.kind === 'class') {
      const self: Find = (inside) => {
        const owner = find(inside);
        return owner.kind === 'class' || owner.kind === 'function'
          ? serviceOf(owner, inside.scope.activation)
          : UNDEFINED;
      };
      const model = value.kind === 'class' ? value.prototype : value.properties.get('prototype');
      const instance = model ? self(module) : UNDEFINED;
      const methods = [model, instance].flatMap((of) => (of?.kind === 'object' ? [...of.properties] : []));
      for (const [key, member] of methods)
        addFunction(`${name}.${key}`, name, member, self, (inside) =>
          propertyOf(self(inside), key, inside.scope),
        );
      for (const [key, member] of value.kind === 'class' ? value.statics : value.properties)
        addFunction(`${name}.${key}`, name, member, find, (inside) =>
          propertyOf(find(inside), key, inside.scope),
        );
      if (value.kind === 'class') addConstructor(name, value, find);
    } else if (value.kind === 'object' && depth < 3) {
      const self: Find = (inside) => mixable(find(inside));
      for (const [key, member] of value.properties) {
        const found: Find = (inside) => propertyOf(self(inside), key, inside.scope);
        if (member.kind === 'function') addFunction(`${name}.${key}`, name, member, self, found);
        else explore(`${name}.${key}`, member.kind === 'accessor' ? found(module) : member, found, depth + 1);
      }
    }
  };

  const addExpression = (name: string, node: Node): void => {
    if (seen.has(node) || !hasUncoveredFunction(node, leading, seen)) return;
    seen.add(node);
    entries.push({
      name,
      owner: '',
      node,
      parameters: [],
      enter: (inside) => finish(inside.run, evaluate(node, inside.scope)),
    });
  };

  for (const statement of module.program.body) {
    // Each statement has the whole step limit, so a long file does not hide its last entries.
    module.run.resetSteps();
    // Reading a `require` would load its file, and other files have no entries of this one.
    if (
      statement.type === 'VariableDeclaration' &&
      identifiersIn(statement).has('require') &&
      nodesWithin(statement, leading).length === 0
    )
      continue;
    ignoreAborts(() => {
      for (const name of namesOf(statement)) explore(name, module.read(name), (inside) => inside.read(name));
      const exported = defaultOf(statement);
      if (exported && !('id' in exported && exported.id))
        explore('default', module.evaluate(exported), (inside) => inside.evaluate(exported));
      const assigned = assignedBy(statement);
      if (assigned)
        explore(assigned.name, module.evaluate(assigned.node), (inside) => inside.evaluate(assigned.node));
    });
  }
  const common: Find = (inside) => inside.exported('*') ?? UNDEFINED;
  ignoreAborts(() => {
    explore('exports', common(module), common);
  });
  // What is left runs when the file is loaded, or is handed to somebody who calls it.
  for (const statement of module.program.body)
    for (const { name, node } of expressionsOf(statement)) addExpression(name, node);
  return entries;
}

/**
 * The functions around calls that no way in has got to, where they were handed to somebody else's function at the top of the file:
 * `export const POST = guarded(async (request) => { … })`. Whatever that does first, it calls them some day.
 */
export function enclosingHandlers(calls: readonly Node[]): Entry[] {
  const handlers = new Set(calls.flatMap((call) => outermost(call) ?? []));
  return [...handlers].map((fn) => ({
    name: functionName(fn) ?? `line ${fn.loc.start.line}`,
    owner: '',
    node: fn,
    parameters: parametersOf(fn),
    enter: (inside, given) =>
      callValue(inside.evaluate(fn), UNDEFINED, given, fn, inside.scope, FROM_OUTSIDE),
  }));
}

/** The last function on the way up from a call, if it is an argument, or a part of one. */
function outermost(call: Node): FunctionNode | null {
  const last = ancestorsOf(call).findLast(isFunction);
  const holder =
    last &&
    ancestorsOf(last).find(({ type }) => !/^(?:Property|ObjectExpression|ArrayExpression)$/.test(type));
  return holder && 'callee' in holder && holder.callee !== last ? last : null;
}

/** `module.exports = { async lock(key) { await this.redis.set(…) } }`: a framework puts such methods into an object of its own. */
function mixable(value: Value): Value {
  if (value.kind === 'object') value.open = true;
  return value;
}

/** What a file does when it is loaded, from its first line to its last. */
export const topLevelEntry = (program: Program): Entry => ({
  name: 'top level',
  owner: '',
  node: program,
  parameters: [],
  enter: (inside) => {
    for (const statement of program.body) {
      if (statement.type === 'VariableDeclaration')
        for (const name of declaredBy(statement)) inside.read(name);
      else if (statement.type.endsWith('Statement'))
        finish(inside.run, runStatement(statement, inside.scope));
    }
    return UNDEFINED;
  },
});

/** `export default …` and `export = …` */
function defaultOf(statement: Node): Node | null {
  if (statement.type === 'ExportDefaultDeclaration') return statement.declaration;
  return statement.type === 'TSExportAssignment' ? statement.expression : null;
}

/** The names that a statement brings, exported or not. */
function namesOf(statement: Node): string[] {
  const node =
    statement.type === 'ExportNamedDeclaration' || statement.type === 'ExportDefaultDeclaration'
      ? statement.declaration
      : statement;
  return node?.type.endsWith('Declaration') && !('id' in node && !node.id) ? declaredBy(node) : [];
}

/** `exports.acquire = …`, `module.exports = { … }`, `Lock.prototype.acquire = …` */
function assignedBy(statement: Node): { name: string; node: Node } | null {
  const assignment = statement.type === 'ExpressionStatement' ? unwrapExpression(statement.expression) : null;
  if (assignment?.type !== 'AssignmentExpression') return null;
  const right = unwrapExpression(assignment.right);
  if (!isFunction(right) && right.type !== 'ObjectExpression' && right.type !== 'ClassExpression')
    return null;
  const { left } = assignment;
  const property = left.type === 'MemberExpression' && !left.computed ? left.property : left;
  return { name: property.type === 'Identifier' ? property.name : 'exports', node: right };
}

function expressionsOf(statement: Node): { name: string; node: Node }[] {
  const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  const line = `line ${statement.loc.start.line}`;
  if (node?.type === 'ExpressionStatement') {
    const { expression } = node;
    const route = expression.type === 'CallExpression' ? routeOf(expression) : null;
    return [{ name: route ?? line, node: expression }];
  }
  const exported = defaultOf(statement);
  if (exported) return [{ name: 'default', node: exported }];
  if (node?.type !== 'VariableDeclaration') return [];
  return node.declarations.flatMap(({ id, init }) => {
    const made = init && unwrapExpression(init);
    const runs =
      made?.type === 'CallExpression' || made?.type === 'NewExpression' || made?.type === 'AwaitExpression';
    return runs ? [{ name: boundNames(id)[0] ?? line, node: made }] : [];
  });
}

/** True if a node contains a lock function that no other entry covers. */
const hasUncoveredFunction = (node: Node, leading: ReadonlySet<Node>, seen: ReadonlySet<Node>): boolean =>
  nodesWithin(node, leading).some(
    (fn) => !seen.has(fn) && ![...seen].some((entered) => isWithin(entered, fn)),
  );

function ignoreAborts(explore: () => void): void {
  try {
    explore();
  } catch (error) {
    if (!(error instanceof Thrown) && !(error instanceof Stopped)) throw error;
  }
}
