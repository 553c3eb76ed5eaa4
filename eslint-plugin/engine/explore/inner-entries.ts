/** Ways in for calls that no entry gets to: a long function is entered in its middle, at the block that holds a lock from end to end. */
import { callValue } from '../interpreter/calls.js';
import { declaredBy } from '../interpreter/definitions.js';
import { containsAwait, identifiersIn } from '../interpreter/facts.js';
import type { Flow } from '../interpreter/flow.js';
import type { Module } from '../interpreter/module.js';
import { finish } from '../interpreter/promises.js';
import { Activation, Scope } from '../interpreter/scope.js';
import { serviceOf } from '../interpreter/services.js';
import { functionValue, runBlock } from '../interpreter/statements.js';
import { UNDEFINED, unknown, type Value } from '../interpreter/values.js';
import { hasLockWord } from '../knowledge/vocabulary.js';
import {
  ancestorsOf,
  boundNames,
  functionName,
  isFunction,
  isWithin,
  type FunctionNode,
  type Node,
  type Statement,
  type TSESTree,
} from '../syntax.js';
import { parametersOf, type Entry } from './entries.js';

/**
 * @param taking calls that may take a lock
 * @param acting calls that may give one back
 */
export function blockEntries(taking: readonly Node[], acting: readonly Node[]): Entry[] {
  const starts = new Set(taking.flatMap((call) => startFor(call, acting) ?? []));
  return [...starts].map((start) => {
    const [block = null] = blocksAround(start);
    const body = block?.body.slice(block.body.indexOf(start)) ?? [start];
    const fn = ancestorsOf(start).find(isFunction) ?? null;
    return {
      name: (fn && functionName(fn)) ?? `line ${start.loc.start.line}`,
      owner: '',
      node: block ?? start,
      parameters: [],
      enter: (inside) =>
        finish(inside.run, runAll([...declarationsFor(body, start), ...body], scopeAround(start, inside))),
    };
  });
}

/** `this.mutex = { lock(key) { … }, unlock(key) { … } }`: methods that a function makes and keeps, where no way in leads to them. */
export function enclosingLockMethods(calls: readonly Node[]): Entry[] {
  const methods = new Set(calls.flatMap((call) => ancestorsOf(call).filter(isFunction).filter(isLockMethod)));
  return [...methods].map((fn) => ({
    name: functionName(fn) ?? '',
    owner: '',
    node: fn,
    parameters: parametersOf(fn),
    enter: (inside, given) => {
      const scope = scopeAround(fn, inside);
      inside.run.whileLoading(() => finish(inside.run, runAll(declarationsFor([fn], fn), scope)));
      return callValue(functionValue(fn, scope), UNDEFINED, given, fn, inside.scope, { fromOutside: true });
    },
  }));
}

const isLockMethod = (fn: FunctionNode): boolean =>
  /^(?:Property|AssignmentExpression|MethodDefinition)$/.test(fn.parent.type) &&
  ancestorsOf(fn).some(isFunction) &&
  hasLockWord(functionName(fn));

/**
 * The first statement that does something with the key, in the smallest block that takes a lock and gives one back. An `if` on
 * another way is passed over.
 */
function startFor(call: Node, acting: readonly Node[]): Statement | null {
  const [key] = call.type === 'CallExpression' ? call.arguments : [];
  // `mutex.lock()` of this process needs no key.
  if (!key) return null;
  const words = [...identifiersIn(key)];
  const block = blocksAround(call).find((each) => acting.some((other) => isWithin(each, other)));
  const isStart = (statement: Statement): boolean =>
    isWithin(statement, call) ||
    (statement.type !== 'IfStatement' &&
      !isSyncDeclaration(statement) &&
      words.some((word) => identifiersIn(statement).has(word)));
  return block?.body.find(isStart) ?? null;
}

function* runAll(statements: readonly Statement[], scope: Scope): Flow {
  const end = yield* runBlock(statements, scope);
  return end?.kind === 'return' ? end.value : UNDEFINED;
}

/** Does it only name something that nobody waits for? */
const isSyncDeclaration = (statement: Statement): statement is TSESTree.VariableDeclaration =>
  statement.type === 'VariableDeclaration' && !containsAwait(statement);

/** What makes the names that some statements use, and those that they are made of, where nobody waits for it. */
function declarationsFor(body: readonly Node[], start: Node): TSESTree.VariableDeclaration[] {
  const needed = new Set(body.flatMap((statement) => [...identifiersIn(statement)]));
  const makers: TSESTree.VariableDeclaration[] = [];
  const before = blocksAround(start).flatMap(({ body }) =>
    body.filter(({ range }) => range[1] <= start.range[0]).reverse(),
  );
  for (const statement of before) {
    // What is declared without a value has got one since.
    if (!isSyncDeclaration(statement) || statement.declarations.some(({ init }) => !init)) continue;
    if (!declaredBy(statement).some((name) => needed.has(name))) continue;
    for (const word of identifiersIn(statement)) needed.add(word);
    makers.unshift(statement);
  }
  return makers;
}

const blocksAround = (node: Node): TSESTree.BlockStatement[] =>
  ancestorsOf(node).filter((each) => each.type === 'BlockStatement');

/** What stands before a statement has been made, whatever it is. */
function scopeAround(start: Node, module: Module): Scope {
  const around = ancestorsOf(start);
  const fn = around.find(isFunction) ?? null;
  const scope = new Scope(
    module.scope,
    new Activation(module.run, module, selfOf(around, module), fn, null, null, false),
  );
  const declare = (name: string, value: Value = unknown(name, 'parameter', { name })): void => {
    if (!scope.names.has(name)) scope.declare(name, value);
  };
  for (const node of around) {
    if (isFunction(node))
      for (const param of node.params)
        boundNames(param).forEach((name) => {
          declare(name);
        });
    if (node.type !== 'BlockStatement') continue;
    for (const statement of node.body) {
      if (statement.type === 'FunctionDeclaration')
        declare(statement.id.name, functionValue(statement, scope));
      else for (const name of declaredBy(statement)) declare(name);
    }
  }
  return scope;
}

/** The object whose method this is, or the class, if the method belongs to that. */
function selfOf(around: readonly Node[], module: Module): Value {
  const owner = around.find((node) => node.type === 'ClassDeclaration');
  const made = owner?.id ? module.read(owner.id.name) : UNDEFINED;
  if (made.kind !== 'class') return unknown('this', 'field', { name: 'this' });
  const isStatic = around.some((node) => node.type === 'MethodDefinition' && node.static);
  return isStatic ? made : serviceOf(made, module.scope.activation);
}
