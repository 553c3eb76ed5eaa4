/** Variable access, assignment and destructuring. */
import { boundNames, unwrapExpression, type Node, type TSESTree } from '../syntax.ts';
import { readEnvelope } from './approximations.ts';
import { nameOfMember } from './classes.ts';
import { evaluate, member } from './expressions.ts';
import { exposedNamesIn } from './facts.ts';
import type { Flow } from './flow.ts';
import { eachItem } from './iteration.ts';
import { ownEntries, propertyOf, setProperty } from './members.ts';
import type { Scope } from './scope.ts';
import {
  constant,
  fingerprint,
  isParameter,
  isUndefined,
  listOf,
  plainObject,
  UNDEFINED,
  unknown,
  type Value,
} from './values.ts';

/** `declare` makes the names in this scope; `assign` writes to those that exist. */
type BindMode = 'declare' | 'assign';

export function* bind(pattern: Node, value: Value, scope: Scope, how: BindMode): Flow {
  const target = unwrapExpression(pattern);
  switch (target.type) {
    case 'Identifier':
      if (how === 'declare') scope.declare(target.name, value);
      else assignName(target.name, value, target, scope);
      break;
    case 'MemberExpression':
      (yield* referTo(target, scope)).write(value);
      break;
    case 'AssignmentPattern':
      yield* bind(target.left, isUndefined(value) ? yield* evaluate(target.right, scope) : value, scope, how);
      break;
    case 'ObjectPattern': {
      const taken = new Set<string>();
      for (const property of target.properties) {
        if (property.type === 'RestElement') {
          yield* bind(property.argument, without(value, taken, property, scope), scope, how);
          continue;
        }
        const name = yield* nameOfMember(property, scope);
        taken.add(name);
        const item = propertyOf(value, name, scope);
        const isOption = isParameter(value) && item.kind === 'unknown';
        yield* (isOption ? bindOption : bind)(property.value, item, scope, how);
      }
      break;
    }
    case 'ArrayPattern':
      yield* bindItems(target, value, scope, how);
      break;
    case 'RestElement':
      yield* bind(target.argument, value, scope, how);
      break;
    case 'TSParameterProperty': {
      yield* bind(target.parameter, value, scope, 'declare');
      for (const name of boundNames(target))
        setProperty(scope.activation.self, name, scope.names.get(name) ?? UNDEFINED, target, scope);
      break;
    }
    default:
  }
  return value;
}

/** An unknown caller may omit a property of its argument, so a typical default stands for it. A value that known code passes never gets one. */
function* bindOption(pattern: Node, value: Value, scope: Scope, how: BindMode): Flow {
  if (pattern.type !== 'AssignmentPattern') return yield* bind(pattern, value, scope, how);
  const fallback = yield* evaluate(pattern.right, scope);
  return yield* bind(pattern.left, isInformativeDefault(fallback, scope) ? fallback : value, scope, how);
}

/**
 * True if a default is a typical value, such as a token or a duration, rather than an empty placeholder. While seeking a
 * goal no constant is, because `mode = 'fast'` may be what hid the call.
 */
export const isInformativeDefault = (fallback: Value, { run }: Scope): boolean =>
  fallback.kind === 'constant'
    ? !run.seeksGoal && typeof fallback.value !== 'boolean' && Boolean(fallback.value)
    : !['list', 'object', 'collection'].includes(fallback.kind) && !isFixedAnswer(fallback);

/** `isCancelled = () => false` only makes that test optional, as `isCancelled = false` does. */
function isFixedAnswer(fallback: Value): boolean {
  const body = fallback.kind === 'function' && fallback.node.body;
  const first = body && (body.type === 'BlockStatement' ? body.body[0] : body);
  const answer = first && (first.type === 'ReturnStatement' ? first.argument : first);
  return !!answer && answer.type === 'Literal' && typeof answer.value === 'boolean';
}

/** In `const [token, error] = newToken()`, the fresh value is the first item. */
function itemOf(value: Value, index: number, scope: Scope): Value {
  if (value.kind !== 'fresh' || readEnvelope(value, '0')) return propertyOf(value, String(index), scope);
  return index === 0 ? value : unknown(`${value.id}[${index}]`, 'member', { from: [value] });
}

/** Takes items one by one, and no more than the pattern names. */
function* bindItems(
  { elements }: TSESTree.ArrayPattern,
  value: Value,
  scope: Scope,
  how: BindMode,
): Flow<void> {
  const isIterated = ['list', 'object', 'constant'].includes(value.kind) && !readEnvelope(value, '0');
  if (!isIterated && value.kind !== 'collection') {
    for (const [index, element] of elements.entries()) {
      if (element?.type === 'RestElement') yield* bind(element.argument, value, scope, how);
      else if (element) yield* bind(element, itemOf(value, index, scope), scope, how);
    }
    return;
  }
  const items = eachItem(value, scope.activation.fn ?? scope.activation.module.program, scope);
  for (const element of elements) {
    if (element?.type === 'RestElement') {
      const isOpen = value.kind === 'list' && value.open;
      const rest = listOf(`rest:${scope.activation.idAt(element)}`, items, isOpen);
      yield* bind(element.argument, rest, scope, how);
      return;
    }
    const { done, value: item } = items.next();
    if (element) yield* bind(element, done ? UNDEFINED : item, scope, how);
  }
  items.return();
}

function without(value: Value, taken: ReadonlySet<string>, site: Node, scope: Scope): Value {
  if (value.kind !== 'object') return value;
  const left = ownEntries(value, scope).filter(([, , name]) => !taken.has(name));
  const entries = left.map(([, item, name]) => [name, item] as const);
  return { ...plainObject(`rest:${scope.activation.idAt(site)}`, entries), open: value.open };
}

/** An assignment target that is evaluated once: `list[next()] += 1` calls `next` once. */
export interface Reference {
  readonly read: () => Value;
  readonly write: (value: Value) => Value;
}

export function* referTo(node: Node, scope: Scope): Flow<Reference> {
  const target = unwrapExpression(node);
  if (target.type === 'MemberExpression') {
    const { object, name, key } = yield* member(target, scope);
    const of = target.object.type === 'Super' ? scope.activation.self : object;
    return {
      read: () => propertyOf(of, name, scope),
      write: (value) => {
        if (of.kind === 'object' && key && key.kind !== 'constant') (of.keys ??= new Map()).set(name, key);
        setProperty(of, name, value, target, scope);
        return value;
      },
    };
  }
  const name = target.type === 'Identifier' ? target.name : '';
  return {
    read: () => readVariable(name, scope),
    write: (value) => assignName(name, value, target, scope),
  };
}

/** Assigns a variable, or a global if it is undeclared. Writes to module state are recorded as events. */
function assignName(name: string, value: Value, site: Node, scope: Scope): Value {
  const owner = scope.declaringScope(name);
  const { run } = scope;
  scope.activation.noteWrite(owner?.activation.callPath ?? '', value, site);
  if (owner?.parent === null) owner.activation.module.write(name, value);
  else if (owner) owner.declare(name, value);
  else run.expandos.set(`global.${name}`, value);
  // A timer's write to a variable that a closure exposes is observable too.
  const isObservable =
    scope.activation.background && owner?.activation.fn && exposedNamesIn(owner.activation.fn).has(name);
  if (!run.loading && (!owner?.parent || isObservable))
    scope.record('write', site, name, `${name}=${fingerprint(value)}`, [value]);
  return value;
}

const CONSTANTS: Readonly<Record<string, Value>> = {
  undefined: UNDEFINED,
  NaN: constant(NaN),
  Infinity: constant(Infinity),
};

export function readVariable(name: string, scope: Scope): Value {
  const owner = scope.declaringScope(name);
  if (owner)
    return owner.parent === null ? owner.activation.module.read(name) : (owner.names.get(name) ?? UNDEFINED);
  if (Object.hasOwn(CONSTANTS, name)) return CONSTANTS[name] ?? UNDEFINED;
  return scope.run.expandos.get(`global.${name}`) ?? unknown(name, 'global', { name, path: [name] });
}
