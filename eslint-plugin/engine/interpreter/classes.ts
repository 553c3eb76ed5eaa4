/** Classes: their statics, their methods, and the objects made of them. */
import type { ClassNode, Node, TSESTree } from '../syntax.js';
import { callFunction, construct } from './calls.js';
import { layoutOf, LazyMethods } from './class-layout.js';
import { evaluate } from './expressions.js';
import { writtenIn } from './facts.js';
import type { Flow } from './flow.js';
import { nameOfKey } from './keys.js';
import { propertyOf } from './members.js';
import { finish } from './promises.js';
import { Activation, Scope } from './scope.js';
import { dependencyOf, widenFields } from './services.js';
import { functionValue, runBlock } from './statements.js';
import {
  isNullish,
  NULL,
  plainObject,
  UNDEFINED,
  unknown,
  type Class,
  type Function,
  type Instance,
  type Value,
} from './values.js';

/** The names under which code in a class finds the class above: no identifier is called like this. */
export const PARENT = 'super';
export const PARENT_CONSTRUCTOR = 'super()';

export function* defineClass(node: ClassNode, outer: Scope): Flow {
  const parent = node.superClass ? yield* evaluate(node.superClass, outer) : null;
  const above = parent && parent !== NULL ? propertyOf(parent, 'prototype', outer) : null;
  const scope = new Scope(outer, outer.activation);
  const id = `class:${outer.activation.idAt(node)}`;
  const made: Class = {
    kind: 'class',
    id,
    node,
    scope,
    parent,
    statics: new Map(),
    prototype: { ...plainObject(`${id}.prototype`, [], above), properties: new LazyMethods(node, scope) },
  };
  made.prototype.properties.set('constructor', made);
  if (node.id) scope.declare(node.id.name, made);
  scope.declare(PARENT, above ?? UNDEFINED);
  const inside = scopeFor(made, made, outer.activation);
  inside.declare(PARENT, parent ?? UNDEFINED);
  for (const member of layoutOf(node).otherMembers) {
    if (member.type !== 'MethodDefinition' || member.kind === 'constructor') continue;
    const name = yield* nameOf(member, inside);
    const fn = functionOf(member, member.static ? inside : scope);
    const holder = member.static ? made.statics : made.prototype.properties;
    if (fn) defineMember(holder, name, fn, member.kind);
  }
  // `static readonly settings = Settings.load()` may call a method that stands below it.
  for (const member of layoutOf(node).otherMembers) {
    if (member.type === 'PropertyDefinition' && member.static)
      yield* setField(made, made.statics, member, inside);
    else if (member.type === 'StaticBlock')
      yield* runBlock(member.body, new Scope(inside, inside.activation));
  }
  return made;
}

/** Puts a method, a getter or a setter among properties. */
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

function* nameOf(
  { key, computed }: TSESTree.MethodDefinition | TSESTree.PropertyDefinition,
  scope: Scope,
): Flow<string> {
  return computed ? nameOfKey(yield* evaluate(key, scope)) : keyName(key);
}

/** The name that a key spells out: `a`, `'a'` and `1` as they are, private ones with their `#`. */
export function keyName(key: Node): string {
  if (key.type === 'Identifier') return key.name;
  return key.type === 'PrivateIdentifier' ? `#${key.name}` : String((key as TSESTree.Literal).value);
}

const scopeFor = ({ scope, node }: Class, self: Value, caller: Activation): Scope =>
  new Scope(
    scope,
    new Activation(caller.run, scope.activation.module, self, null, caller, node, caller.background),
  );

interface Construction {
  readonly made: Instance;
  readonly site: Node;
  readonly caller: Activation;
  /** By somebody whom we don't see: what is not handed in is unknown. */
  readonly fromOutside: boolean;
}

export function instantiate(
  owner: Class,
  args: readonly Value[],
  site: Node,
  caller: Activation,
  service?: string,
): Instance {
  const made = plainObject(service ?? `new:${caller.idAt(site)}`, [], owner.prototype);
  // Frameworks, decorators and other requests may set what this code doesn't.
  made.open = service !== undefined || caller.run.loading || layoutOf(owner.node).isDecorated;
  caller.run.whileStarting(caller.run.loading, () => {
    initialise(owner, args, { made, site, caller, fromOutside: service !== undefined });
  });
  if (caller.run.loading) widenFields(made, owner.scope.activation.module);
  return made;
}

/** Runs the fields and the constructor of a class, and of those above it, on an object. */
function initialise(owner: Class, args: readonly Value[], making: Construction): void {
  const { made, site, caller, fromOutside } = making;
  const { parent } = owner;
  const constructor = layoutOf(owner.node).constructorNode;
  const above = (given: readonly Value[]): Value => {
    if (parent?.kind === 'class') initialise(parent, given, making);
    else if (parent?.kind === 'function') callFunction(parent, made, given, site, caller);
    else if (parent && parent !== NULL) {
      const other = construct(parent, given, site, owner.scope);
      if (other.kind === 'object')
        for (const [name, value] of other.properties) made.properties.set(name, value);
    }
    setFields(owner, making);
    return UNDEFINED;
  };
  const scope = new Scope(owner.scope, owner.scope.activation);
  const fn = constructor && functionOf(constructor, scope);
  if (!fn || !parent) above(args);
  if (!fn) return;
  scope.declare(PARENT_CONSTRUCTOR, { kind: 'native', id: PARENT_CONSTRUCTOR, call: above });
  callFunction(fn, made, args, site, caller, { fromOutside });
}

function setFields(owner: Class, { made, caller }: Construction): void {
  const scope = scopeFor(owner, made, caller);
  for (const member of layoutOf(owner.node).otherMembers) {
    if (member.type !== 'PropertyDefinition' || member.static || member.declare) continue;
    // A framework fills in what has no value here.
    if (!member.value && made.open) {
      const dependency = dependencyOf(member, scope);
      if (dependency) made.properties.set(keyName(member.key), dependency);
      continue;
    }
    finish(caller.run, setField(made, made.properties, member, scope));
  }
}

function* setField(
  made: Instance | Class,
  fields: Map<string, Value>,
  member: TSESTree.PropertyDefinition,
  scope: Scope,
): Flow {
  const name = yield* nameOf(member, scope);
  const first = member.value ? yield* evaluate(member.value, scope) : UNDEFINED;
  const isWritten = writtenIn(scope.activation.module.program).has(`.${name.replace(/^#/, '')}`);
  // `class Api { redis: RedisApi }` gets it from another file; a class has got its own, `static client = null`, before this request.
  const isFilled = member.static
    ? !member.value || (isWritten && isNullish(first) === true)
    : !member.value && !isWritten;
  const value = isFilled ? unknown(`${made.id}.${name}`, 'field', { name, from: [made] }) : first;
  fields.set(name, value);
  return value;
}
