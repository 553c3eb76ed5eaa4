/** Statements: one function for each kind of node. */
import { boundNames, type FunctionNode, type Node, type TSESTree } from '../syntax.ts';
import { approximate } from './approximations.ts';
import { typeError } from './built-in/errors.ts';
import { callMethod } from './calls.ts';
import { define, type Definition } from './definitions.ts';
import { evaluate } from './expressions.ts';
import { finished, GeneratorClosed, raise, rethrow, Stopped, Thrown, type Flow } from './flow.ts';
import { has } from './iteration.ts';
import { ASYNC_DISPOSE, DISPOSE } from './keys.ts';
import { forIn, forOf, loop } from './loops.ts';
import { binary } from './operators.ts';
import { bind, readVariable } from './patterns.ts';
import type { Scope } from './scope.ts';
import { defaultBranch, defaultCase, failsForGoal } from './steering.ts';
import { UNDEFINED, type Function, type Value } from './values.ts';

/** An abrupt completion; null if the next statement runs. */
export type Completion =
  | { readonly kind: 'return'; readonly value: Value }
  | { readonly kind: 'break' | 'continue'; readonly label: string | null }
  | null;

type Runner<Statement> = (node: Statement, scope: Scope, labels: readonly string[]) => Flow<Completion>;
type Runners = { readonly [Type in Node['type']]?: Runner<Extract<Node, { type: Type }>> };

const NO_LABELS: readonly string[] = [];

/** The commonest statements, which choose no path. */
const SEQUENTIAL: ReadonlySet<string> = new Set([
  'BlockStatement',
  'ExpressionStatement',
  'VariableDeclaration',
]);

/** @param labels the labels of this statement */
export function executeStatement(node: Node, scope: Scope, labels = NO_LABELS): Flow<Completion> {
  const { run } = scope;
  run.step();
  if (node === run.steering.until) throw new Stopped('past the goal');
  if (!SEQUENTIAL.has(node.type) && !run.reachedStatements.has(node))
    run.reachedStatements.set(node, run.branches.length);
  const runner = RUNNERS[node.type] as Runner<Node> | undefined;
  return runner?.(node, scope, labels) ?? finished(null);
}

function* runBody(body: readonly Node[], scope: Scope): Flow<Completion> {
  for (const statement of body) {
    const end = yield* executeStatement(statement, scope);
    if (end) return end;
  }
  return null;
}

const isDeclaration = ({ type }: Node): boolean => type.endsWith('Declaration');

const RUNNERS: Runners = {
  *ExpressionStatement({ expression }, scope) {
    yield* evaluate(expression, scope);
    return null;
  },

  *VariableDeclaration({ declarations, kind }, scope) {
    for (const { id, init } of declarations) {
      if (!init && kind === 'var') continue;
      const value = init ? yield* evaluate(init, scope) : UNDEFINED;
      if (id.type === 'Identifier' && kind !== 'var') scope.declare(id.name, value);
      else yield* bind(id, value, scope, kind === 'var' ? 'assign' : 'declare');
    }
    return null;
  },

  ClassDeclaration: definition,
  TSEnumDeclaration: definition,
  TSModuleDeclaration: definition,

  /** Within a namespace. */
  ExportNamedDeclaration: ({ declaration }, scope) =>
    declaration ? executeStatement(declaration, scope) : finished(null),

  *ReturnStatement(node, scope) {
    const value = node.argument ? yield* evaluate(node.argument, scope) : UNDEFINED;
    scope.activation.exit = node;
    return { kind: 'return', value: approximate(value, node, scope) };
  },

  *ThrowStatement(node, scope) {
    const error = yield* evaluate(node.argument, scope);
    scope.activation.exit = node;
    return raise(error);
  },

  BlockStatement: ({ body }, scope) =>
    body.some(isDeclaration) ? runBlock(body, scope.inner()) : runBody(body, scope),

  *IfStatement(node, scope) {
    const { test, consequent, alternate } = node;
    const value = yield* evaluate(test, scope);
    const holds =
      scope.run.truthOf(value) ?? scope.run.decide(value, defaultBranch(node, value, scope), node);
    if (holds) return yield* executeStatement(consequent, scope);
    return alternate ? yield* executeStatement(alternate, scope) : null;
  },

  *TryStatement(node, scope) {
    const { block, handler, finalizer } = node;
    let end: Completion = null;
    let error: unknown = null;
    try {
      if (failsForGoal(node, scope)) raise(typeError('it is no JSON', scope));
      end = yield* executeStatement(block, scope);
    } catch (thrown) {
      error = thrown;
    }
    if (handler && error instanceof Thrown) {
      const { value } = error;
      error = null;
      try {
        end = yield* handle(handler, value, scope.inner());
      } catch (thrown) {
        error = thrown;
      }
    }
    if (finalizer && (!error || error instanceof Thrown || error instanceof GeneratorClosed)) {
      const last = yield* executeStatement(finalizer, scope);
      if (last) return last;
    }
    if (error) rethrow(error);
    return end;
  },

  *SwitchStatement({ discriminant, cases }, scope) {
    const value = yield* evaluate(discriminant, scope);
    const inner = scope.inner();
    const statementsFrom = (index: number): Node[] =>
      cases.slice(index).flatMap(({ consequent }) => consequent);
    declareAll(statementsFrom(0), inner);
    const wanted = defaultCase(cases, scope);
    let start = -1;
    for (const [index, { test }] of cases.entries()) {
      if (!test) continue;
      const same = binary('===', value, yield* evaluate(test, inner), test, inner);
      if (!scope.run.decide(same, index >= wanted, test)) continue;
      start = index;
      break;
    }
    if (start < 0) start = cases.findIndex(({ test }) => !test);
    if (start < 0) return null;
    const end = yield* runBody(statementsFrom(start), inner);
    return end?.kind === 'break' && !end.label ? null : end;
  },

  *LabeledStatement({ label: { name }, body }, scope, labels) {
    const end = yield* executeStatement(body, scope, [...labels, name]);
    return end?.kind === 'break' && end.label === name ? null : end;
  },

  BreakStatement: ({ label }) => finished({ kind: 'break', label: label?.name ?? null }),

  ContinueStatement: ({ label }) => finished({ kind: 'continue', label: label?.name ?? null }),

  WhileStatement: loop,
  DoWhileStatement: loop,
  ForStatement: loop,
  ForOfStatement: forOf,
  ForInStatement: forIn,
};

function* definition(node: Definition, scope: Scope): Flow<Completion> {
  yield* define(node, scope);
  return null;
}

function* handle({ param, body }: TSESTree.CatchClause, error: Value, scope: Scope): Flow<Completion> {
  if (param) yield* bind(param, error, scope, 'declare');
  return yield* executeStatement(body, scope);
}

/** Runs a block in the given scope, and disposes of its `using` resources. */
export function runBlock(body: readonly Node[], scope: Scope): Flow<Completion> {
  declareAll(body, scope);
  const opened = body.some((node) => node.type === 'VariableDeclaration' && node.kind.endsWith('using'));
  return opened ? runAndClose(body, scope) : runBody(body, scope);
}

/** Disposes of resources in reverse order, however the block ends. */
function* runAndClose(body: readonly Node[], scope: Scope): Flow<Completion> {
  const opened: (() => Flow)[] = [];
  let end: Completion = null;
  let error: unknown = null;
  try {
    for (const statement of body) {
      end = yield* executeStatement(statement, scope);
      if (end) break;
      if (statement.type !== 'VariableDeclaration') continue;
      const closes = { using: DISPOSE, 'await using': ASYNC_DISPOSE }[statement.kind as string];
      if (!closes) continue;
      for (const name of statement.declarations.flatMap(({ id }) => boundNames(id))) {
        const resource = readVariable(name, scope);
        if (needsAwait(resource, closes, scope)) {
          scope.run.unawaitedResources.push(statement);
          raise(typeError('Symbol(Symbol.dispose) is not a function', scope));
        }
        opened.unshift(() => close(resource, closes, statement, scope));
      }
    }
  } catch (thrown) {
    error = thrown;
  }
  for (const each of opened) yield* each();
  if (error) rethrow(error);
  return end;
}

/** `using` rejects a promise, and without its own `await` also an object that can only be closed asynchronously. */
const needsAwait = (resource: Value, closes: string, scope: Scope): boolean =>
  resource.kind === 'promise'
    ? !resource.guess && !resource.mayBePlain
    : closes === DISPOSE && has(resource, ASYNC_DISPOSE, scope) && !has(resource, DISPOSE, scope);

function* close(value: Value, name: string, site: Node, scope: Scope): Flow {
  if (scope.run.isMissing(value) === true) return value;
  const method =
    name === ASYNC_DISPOSE && !has(value, name, scope) && has(value, DISPOSE, scope) ? DISPOSE : name;
  const closed = callMethod(value, method, [], site, scope);
  return name === ASYNC_DISPOSE ? yield closed : closed;
}

/** Hoists function declarations. */
function declareAll(body: readonly Node[], scope: Scope): void {
  for (const statement of body) {
    const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    if (node?.type === 'FunctionDeclaration' && node.id)
      scope.declare(node.id.name, functionValue(node, scope));
  }
}

export const functionValue = (node: FunctionNode, scope: Scope): Function => ({
  kind: 'function',
  id: `function:${scope.activation.idAt(node)}`,
  node,
  scope,
  properties: new Map(),
});
