/** Resolves names at the places where a fix uses them. */
import type { Node, Scope, SourceCode } from '../../../support/types.ts';

/** True if no inner scope shadows the module-level name at any of the places. */
export function isVisible(sourceCode: SourceCode, places: readonly Node[], name: string): boolean {
  return places.every(
    (place) => scopesAround(sourceCode, place).find(({ set }) => set.has(name))?.block.type === 'Program',
  );
}

/** The name, with as many underscores as make it free in the module and around the places. */
export function freeName(sourceCode: SourceCode, places: readonly Node[], wanted: string): string {
  const scopes = places.flatMap((place) => scopesAround(sourceCode, place));
  const globals = sourceCode.scopeManager?.globalScope?.through ?? [];
  const isTaken = (name: string): boolean =>
    scopes.some(({ set }) => set.has(name)) || globals.some(({ identifier }) => identifier.name === name);
  let name = wanted;
  while (isTaken(name)) name += '_';
  return name;
}

function scopesAround(sourceCode: SourceCode, place: Node): Scope[] {
  const scopes: Scope[] = [];
  // For the program itself, `getScope` skips the scope of the module.
  const innermost = sourceCode.scopeManager?.acquire(place, true) ?? sourceCode.getScope(place);
  for (let scope: Scope | null = innermost; scope; scope = scope.upper) scopes.push(scope);
  return scopes;
}
