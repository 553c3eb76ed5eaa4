/** Expressions: one function for each kind of node. */
import { bool, concat, constant, unknown, unwrapTemplate } from '../../interpreter/values.ts';
import { callArguments, isCall, rangeOf, stringValue, type Call, type lua } from '../ast.ts';
import { HOLE } from '../parse.ts';
import { callValue, makeRoutine } from './calls.ts';
import { binary, unary } from './operators.ts';
import type { Scope } from './scope.ts';
import { at, isNil, NIL, read, table, write, type Lua } from './values.ts';

type Evaluator<Node> = (node: Node, scope: Scope) => Lua;
type Evaluators = { readonly [Node in lua.Expression as Node['type']]?: Evaluator<Node> };

/** Evaluates an expression to its first value. */
export function evaluate(node: lua.Expression, scope: Scope): Lua {
  const { script } = scope;
  script.step();
  return script.nested(() => {
    const evaluator = EVALUATORS[node.type] as Evaluator<lua.Expression> | undefined;
    return evaluator?.(node, scope) ?? unknown(script.name(node), 'computed');
  });
}

const EVALUATORS: Evaluators = {
  NilLiteral: () => NIL,
  BooleanLiteral: ({ value }) => bool(value),
  NumericLiteral: ({ value }) => constant(value),
  StringLiteral: (node, scope) => interpolate(stringValue(node), scope),
  VarargLiteral: (_, { frame }) => at(frame.rest, 0),
  Identifier: (node, scope) =>
    scope.read(node.name) ?? readHole(node.name, scope) ?? readUndefined(node, scope),
  FunctionDeclaration: makeRoutine,
  MemberExpression: ({ base, identifier }, scope) => read(evaluate(base, scope), constant(identifier.name)),
  IndexExpression(node, scope) {
    const [base, index] = [evaluate(node.base, scope), evaluate(node.index, scope)];
    const value = read(base, index);
    if (!isNil(value) || (base.id !== 'KEYS' && base.id !== 'ARGV')) return value;
    const nil = constant(null);
    scope.script.missingArguments.set(nil, {
      kind: 'missingArgument',
      detail: `${base.id}[${index.id}]`,
      range: rangeOf(node),
    });
    return nil;
  },
  CallExpression: (node, scope) => at(call(node, scope), 0),
  StringCallExpression: (node, scope) => at(call(node, scope), 0),
  TableCallExpression: (node, scope) => at(call(node, scope), 0),
  UnaryExpression: ({ operator, argument }, scope) =>
    unary(operator, evaluate(argument, scope), scope.script),
  BinaryExpression: ({ operator, left, right }, scope) =>
    binary(operator, evaluate(left, scope), evaluate(right, scope), scope.script),

  LogicalExpression({ operator, left, right }, scope) {
    const value = evaluate(left, scope);
    return scope.script.decide(value, true) === (operator === 'and') ? evaluate(right, scope) : value;
  },

  TableConstructorExpression(node, scope) {
    const result = table(scope.script.name(node));
    const items: Lua[] = [];
    for (const [index, field] of node.fields.entries()) {
      if (field.type === 'TableKeyString')
        write(result, constant(field.key.name), evaluate(field.value, scope));
      else if (field.type === 'TableKey')
        write(result, evaluate(field.key, scope), evaluate(field.value, scope));
      else {
        const isLast = index === node.fields.length - 1;
        items.push(...(isLast ? evaluateAll([field.value], scope) : [evaluate(field.value, scope)]));
      }
    }
    for (const [index, item] of items.entries()) write(result, constant(index + 1), item);
    return result;
  },
};

/** Globals that Redis provides and the interpreter does not model. */
const UNMODELLED = /^(?:_G|_VERSION|collectgarbage|coroutine|gcinfo|load|loadstring|print|struct|xpcall)$/;

function readUndefined(node: lua.Identifier, { script }: Scope): Lua {
  const { name } = node;
  if (!UNMODELLED.test(name) && !HOLE.test(name))
    script.host.onError?.({ kind: 'undefinedVariable', detail: name, range: rangeOf(node) });
  return unknown(name, 'global', { name });
}

const HOLES = new RegExp(`(${HOLE.source})`);
const ONLY_HOLES = new RegExp(`^(?:${HOLE.source})+$`);

/** Substitutes the values that JavaScript interpolates into a string literal. */
const interpolate = (written: string, { script }: Scope): Lua =>
  HOLES.test(written)
    ? unwrapTemplate(concat(written.split(HOLES).map((part) => script.holes.get(part) ?? constant(part))))
    : constant(written);

/** Resolves an identifier that consists only of interpolations. */
const readHole = (name: string, scope: Scope): Lua | null =>
  ONLY_HOLES.test(name) ? interpolate(name, scope) : null;

/** Evaluates an expression list. The last expression may yield several values. */
export function evaluateAll(nodes: readonly lua.Expression[], scope: Scope): Lua[] {
  const last = nodes.at(-1);
  if (!last) return [];
  const values = nodes.slice(0, -1).map((node) => evaluate(node, scope));
  if (last.type === 'VarargLiteral') return [...values, ...scope.frame.rest];
  return isCall(last) ? [...values, ...call(last, scope)] : [...values, evaluate(last, scope)];
}

export function call(node: Call, scope: Scope): readonly Lua[] {
  const { script } = scope;
  const { base } = node;
  const isMethod = base.type === 'MemberExpression' && base.indexer === ':';
  const self = isMethod ? evaluate(base.base, scope) : null;
  const callee = self && isMethod ? method(self, base.identifier.name, scope) : evaluate(base, scope);
  const args = evaluateAll(callArguments(node), scope);
  if (self) args.unshift(self);
  return callValue(callee, args, { script, node });
}

/** Strings have the functions of `string` as methods. */
function method(self: Lua, name: string, scope: Scope): Lua {
  const owner = self.kind === 'table' ? self : (scope.read('string') ?? NIL);
  return read(owner, constant(name));
}
