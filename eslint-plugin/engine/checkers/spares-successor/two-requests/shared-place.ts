/** Finds where two overlapping requests met. An object for each request keeps them apart only if they met in that object. */
import { initialValue } from '../../../explore/commands.ts';
import type { Run } from '../../../interpreter/run.ts';
import type { Activation, Scope } from '../../../interpreter/scope.ts';
import type { Write } from '../../../interpreter/second-request.ts';
import { derivesFrom, type Value } from '../../../interpreter/values.ts';
import { listVariableParts } from '../../../lock/stored-value.ts';
import { contains } from '../../../syntax.ts';
import { isSingletonService } from './lifetimes.ts';
import type { Overlapping } from './outcome.ts';

/** With `either`, the run does not show which of the two places was read. */
export type SharedPlace = 'module' | 'object' | 'either';

/** @param call the call that request B has repeated */
export function findSharedPlace(outcome: Overlapping, call: Activation): SharedPlace {
  const { kind, keyOfB, trace } = outcome;
  const parts = listVariableParts(initialValue(keyOfB));
  const moduleState = listModuleState(trace.run, call);
  // A token that is made on first use counts as made already, and is then the unknown content of its variable.
  const isOfModule = (part: Value): boolean =>
    part.kind === 'fresh' ? !!part.isOfModule : isState(part) && moduleState.has(part.id);
  if (kind === 'sharedToken' && parts.length > 0 && parts.every(isOfModule)) return 'module';
  const writes = listRelevantWrites(outcome, parts, call);
  const toModule = writes.filter(({ target }) => moduleState.has(target));
  if (toModule.length === 0) return 'object';
  // A field's initialiser may take its token from a module, or only register it there.
  const mayBeInField =
    kind === 'sharedToken' && parts.some((part) => part.kind !== 'fresh' || part.created === 'once');
  return mayBeInField || toModule.length < writes.length ? 'either' : 'module';
}

const isState = (value: Value): boolean => value.kind === 'unknown' && value.origin === 'state';

/** The writes through which one request may have got the other's token or flag. */
function listRelevantWrites(
  { kind, trace }: Overlapping,
  parts: readonly Value[],
  { callPath, self }: Activation,
): Write[] {
  const { writesOfA = [], sharedWrites = [] } = trace.run.secondRequest ?? {};
  if (kind === 'lostRelease') return sharedWrites;
  const generated = parts.filter((part) => part.kind === 'fresh');
  const writes =
    kind === 'sharedToken' ? writesOfA.filter(({ target }) => !target.includes(callPath)) : sharedWrites;
  return writes.filter(({ value }) => value !== self && generated.some((part) => derivesFrom(value, part)));
}

/**
 * The ids of the scopes and objects that modules and singletons lead to. They may keep lock objects for a shutdown, so the call's own object
 * and closure are left out, and so are the items of lists and tables.
 */
function listModuleState({ modules, services }: Run, { self, fn }: Activation): Set<string> {
  const ids = new Set<string>();
  const scopes = new Set<Scope>();
  const isOwnClosure = (other: Activation): boolean => !!fn && !!other.fn && contains(other.fn, fn);
  const addScope = (scope: Scope | null): void => {
    if (!scope || scopes.has(scope) || isOwnClosure(scope.activation)) return;
    scopes.add(scope);
    ids.add(scope.activation.callPath);
    scope.names.forEach(addValue);
    addScope(scope.parent);
  };
  const addValue = (value: Value): void => {
    if (value === self || ids.has(value.id)) return;
    ids.add(value.id);
    if (value.kind === 'object' || value.kind === 'function') value.properties.forEach(addValue);
    if (value.kind === 'class') value.statics.forEach(addValue);
    if (value.kind === 'function') addScope(value.scope);
  };
  for (const { scope } of modules.values()) addScope(scope);
  [...services.values()].filter(isSingletonService).forEach(addValue);
  return ids;
}
