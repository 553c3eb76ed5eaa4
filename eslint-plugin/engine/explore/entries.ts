/** Finds a file's entry points: its functions, the methods of its classes and objects, and its top-level code. */
import { callValue } from '../interpreter/calls.ts';
import { layoutOf } from '../interpreter/class-layout.ts';
import { instantiate } from '../interpreter/classes.ts';
import { declaredBy } from '../interpreter/definitions.ts';
import { evaluate } from '../interpreter/expressions.ts';
import { identifiersIn } from '../interpreter/facts.ts';
import { ignoreAborts } from '../interpreter/flow.ts';
import { propertyOf, SERVICE } from '../interpreter/members.ts';
import type { Module } from '../interpreter/module.ts';
import { finish } from '../interpreter/promises.ts';
import { serviceOf } from '../interpreter/services.ts';
import { executeStatement } from '../interpreter/statements.ts';
import { UNDEFINED, type Class, type Instance, type Value } from '../interpreter/values.ts';
import {
  ancestorsOf,
  boundNames,
  contains,
  functionName,
  isFunction,
  isOfType,
  nodesWithin,
  outermostFunction,
  routeOf,
  unwrapExpression,
  type FunctionNode,
  type Node,
  type Program,
} from '../syntax.ts';
import { boundName } from './prescan/call-graph.ts';
import { scanOf } from './prescan/scanned-files.ts';

export interface Entry {
  /** `LockService.acquire` */
  readonly name: string;
  readonly node: Node;
  readonly parameters: readonly string[];
  /** The class or object that has this method. Entries with one owner share an instance. */
  readonly owner: string;
  /** Calls the entry. Missing arguments are unknown values. */
  readonly enter: (module: Module, args: readonly Value[]) => Value;
}

/** Finds a value again in another run of the same file. */
type Find = (module: Module) => Value;

function findMember(self: Find, key: string): Find {
  return (module) => propertyOf(self(module), key, module.scope);
}

const parametersOf = (fn: FunctionNode): string[] => fn.params.map((param) => boundNames(param)[0] ?? '');

const FROM_OUTSIDE = { fromOutside: true };

/** An entry without an owner or parameters. */
export function createEntry(name: string, node: Node, enter: Entry['enter']): Entry {
  return { name, owner: '', node, parameters: [], enter };
}

/** An entry that calls a function which no top-level name leads to. */
export const innerFunctionEntry = (name: string, node: FunctionNode, find: Find): Entry => ({
  name,
  owner: '',
  node,
  parameters: parametersOf(node),
  enter: (inside, args) => callValue(find(inside), UNDEFINED, args, node, inside.scope, FROM_OUTSIDE),
});

/** @param module loaded in a scratch run, only to inspect its values */
export function findEntries(module: Module, lockFunctions: ReadonlySet<Node>): Entry[] {
  const entries: Entry[] = [];
  const seen = new Set<Node>();
  const bindings = new Set([...scanOf(module).relevantCalls].filter((call) => boundName(call) !== null));

  const addFunction = (
    name: string,
    owner: string,
    fn: Value,
    self: Find,
    find: Find,
    isWired = false,
  ): void => {
    if (fn.kind !== 'function') return;
    // Bound arguments, such as a token, are the same for all requests.
    const binding = fn.bound && bindings.has(fn.bound.site) ? fn.bound.site : null;
    if (!binding && (!lockFunctions.has(fn.node) || (seen.has(fn.node) && !isWired))) return;
    seen.add(binding ?? fn.node);
    const node = binding && !lockFunctions.has(fn.node) ? binding : fn.node;
    entries.push({
      name,
      owner,
      node,
      parameters: parametersOf(fn.node),
      enter: (inside, args) => callValue(find(inside), self(inside), args, node, inside.scope, FROM_OUTSIDE),
    });
  };

  const addMethods = (
    owner: string,
    methods: Iterable<[string, Value]>,
    self: Find,
    isWired = false,
  ): void => {
    for (const [key, method] of methods)
      addFunction(`${owner}.${key}`, owner, method, self, findMember(self, key), isWired);
  };

  /** A constructor is an entry if it starts lock work itself, as from a `setInterval`. */
  const addConstructor = (name: string, { node }: Class, find: Find): void => {
    const fn = layoutOf(node).constructorNode?.value;
    if (!fn || !scanOf(module).acquireCalls.some((call) => contains(fn, call))) return;
    seen.add(fn);
    const enter: Find = (inside) => {
      const owner = find(inside);
      if (owner.kind !== 'class') return UNDEFINED;
      return instantiate(owner, [], fn, inside.scope.activation, SERVICE + owner.id);
    };
    entries.push({ ...createEntry(`${name}.constructor`, fn, enter), owner: name });
  };

  const visit = (name: string, value: Value, find: Find, depth = 0): void => {
    if (value.kind === 'function') addFunction(name, '', value, () => UNDEFINED, find);
    if (value.kind === 'function' || value.kind === 'class') {
      const self: Find = (inside) => {
        const owner = find(inside);
        return owner.kind === 'class' || owner.kind === 'function'
          ? serviceOf(owner, inside.scope.activation)
          : UNDEFINED;
      };
      const proto = value.kind === 'class' ? value.prototype : value.properties.get('prototype');
      const instance = proto ? self(module) : UNDEFINED;
      const methods = [proto, instance].flatMap((of) => (of?.kind === 'object' ? [...of.properties] : []));
      addMethods(name, methods, self);
      // `this.promises = { acquire: (id) => … }`
      for (const [key, member] of methods)
        if (member.kind === 'object' && !member.proto)
          addMethods(name, member.properties, findMember(self, key));
      addMethods(name, listSpecialisedMethods(value), self, true);
      addMethods(name, value.kind === 'class' ? value.statics : value.properties, find);
      if (value.kind === 'class') addConstructor(name, value, find);
    } else if (value.kind === 'object' && depth < 3) {
      const self: Find = (inside) => withOpenProperties(find(inside));
      addMethods(name, listWiredMethods(value, lockFunctions), find, true);
      for (const [key, member] of value.properties) {
        const found = findMember(self, key);
        if (member.kind === 'function') addFunction(`${name}.${key}`, name, member, self, found);
        else visit(`${name}.${key}`, member.kind === 'accessor' ? found(module) : member, found, depth + 1);
      }
    }
  };

  const addExpression = (name: string, node: Node): void => {
    if (seen.has(node) || ![lockFunctions, bindings].some((code) => hasUncoveredCode(node, code, seen)))
      return;
    seen.add(node);
    entries.push(createEntry(name, node, (inside) => finish(inside.run, evaluate(node, inside.scope))));
  };

  for (const statement of module.program.body) {
    // Each statement has the whole step limit, so a long file does not hide its last entries.
    module.run.resetSteps();
    // Reading a `require` would load its file, and other files have no entries of this one.
    if (
      statement.type === 'VariableDeclaration' &&
      identifiersIn(statement).has('require') &&
      nodesWithin(statement, lockFunctions).length === 0
    )
      continue;
    ignoreAborts(() => {
      for (const name of namesOf(statement)) visit(name, module.read(name), (inside) => inside.read(name));
      const exported = defaultOf(statement);
      if (exported && !('id' in exported && exported.id))
        visit('default', module.evaluate(exported), (inside) => inside.evaluate(exported));
      const assigned = assignedBy(statement);
      if (assigned)
        visit(assigned.name, module.evaluate(assigned.node), (inside) => inside.evaluate(assigned.node));
    });
  }
  const common: Find = (inside) => inside.exported('*') ?? UNDEFINED;
  ignoreAborts(() => {
    visit('exports', common(module), common);
  });
  // The remaining lock code runs at load time or is registered as a callback.
  for (const statement of module.program.body)
    for (const { name, node } of expressionsOf(statement)) addExpression(name, node);
  return entries;
}

/**
 * Entries for the top-level callbacks that contain unreached calls, bypassing their wrapper: `export const POST =
 * guarded(async (request) => { … })`.
 */
export function enclosingHandlers(calls: readonly Node[]): Entry[] {
  const handlers = new Set(calls.flatMap((call) => outermostCallback(call) ?? []));
  return [...handlers].map((fn) =>
    innerFunctionEntry(functionName(fn) ?? `line ${fn.loc.start.line}`, fn, (inside) => inside.evaluate(fn)),
  );
}

/** The outermost function around a call, if it is an argument or part of one. */
function outermostCallback(call: Node): FunctionNode | null {
  const last = outermostFunction(call);
  const holder =
    last &&
    ancestorsOf(last).find((node) => !isOfType(node, 'Property', 'ObjectExpression', 'ArrayExpression'));
  return holder && 'callee' in holder && holder.callee !== last ? last : null;
}

const methodsOf = (value: Value): [string, Value][] =>
  value.kind === 'object' && value.proto?.kind === 'object' ? [...value.proto.properties] : [];

/** The inherited methods, if one of them calls a method that the class overrides, such as the one that makes the token. */
function listSpecialisedMethods(owner: Value): [string, Value][] {
  if (owner.kind !== 'class') return [];
  const own = [...owner.prototype.properties.keys()].filter((key) => key !== 'constructor');
  const inherited = methodsOf(owner.prototype).filter(([key]) => !owner.prototype.properties.has(key));
  const overridden = own.filter((key) => methodsOf(owner.prototype).some(([other]) => other === key));
  const callsOverride = ([, method]: [string, Value]): boolean =>
    method.kind === 'function' && overridden.some((key) => identifiersIn(method.node).has(key));
  // The release belongs to the same instance, although it may call no override.
  return inherited.some(callsOverride) ? inherited : [];
}

/** The methods of `new Jobs(new Locks())`. The instance that stands for the class itself lacks that argument. */
function listWiredMethods(instance: Instance, lockFunctions: ReadonlySet<Node>): [string, Value][] {
  const methods = methodsOf(instance);
  const takesArguments = methods.some(
    ([, owner]) => owner.kind === 'class' && layoutOf(owner.node).constructorNode?.value.params.length,
  );
  const holdsLocks = [...instance.properties.values()]
    .flatMap(methodsOf)
    .some(([, method]) => method.kind === 'function' && lockFunctions.has(method.node));
  return takesArguments && holdsLocks ? methods : [];
}

/** Frameworks mix exported methods into their own objects, so `this` may have further properties. */
function withOpenProperties(value: Value): Value {
  if (value.kind === 'object') value.open = true;
  return value;
}

/** An entry that runs the file's top-level statements in order. */
export const topLevelEntry = (program: Program): Entry =>
  createEntry('top level', program, (inside) => {
    for (const statement of program.body) {
      if (statement.type === 'VariableDeclaration')
        for (const name of declaredBy(statement)) inside.read(name);
      // CommonJS allows a `return` here, and people paste the body of a function.
      else if (
        statement.type.endsWith('Statement') &&
        finish(inside.run, executeStatement(statement, inside.scope))
      )
        break;
    }
    return UNDEFINED;
  });

/** `export default …` and `export = …` */
function defaultOf(statement: Node): Node | null {
  if (statement.type === 'ExportDefaultDeclaration') return statement.declaration;
  return statement.type === 'TSExportAssignment' ? statement.expression : null;
}

/** The names that a statement declares. */
function namesOf(statement: Node): string[] {
  const node = 'declaration' in statement ? statement.declaration : statement;
  return node?.type.endsWith('Declaration') ? declaredBy(node) : [];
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
    const initializer = init && unwrapExpression(init);
    const runs = isOfType(initializer, 'CallExpression', 'NewExpression', 'AwaitExpression');
    return runs ? [{ name: boundNames(id)[0] ?? line, node: initializer }] : [];
  });
}

/** True if a node contains lock code that no other entry covers. */
const hasUncoveredCode = (node: Node, code: ReadonlySet<Node>, seen: ReadonlySet<Node>): boolean =>
  nodesWithin(node, code).some((each) => ![...seen].some((entered) => contains(entered, each)));
