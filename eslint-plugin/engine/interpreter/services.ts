/** Objects that outlive a request: singletons, their injected dependencies, and state that earlier requests may have changed. */
import type { Node, TSESTree } from '../syntax.js';
import { callFunction } from './calls.js';
import { instantiate } from './classes.js';
import { identifiersIn, implementersIn, mayHaveChanged, propertiesIn } from './facts.js';
import { propertyOf, SERVICE } from './members.js';
import type { Module } from './module.js';
import { readVariable } from './patterns.js';
import type { Activation, Scope } from './scope.js';
import { plainObject, unknown, type Class, type Function, type Instance, type Value } from './values.js';

/** What is there for all requests was made long ago: its fields may have changed by now, and so may its maps and sets. */
export function widenFields(made: Instance, module: Module): void {
  widenAll(made.properties, made.id, module, '.', [made]);
  for (const value of made.properties.values()) if (value.kind === 'function') widenClosure(value);
}

/** The same for the names around a function that somebody got long ago: `const { acquire, release } = createLock()`. */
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
    if (value.kind === 'collection') value.open = true;
    const written = dot + name.replace(/^#/, '');
    if (value.kind === 'constant' && mayHaveChanged(module.program, written, value.value))
      values.set(
        name,
        unknown(`${id}.${name}`, 'state', { name, from: [...module.factoryResultsFor(written), ...from] }),
      );
  }
}

/** `const state = {}` gets `state.client` from a function that ran before this request. */
export function addAssignedProperties(made: Instance, name: string, module: Module): void {
  for (const property of propertiesIn(module.program).get(name) ?? []) {
    if (property === '*') made.open = true;
    else if (!made.properties.has(property))
      made.properties.set(
        property,
        unknown(`${made.id}.${property}`, 'state', {
          name: property,
          from: [...module.factoryResultsFor(`.${property}`), made],
        }),
      );
  }
}

/**
 * What a framework hands in where a class is asked for, or an interface that one class of the file implements:
 * `constructor(private readonly locks: LockService)`.
 *
 * @returns null where the type is no class that this program defines, or one that isn't worth running
 */
export function dependencyOf(declared: Node, scope: Scope): Value | null {
  const owner = typeOf(declared, scope);
  if (owner?.kind !== 'class' || !scope.run.externals.shouldInstantiate(owner)) return null;
  return serviceOf(owner, scope.activation);
}

/** The package that the type of a parameter comes from: `locks: Locks`. */
export function packageOfType(declared: Node, scope: Scope): string | null {
  const type = typeOf(declared, scope);
  return type?.kind === 'unknown' ? type.module : null;
}

function typeOf(declared: Node, scope: Scope): Value | null {
  const target = declared.type === 'TSParameterProperty' ? declared.parameter : declared;
  const { typeAnnotation } = target as Partial<TSESTree.Identifier>;
  const type = typeAnnotation?.typeAnnotation;
  if (type?.type !== 'TSTypeReference' || type.typeName.type !== 'Identifier') return null;
  const { name } = type.typeName;
  if (scope.declaringScope(name)) return readVariable(name, scope);
  const implementer = implementersIn(scope.activation.module.program).get(name);
  return implementer && scope.declaringScope(implementer) ? readVariable(implementer, scope) : null;
}

/** The one object of a class, or of a function with a prototype, that serves all requests. */
export function serviceOf(owner: Class | Function, caller: Activation): Value {
  const { run } = caller;
  const id = SERVICE + owner.id;
  const known = run.services.get(id);
  if (known) return known;
  // Two services may need each other.
  run.services.set(id, unknown(id, 'field', { name: 'id' in owner.node ? (owner.node.id?.name ?? '') : '' }));
  const made = run.whileLoading(() =>
    owner.kind === 'class' ? instantiate(owner, [], owner.node, caller, id) : setUp(owner, caller, id),
  );
  run.services.set(id, made);
  return made;
}

/** `function Lock(name) { this.name = name; }` */
function setUp(owner: Function, caller: Activation, id: string): Instance {
  const made = plainObject(id, [], propertyOf(owner, 'prototype', owner.scope));
  made.open = true;
  callFunction(owner, made, [], owner.node, caller, { fromOutside: true });
  widenFields(made, owner.scope.activation.module);
  return made;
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
  const call = (): Value => {
    const value = run.untraced(inject);
    self.properties.set(name, value);
    return value;
  };
  const id = `inject ${name}`;
  self.properties.set(name, {
    kind: 'accessor',
    id,
    get: { kind: 'native', id, call },
    set: null,
    isLazyField: true,
  });
  return true;
}
