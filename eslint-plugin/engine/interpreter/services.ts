/** Objects that outlive a request: singletons, their injected dependencies, and state that earlier requests may have changed. */
import type { Node } from '../syntax.ts';
import { callFunction } from './calls.ts';
import { instantiate } from './classes.ts';
import { identifiersIn, implementersIn, mayHaveChanged, propertiesIn, typeNameOf } from './facts.ts';
import { propertyOf, SERVICE } from './members.ts';
import type { Module } from './module.ts';
import { readVariable } from './patterns.ts';
import type { Activation, Scope } from './scope.ts';
import { plainObject, unknown, type Class, type Function, type Instance, type Value } from './values.ts';

/** Makes the mutable fields and collections of a long-lived object unknown, since earlier requests may have changed them. */
export function widenFields(target: Instance, module: Module): void {
  widenAll(target.properties, target.id, module, '.', [target]);
  for (const value of target.properties.values()) if (value.kind === 'function') widenClosure(value);
}

/** Widens the variables that a long-lived closure captures: `const { acquire, release } = createLock()`. */
export function widenClosure({ scope }: Function): void {
  const { module } = scope.activation;
  for (let at: Scope | null = scope; at && at !== module.scope; at = at.parent)
    widenAll(at.names, `${module.tag}${at.activation.callPath}`, module);
}

function widenAll(
  values: Map<string, Value>,
  id: string,
  module: Module,
  dot: '.' | '' = '',
  from: readonly Value[] = [],
): void {
  for (const [name, value] of values) {
    if (module.run.isInitial(name)) continue;
    if (value.kind === 'collection') value.open = true;
    const written = dot + name.replace(/^#/, '');
    if (value.kind === 'constant' && mayHaveChanged(module.program, written, value.value))
      values.set(
        name,
        unknown(`${id}.${name}`, 'state', { name, from: [...module.factoryResultsFor(written), ...from] }),
      );
  }
}

/** Adds the properties that the file assigns elsewhere, such as `state.client` after `const state = {}`. */
export function addAssignedProperties(target: Instance, name: string, module: Module): void {
  for (const property of propertiesIn(module.program).get(name) ?? []) {
    if (property === '*') target.open = true;
    else if (!target.properties.has(property))
      target.properties.set(
        property,
        unknown(`${target.id}.${property}`, 'state', {
          name: property,
          from: [...module.factoryResultsFor(`.${property}`), target],
        }),
      );
  }
}

/**
 * Resolves an injected dependency from its type: a class, or an interface with one implementation in the file.
 * @returns null if the class is not in the project, or is not worth instantiating
 */
export function dependencyOf(declared: Node, scope: Scope): Value | null {
  const owner = typeOf(declared, scope);
  const reachesLock = (member: Value): boolean =>
    member.kind === 'function' && scope.run.externals.reachesLock(member);
  if (owner?.kind === 'object') return [...owner.properties.values()].some(reachesLock) ? owner : null;
  if (owner?.kind !== 'class' || !scope.run.externals.shouldInstantiate(owner)) return null;
  return serviceOf(owner, scope.activation);
}

/** The package that the type of a parameter comes from: `locks: Locks`. */
export function packageOfType(declared: Node, scope: Scope): string | null {
  const type = typeOf(declared, scope);
  return type?.kind === 'unknown' ? type.module : null;
}

function typeOf(declared: Node, scope: Scope): Value | null {
  const name = typeNameOf(declared);
  if (name === null) return null;
  if (scope.declaringScope(name)) return readVariable(name, scope);
  const implementer = implementersIn(scope.activation.module.program).get(name);
  return implementer && scope.declaringScope(implementer) ? readVariable(implementer, scope) : null;
}

/** The singleton instance of a class or constructor function. */
export function serviceOf(owner: Class | Function, caller: Activation): Value {
  const { run } = caller;
  const id = SERVICE + owner.id;
  const known = run.services.get(id);
  if (known) return known;
  // The placeholder breaks circular dependencies.
  run.services.set(id, unknown(id, 'field', { name: 'id' in owner.node ? (owner.node.id?.name ?? '') : '' }));
  const target = run.whileLoading(() =>
    owner.kind === 'class' ? instantiate(owner, [], owner.node, caller, id) : setUp(owner, caller, id),
  );
  run.services.set(id, target);
  return target;
}

/** `function Lock(name) { this.name = name; }` */
function setUp(owner: Function, caller: Activation, id: string): Instance {
  const target = plainObject(id, [], propertyOf(owner, 'prototype', owner.scope));
  target.open = true;
  callFunction(owner, target, [], owner.node, caller, { fromOutside: true });
  widenFields(target, owner.scope.activation.module);
  return target;
}

/**
 * Defers `constructor(private readonly mail: MailService)` until the field is read, so that the files of unused dependencies are
 * never parsed.
 *
 * @returns false if the parameter must be bound now
 */
export function injectLazily(
  param: Node,
  body: Node,
  { run, activation: { self } }: Scope,
  inject: () => Value,
): boolean {
  if (param.type !== 'TSParameterProperty' || param.parameter.type !== 'Identifier' || self.kind !== 'object')
    return false;
  const { name } = param.parameter;
  if (identifiersIn(body).has(name)) return false;
  defineLazily(self, name, () => run.untraced(inject));
  return true;
}

/** Defines a property whose value is computed on first read. */
export function defineLazily({ properties }: Instance, name: string, compute: () => Value): void {
  const id = `lazy ${name}`;
  const call = (): Value => {
    // The placeholder breaks circular imports.
    properties.set(name, unknown(id, 'field', { name }));
    const value = compute();
    properties.set(name, value);
    return value;
  };
  properties.set(name, {
    kind: 'accessor',
    id,
    get: { kind: 'native', id, call },
    set: null,
    isLazyField: true,
  });
}
