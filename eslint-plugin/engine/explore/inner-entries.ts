/** Fallback entries inside functions, for lock code that no path from an ordinary entry reaches. */
import { declaredBy } from '../interpreter/definitions.ts';
import { evaluate } from '../interpreter/expressions.ts';
import { assignmentsTo, containsAwait, identifiersIn } from '../interpreter/facts.ts';
import { SERVICE } from '../interpreter/members.ts';
import type { Module } from '../interpreter/module.ts';
import { finish } from '../interpreter/promises.ts';
import { Activation, Scope } from '../interpreter/scope.ts';
import { serviceOf } from '../interpreter/services.ts';
import { functionValue, runBlock } from '../interpreter/statements.ts';
import { UNDEFINED, unknown, type Value } from '../interpreter/values.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import {
  ancestorsOf,
  contains,
  functionAround,
  functionName,
  isFunction,
  parameterNames,
  type FunctionNode,
  type Node,
  type Statement,
  type TSESTree,
} from '../syntax.ts';
import { createEntry, innerFunctionEntry, type Entry } from './entries.ts';

/** Enters a long function at the block that contains both an acquire and a release. */
export function blockEntries(acquireCalls: readonly Node[], releaseCalls: readonly Node[]): Entry[] {
  const starts = new Set(acquireCalls.flatMap((call) => startFor(call, releaseCalls) ?? []));
  return [...starts].map((start) => {
    const [block = null] = blocksAround(start);
    const body = block?.body.slice(block.body.indexOf(start)) ?? [start];
    const fn = functionAround(start) ?? null;
    const name = (fn && functionName(fn)) ?? `line ${start.loc.start.line}`;
    return createEntry(name, block ?? start, (inside) => {
      const statements = [...declarationsFor(body, start), ...body];
      const end = finish(inside.run, runBlock(statements, scopeAround(start, inside)));
      return end?.kind === 'return' ? end.value : UNDEFINED;
    });
  });
}

/** Entries for lock methods that are created inside a function: `this.mutex = { lock(key) { … } }`. */
export function enclosingLockMethods(calls: readonly Node[]): Entry[] {
  const methods = new Set(calls.flatMap((call) => ancestorsOf(call).filter(isFunction).filter(isLockMethod)));
  return [...methods].map((fn) =>
    innerFunctionEntry(functionName(fn) ?? '', fn, (inside) => {
      const scope = scopeAround(fn, inside);
      inside.run.whileLoading(() => finish(inside.run, runBlock(declarationsFor([fn], fn), scope)));
      return functionValue(fn, scope);
    }),
  );
}

/** The value of an object literal, wherever it stands. It is created once per run. */
export function singletonAt(node: Node, module: Module): Value {
  const { run, tag } = module;
  const id = `${SERVICE}${tag}${node.range[0]}`;
  const create = (): Value => {
    const scope = scopeAround(node, module);
    finish(run, runBlock(declarationsFor([node], node), scope));
    return finish(run, evaluate(node, scope));
  };
  const value = run.services.get(id) ?? run.whileLoading(create);
  run.services.set(id, value);
  return value;
}

const isLockMethod = (fn: FunctionNode): boolean =>
  /^(?:Property|AssignmentExpression|MethodDefinition)$/.test(fn.parent.type) &&
  ancestorsOf(fn).some(isFunction) &&
  hasLockWord(functionName(fn));

/**
 * The first statement that uses the key, in the smallest block with the acquire and a release. Earlier `if` statements
 * are skipped.
 */
function startFor(call: Node, releaseCalls: readonly Node[]): Statement | null {
  const [key] = call.type === 'CallExpression' ? call.arguments : [];
  // Without a key, `mutex.lock()` is an in-process lock.
  if (!key) return null;
  const words = [...identifiersIn(key)];
  const block = blocksAround(call).find((each) => releaseCalls.some((other) => contains(each, other)));
  const isStart = (statement: Statement): boolean =>
    contains(statement, call) ||
    (statement.type !== 'IfStatement' &&
      !isSyncDeclaration(statement) &&
      words.some((word) => identifiersIn(statement).has(word)));
  return block?.body.find(isStart) ?? null;
}

const isSyncDeclaration = (statement: Statement): statement is TSESTree.VariableDeclaration =>
  statement.type === 'VariableDeclaration' && !containsAwait(statement);

/** The backward slice of synchronous declarations that some statements depend on. */
function declarationsFor(body: readonly Node[], start: Node): Statement[] {
  const needed = new Set(body.flatMap((statement) => [...identifiersIn(statement)]));
  const declarations: Statement[] = [];
  const before = blocksAround(start).flatMap(({ body }) =>
    body.filter(({ range }) => range[1] <= start.range[0]).reverse(),
  );
  for (const statement of before) {
    if (!isSyncDeclaration(statement) || !declaredBy(statement).some((name) => needed.has(name))) continue;
    const source = statement.declarations.every(({ init }) => init)
      ? statement
      : findValueAt(start, statement);
    if (!source) continue;
    for (const word of identifiersIn(source)) needed.add(word);
    declarations.unshift(source);
  }
  return declarations;
}

/** The statement that gives a variable without an initialiser its value at the start: none yet, or its one template. Null if unknown. */
function findValueAt(start: Node, declaration: TSESTree.VariableDeclaration): Statement | null {
  const [name, otherName] = declaredBy(declaration);
  const [target, another] = name && !otherName ? assignmentsTo(name, declaration.parent) : [];
  const write = another ? null : target?.parent;
  if (write?.type !== 'AssignmentExpression' || write.operator !== '=') return null;
  if (write.range[1] > start.range[0]) return start.parent === declaration.parent ? declaration : null;
  const isTemplate = write.right.type === 'TemplateLiteral' && !containsAwait(write);
  return isTemplate && write.parent.type === 'ExpressionStatement' ? write.parent : null;
}

const blocksAround = (node: Node): TSESTree.BlockStatement[] =>
  ancestorsOf(node).filter((each) => each.type === 'BlockStatement');

/** A scope in which every enclosing variable is unknown. */
function scopeAround(start: Node, module: Module): Scope {
  const ancestors = ancestorsOf(start);
  const fn = ancestors.find(isFunction) ?? null;
  const scope = new Scope(module.scope, new Activation(module, selfOf(ancestors, module), fn));
  const declare = (name: string, value: Value = unknown(name, 'parameter', { name })): void => {
    if (!scope.names.has(name)) scope.declare(name, value);
  };
  for (const node of ancestors) {
    for (const name of parameterNames(node)) declare(name);
    if (node.type !== 'BlockStatement') continue;
    for (const statement of node.body) {
      if (statement.type === 'FunctionDeclaration')
        declare(statement.id.name, functionValue(statement, scope));
      else for (const name of declaredBy(statement)) declare(name);
    }
  }
  return scope;
}

/** The value of `this`: the class's singleton, or the class itself in a static method. */
function selfOf(ancestors: readonly Node[], module: Module): Value {
  const owner = ancestors.find((node) => node.type === 'ClassDeclaration');
  const ownerClass = owner?.id ? module.read(owner.id.name) : UNDEFINED;
  if (ownerClass.kind !== 'class') return unknown('this', 'field', { name: 'this' });
  const isStatic = ancestors.some((node) => node.type === 'MethodDefinition' && node.static);
  return isStatic ? ownerClass : serviceOf(ownerClass, module.scope.activation);
}
