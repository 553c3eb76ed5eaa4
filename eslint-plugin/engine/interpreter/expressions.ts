/** Expressions: one function for each kind of node. */
import { tracked } from '../caches.ts';
import { calledName, isOfType, unwrapExpression, type Node, type TSESTree } from '../syntax.ts';
import { approximate, approximateFallback, isArgument } from './approximations.ts';
import { REGEXP_PROTOTYPE } from './built-in/host.ts';
import { callMethod, callValue, construct } from './calls.ts';
import { defineClass, defineMember, keyName, PARENT, PARENT_CONSTRUCTOR } from './classes.ts';
import { finished, Yielded, type Flow } from './flow.ts';
import { bodyBehind } from './generators.ts';
import { eachItem } from './iteration.ts';
import { nameOfKey } from './keys.ts';
import { lookUp, ownEntries, propertyOf } from './members.ts';
import { asNumber, asString, binary, unary } from './operators.ts';
import { bind, readVariable, referTo } from './patterns.ts';
import type { Scope } from './scope.ts';
import { functionValue } from './statements.ts';
import { defaultArm, defaultConjunct, hasTokenFallback, isEmptyFallback } from './steering.ts';
import { buildsSchema, literalEntriesOf } from './tables.ts';
import { concat, constant, listOf, plainObject, TRUE, UNDEFINED, unknown, type Value } from './values.ts';

type Evaluators = {
  readonly [Type in Node['type']]?: (node: Extract<Node, { type: Type }>, scope: Scope) => Flow;
};

/** Evaluates an expression. Unsupported syntax yields an unknown value. */
export function evaluate(node: Node, scope: Scope): Flow {
  scope.run.step();
  const evaluator = EVALUATORS[node.type] as ((node: Node, scope: Scope) => Flow) | undefined;
  return evaluator?.(node, scope) ?? finished(unknown(scope.activation.idAt(node), 'computed'));
}

/** Type assertions evaluate to their operand. */
const wrapped = ({ expression }: { expression: Node }, scope: Scope): Flow => evaluate(expression, scope);

/** Short-circuits the rest of an optional chain. */
const CUT = constant(undefined);

/** Evaluates the commonest leaves without allocating a flow; undefined for any other node. */
function evaluateLeaf(node: Node, scope: Scope): Value | undefined {
  const { type } = node;
  if (type !== 'Identifier' && type !== 'ThisExpression' && (type !== 'Literal' || 'regex' in node))
    return undefined;
  scope.run.step();
  if (type === 'Identifier') return readVariable(node.name, scope);
  return type === 'Literal' ? literalValue(node) : scope.activation.self;
}

const skipSchema = (node: Node, { activation }: Scope): Value | undefined =>
  node.type === 'CallExpression' && buildsSchema(node)
    ? unknown(activation.idAt(node), 'result', { name: calledName(node) })
    : undefined;

const literalValue = tracked((node: TSESTree.Literal) => constant(node.value as never));

const EVALUATORS: Evaluators = {
  TSAsExpression: wrapped,
  TSInstantiationExpression: wrapped,
  TSNonNullExpression: wrapped,
  TSSatisfiesExpression: wrapped,
  TSTypeAssertion: wrapped,

  Literal(node, scope) {
    if (!('regex' in node)) return finished(literalValue(node));
    const regExp = plainObject(`pattern:${scope.activation.idAt(node)}`, [], REGEXP_PROTOTYPE);
    regExp.properties.set('source', constant(node.regex.pattern)).set('flags', constant(node.regex.flags));
    return finished(regExp);
  },
  Identifier: ({ name }, scope) => finished(readVariable(name, scope)),
  ThisExpression: (_, scope) => finished(scope.activation.self),
  FunctionExpression(node, outer) {
    if (!node.id) return finished(functionValue(node, outer));
    const scope = outer.inner();
    const result = functionValue(node, scope);
    scope.declare(node.id.name, result);
    return finished(result);
  },
  ArrowFunctionExpression: (node, scope) => finished(functionValue(node, scope)),
  ClassExpression: defineClass,
  // Anonymous declarations after `export default`.
  ClassDeclaration: defineClass,
  FunctionDeclaration: (node, scope) => finished(functionValue(node, scope)),

  *TemplateLiteral({ quasis, expressions }, scope) {
    const parts: Value[] = [];
    for (const [index, quasi] of quasis.entries()) {
      parts.push(constant(quasi.value.cooked));
      const expression = expressions[index];
      if (expression) parts.push(asString(yield* evaluate(expression, scope), scope));
    }
    return concat(parts);
  },

  *TaggedTemplateExpression({ tag, quasi: { quasis, expressions } }, scope) {
    const texts = quasis.map(({ value }) => constant(value.cooked));
    const args: Value[] = [listOf(`template:${scope.activation.idAt(tag)}`, texts)];
    if (tag.type === 'MemberExpression') {
      const { object, name } = yield* member(tag, scope);
      args.push(...(yield* evaluateAll(expressions, scope)).items);
      return callMethod(object, name, args, tag, scope);
    }
    const callee = yield* evaluate(tag, scope);
    return callValue(callee, null, [...args, ...(yield* evaluateAll(expressions, scope)).items], tag, scope);
  },

  *ArrayExpression(node, scope) {
    const { items, open } = yield* evaluateAll(node.elements, scope);
    return listOf(`list:${scope.activation.idAt(node)}`, items, open);
  },

  *ObjectExpression(node, scope) {
    const entries = scope.run.hidden ? literalEntriesOf(node) : null;
    const result = plainObject(`object:${scope.activation.idAt(node)}`, entries ?? []);
    if (entries) return result;
    for (const property of node.properties) {
      if (property.type === 'SpreadElement') {
        const from = scope.run.refine(yield* evaluate(property.argument, scope));
        if (from.kind === 'object')
          for (const [, value, name] of ownEntries(from, scope)) result.properties.set(name, value);
        if (from.kind === 'unknown') result.spread ??= from;
        result.open ||= from.kind === 'unknown' || (from.kind === 'object' && from.open);
        continue;
      }
      const key = property.computed ? yield* evaluate(property.key, scope) : null;
      const name = key ? nameOfKey(key) : keyName(property.key);
      if (key?.kind === 'template' && !result.open) (result.keys ??= new Map()).set(name, key);
      const value =
        evaluateLeaf(property.value, scope) ??
        skipSchema(property.value, scope) ??
        (yield* evaluate(property.value, scope));
      if (value.kind === 'function') defineMember(result.properties, name, value, property.kind);
      else result.properties.set(name, value);
    }
    return result;
  },

  *ChainExpression({ expression }, scope) {
    const value = yield* evaluate(expression, scope);
    return value === CUT ? UNDEFINED : value;
  },

  MemberExpression(node, scope) {
    const object = node.computed || node.optional ? undefined : evaluateLeaf(node.object, scope);
    return object ? finished(propertyOf(object, keyName(node.property), scope)) : readMember(node, scope);
  },

  *CallExpression(node, scope) {
    const callee = unwrapExpression(node.callee);
    const { run } = scope;
    run.reachedCalls.add(node);
    if (callee.type !== 'MemberExpression') {
      const fn =
        callee.type === 'Super' ? readVariable(PARENT_CONSTRUCTOR, scope) : yield* evaluate(callee, scope);
      if (fn === CUT || (node.optional && run.isMissing(fn))) return CUT;
      return callValue(fn, null, (yield* evaluateAll(node.arguments, scope)).items, node, scope);
    }
    const { object, name } = yield* member(callee, scope);
    if (object === CUT) return CUT;
    if (callee.object.type === 'Super') {
      const method = propertyOf(object, name, scope);
      const { items } = yield* evaluateAll(node.arguments, scope);
      return callValue(method, scope.activation.self, items, node, scope);
    }
    if (node.optional && run.isMissing(propertyOf(object, name, scope))) return CUT;
    return callMethod(object, name, (yield* evaluateAll(node.arguments, scope)).items, node, scope);
  },

  *NewExpression(node, scope) {
    const callee = yield* evaluate(node.callee, scope);
    return construct(callee, (yield* evaluateAll(node.arguments, scope)).items, node, scope);
  },

  *AwaitExpression({ argument }, scope) {
    return yield yield* evaluate(argument, scope);
  },

  *YieldExpression(node, scope) {
    const { argument, delegate } = node;
    const value = argument ? yield* evaluate(argument, scope) : UNDEFINED;
    // `yield* Effect.promise(…)` awaits the promise.
    if (!delegate || value.kind === 'promise' || value.kind === 'unknown') return yield new Yielded(value);
    const body = bodyBehind(value);
    if (body) return yield* body;
    for (const item of eachItem(value, node, scope)) yield new Yielded(item);
    return UNDEFINED;
  },

  *SequenceExpression({ expressions }, scope) {
    let last: Value = UNDEFINED;
    for (const expression of expressions) last = yield* evaluate(expression, scope);
    return last;
  },

  *UnaryExpression(node, scope) {
    const { operator, argument } = node;
    if (operator === 'delete' && argument.type === 'MemberExpression') {
      const { object, name } = yield* member(argument, scope);
      if (object.kind !== 'object') return TRUE;
      // A missing property of an open object is unknown, but a deleted one is not.
      if (object.open && scope.run.secondRequest) object.properties.set(name, UNDEFINED);
      else object.properties.delete(name);
      return TRUE;
    }
    return unary(operator, yield* evaluate(argument, scope), scope);
  },

  *UpdateExpression(node, scope) {
    const target = yield* referTo(node.argument, scope);
    const before = asNumber(scope.run.refine(target.read()), scope);
    const after = binary(node.operator === '++' ? '+' : '-', before, constant(1), node, scope);
    target.write(after);
    return node.prefix ? after : before;
  },

  *BinaryExpression(node, scope) {
    const left =
      node.left.type === 'PrivateIdentifier'
        ? constant(keyName(node.left))
        : yield* evaluate(node.left, scope);
    return binary(node.operator, left, yield* evaluate(node.right, scope), node, scope);
  },

  *LogicalExpression({ operator, left, right }, scope) {
    const value = yield* evaluate(left, scope);
    // `token ?? 'locked'` and `token ?? OWNER` are branches, because some callers omit the argument.
    if (operator === '??' && hasTokenFallback(value, right, scope))
      return scope.run.decide(value, true, left)
        ? value
        : approximateFallback(value, yield* evaluate(right, scope), { site: right, scope });
    if (operator !== '&&' && initialisesGlobal(value, right)) return yield* evaluate(right, scope);
    // In `body.id || ''`, the value is present by default.
    const byDefault = operator === '&&' ? defaultConjunct(left, scope) : isEmptyFallback(right);
    if (!needsRight(operator, value, left, scope, byDefault)) return value;
    const second = yield* evaluate(right, scope);
    return operator === '&&' ? second : approximateFallback(value, second, { site: right, scope });
  },

  *ConditionalExpression(node, scope) {
    const { test, consequent, alternate } = node;
    const value = yield* evaluate(test, scope);
    const holds = scope.run.truthOf(value) ?? scope.run.decide(value, defaultArm(node, value, scope), test);
    const arm = holds ? consequent : alternate;
    return approximate(yield* evaluate(arm, scope), arm, scope);
  },

  *AssignmentExpression(node, scope) {
    const { operator, left, right } = node;
    if (left.type === 'ObjectPattern' || left.type === 'ArrayPattern')
      return yield* bind(left, yield* evaluate(right, scope), scope, 'assign');
    const target = yield* referTo(left, scope);
    if (operator === '=') return target.write(approximate(yield* evaluate(right, scope), node, scope));
    const before = target.read();
    const plain = operator.slice(0, -1);
    if (plain === '&&' || plain === '||' || plain === '??') {
      // Lazy initialisation: `this.client ??= createClient()`.
      const isField = plain === '??' && before.kind === 'unknown' && before.origin === 'field';
      const isNew = isField || (plain !== '&&' && initialisesGlobal(before, right));
      if (plain === '??' && isMemoized(before, right)) scope.run.assume(before);
      if (!isNew && !needsRight(plain, before, left, scope)) return before;
      const second = yield* evaluate(right, scope);
      return target.write(
        plain !== '&&' && isArgument(before)
          ? approximateFallback(before, second, { site: right, scope })
          : second,
      );
    }
    return target.write(binary(plain, before, yield* evaluate(right, scope), node, scope));
  },

  *ImportExpression({ source }, scope) {
    const path = yield* evaluate(source, scope);
    if (path.kind !== 'constant') return unknown(scope.activation.idAt(source), 'import');
    return scope.activation.module.import(String(path.value), '*');
  },

  MetaProperty: ({ meta, property }) =>
    finished(unknown(`${meta.name}.${property.name}`, 'global', { name: property.name })),
};

/** True for `id ??= randomUUID()` on state that an earlier call may have left. What that call has stored is not empty. */
const isMemoized = (left: Value, right: Node): boolean =>
  left.kind === 'unknown' && left.origin === 'state' && right.type === 'CallExpression';

/** True for `globalThis.locks ?? new Map()`, which survives a hot reload. In a new process, that global is missing. */
const initialisesGlobal = (left: Value, right: Node): boolean =>
  left.kind === 'unknown' &&
  left.origin === 'global' &&
  isOfType(unwrapExpression(right), 'NewExpression', 'ObjectExpression');

function needsRight(
  operator: '&&' | '||' | '??',
  left: Value,
  site: Node,
  { run }: Scope,
  byDefault = operator === '&&',
): boolean {
  if (operator === '??') return run.isMissing(left) === true;
  return run.decide(left, byDefault, site) === (operator === '&&');
}

/** Evaluates the object and the property name of a member expression. */
export function* member(
  { object: of, property, computed, optional }: TSESTree.MemberExpression,
  scope: Scope,
): Flow<{ object: Value; name: string; key?: Value }> {
  const object =
    of.type === 'Super'
      ? readVariable(PARENT, scope)
      : (evaluateLeaf(of, scope) ?? (yield* evaluate(of, scope)));
  if (object === CUT || (optional && scope.run.isMissing(object))) return { object: CUT, name: '' };
  if (!computed) return { object, name: keyName(property) };
  const key = yield* evaluate(property, scope);
  return { object, name: nameOfKey(key), key };
}

/** Evaluates elements or arguments. The result is open if a spread has unknown length. */
function* evaluateAll(
  nodes: readonly (Node | null)[],
  scope: Scope,
): Flow<{ items: Value[]; open: boolean }> {
  const items: Value[] = [];
  let open = false;
  for (const node of nodes) {
    if (node?.type !== 'SpreadElement') {
      items.push(node ? (evaluateLeaf(node, scope) ?? (yield* evaluate(node, scope))) : UNDEFINED);
      continue;
    }
    const from = scope.run.refine(yield* evaluate(node.argument, scope));
    for (const item of eachItem(from, node, scope, 1)) items.push(item);
    open ||= from.kind === 'unknown' || ((from.kind === 'list' || from.kind === 'collection') && from.open);
    if (open) scope.run.openSpreads.add(node.parent);
  }
  return { items, open };
}

function* readMember(node: TSESTree.MemberExpression, scope: Scope): Flow {
  const { object, name, key } = yield* member(node, scope);
  if (object === CUT) return CUT;
  const { self } = scope.activation;
  return node.object.type === 'Super' && self.kind === 'object'
    ? lookUp(object, self, name, scope)
    : propertyOf(object, name, scope, key);
}
