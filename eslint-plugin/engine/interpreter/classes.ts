/** Class definitions and instantiation. */
import { functionAround, type ClassNode, type Node, type TSESTree } from '../syntax.ts';
import { callFunction, construct } from './calls.ts';
import { layoutOf, LazyMethods } from './class-layout.ts';
import { evaluate } from './expressions.ts';
import { writtenIn } from './facts.ts';
import type { Flow } from './flow.ts';
import { nameOfKey } from './keys.ts';
import { propertyOf } from './members.ts';
import { finish } from './promises.ts';
import { Activation, Scope } from './scope.ts';
import { dependencyOf, widenFields } from './services.ts';
import { functionValue, runBlock } from './statements.ts';
import {
  isNullish,
  nativeFunction,
  NULL,
  plainObject,
  UNDEFINED,
  unknown,
  type Class,
  type Function,
  type Instance,
  type Value,
} from './values.ts';

/** Scope entries for the superclass. They cannot collide with an identifier. */
export const PARENT = 'super';
export const PARENT_CONSTRUCTOR = 'super()';

export function* defineClass(node: ClassNode, outer: Scope): Flow {
  const parent = node.superClass ? yield* evaluate(node.superClass, outer) : null;
  const inherited = parent && parent !== NULL ? propertyOf(parent, 'prototype', outer) : null;
  const scope = new Scope(outer, outer.activation);
  const id = `class:${outer.activation.idAt(node)}`;
  const target: Class = {
    kind: 'class',
    id,
    node,
    scope,
    parent,
    statics: new Map(),
    prototype: { ...plainObject(`${id}.prototype`, [], inherited), properties: new LazyMethods(node, scope) },
  };
  target.prototype.properties.set('constructor', target);
  if (node.id) scope.declare(node.id.name, target);
  scope.declare(PARENT, inherited ?? UNDEFINED);
  const inside = scopeFor(target, target, outer.activation);
  inside.declare(PARENT, parent ?? UNDEFINED);
  for (const member of layoutOf(node).otherMembers) {
    if (member.type !== 'MethodDefinition' || member.kind === 'constructor') continue;
    const name = yield* nameOfMember(member, inside);
    const fn = functionOf(member, member.static ? inside : scope);
    const holder = member.static ? target.statics : target.prototype.properties;
    if (fn) defineMember(holder, name, fn, member.kind);
  }
  // Static fields come second, because `static settings = Settings.load()` may call a later method.
  for (const member of layoutOf(node).otherMembers) {
    if (member.type === 'PropertyDefinition' && member.static)
      yield* setField(target, target.statics, member, inside);
    else if (member.type === 'StaticBlock')
      yield* runBlock(member.body, new Scope(inside, inside.activation));
  }
  return target;
}

/** Defines a method, getter or setter. */
export function defineMember(
  holder: Map<string, Value>,
  name: string,
  fn: Function,
  kind: 'get' | 'set' | 'init' | 'method',
): void {
  if (kind !== 'get' && kind !== 'set') {
    holder.set(name, fn);
    return;
  }
  const before = holder.get(name);
  const other = before?.kind === 'accessor' ? before : { get: null, set: null };
  holder.set(name, { kind: 'accessor', id: fn.id, get: other.get, set: other.set, [kind]: fn });
}

/** Null for overloads and abstract methods. */
const functionOf = ({ value }: TSESTree.MethodDefinition, scope: Scope): Function | null =>
  value.type === 'FunctionExpression' ? functionValue(value, scope) : null;

export function* nameOfMember(
  { key, computed }: { key: Node; computed: boolean },
  scope: Scope,
): Flow<string> {
  return computed ? nameOfKey(yield* evaluate(key, scope)) : keyName(key);
}

/** The name of a non-computed key. A private name keeps its `#`. */
export function keyName(key: Node): string {
  if (key.type === 'Identifier') return key.name;
  return key.type === 'PrivateIdentifier' ? `#${key.name}` : String((key as TSESTree.Literal).value);
}

const scopeFor = ({ scope, node }: Class, self: Value, caller: Activation): Scope =>
  new Scope(scope, new Activation(scope.activation.module, self, null, { caller, site: node }));

interface Construction {
  readonly target: Instance;
  readonly site: Node;
  readonly caller: Activation;
  /** The caller is external, so missing arguments are unknown rather than undefined. */
  readonly fromOutside: boolean;
}

export function instantiate(
  owner: Class,
  args: readonly Value[],
  site: Node,
  caller: Activation,
  service?: string,
): Instance {
  const target = plainObject(service ?? `new:${caller.idAt(site)}`, [], owner.prototype);
  // Frameworks, decorators and other requests may add properties.
  target.open = service !== undefined || caller.run.loading || layoutOf(owner.node).isDecorated;
  caller.run.withFlag('starting', caller.run.loading, () => {
    initialise(owner, args, { target, site, caller, fromOutside: service !== undefined });
  });
  if (caller.run.loading) widenFields(target, owner.scope.activation.module);
  return target;
}

/** Runs the field initialisers and constructors of a class and its superclasses. */
function initialise(owner: Class, args: readonly Value[], construction: Construction): void {
  const { target, site, caller, fromOutside } = construction;
  const { parent } = owner;
  const constructor = layoutOf(owner.node).constructorNode;
  const inherited = (given: readonly Value[]): Value => {
    if (parent?.kind === 'class') initialise(parent, given, construction);
    else if (parent?.kind === 'function') callFunction(parent, target, given, site, caller);
    else if (parent && parent !== NULL) {
      const other = construct(parent, given, site, owner.scope);
      if (other.kind === 'object')
        for (const [name, value] of other.properties) target.properties.set(name, value);
    }
    setFields(owner, construction);
    return UNDEFINED;
  };
  const scope = new Scope(owner.scope, owner.scope.activation);
  const fn = constructor && functionOf(constructor, scope);
  if (!fn || !parent) inherited(args);
  if (!fn) return;
  scope.declare(PARENT_CONSTRUCTOR, nativeFunction(PARENT_CONSTRUCTOR, inherited));
  callFunction(fn, target, args, site, caller, { fromOutside });
}

function setFields(owner: Class, { target, caller }: Construction): void {
  const scope = scopeFor(owner, target, caller);
  for (const member of layoutOf(owner.node).otherMembers) {
    if (member.type !== 'PropertyDefinition' || member.static || member.declare) continue;
    // A field without an initialiser may be injected.
    if (!member.value && target.open) {
      const dependency = dependencyOf(member, scope);
      if (dependency) target.properties.set(keyName(member.key), dependency);
      continue;
    }
    finish(caller.run, setField(target, target.properties, member, scope));
  }
}

function* setField(
  target: Instance | Class,
  fields: Map<string, Value>,
  member: TSESTree.PropertyDefinition,
  scope: Scope,
): Flow<void> {
  const name = yield* nameOfMember(member, scope);
  const first = member.value ? yield* evaluate(member.value, scope) : UNDEFINED;
  const isWritten = writtenIn(scope.activation.module.program).has(`.${name.replace(/^#/, '')}`);
  // Another file may assign `redis: RedisApi`, and an earlier request may have assigned `static client = null`.
  const isFilled = member.static
    ? !member.value || (isWritten && isNullish(first) === true)
    : !member.value && !isWritten;
  // Earlier requests have advanced the `static count = 0` of a module's class.
  const isCounter =
    member.static &&
    !functionAround(member) &&
    isWritten &&
    first.kind === 'constant' &&
    first.value === 0 &&
    !scope.run.isInitial(name);
  const origin = isFilled ? 'field' : isCounter && 'state';
  fields.set(name, origin ? unknown(`${target.id}.${name}`, origin, { name, from: [target] }) : first);
}
