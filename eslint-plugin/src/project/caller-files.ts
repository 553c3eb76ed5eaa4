/** Finds the files that may call a lock helper. */
import type { OpenFile } from './open-file.js';
import { classOf } from '../semantic/ast.js';
import { placeOf } from '../semantic/place.js';
import { calledName } from 'lockproof-engine/syntax';
import type { Lock } from '../locks/index.js';

/** The application files that call the function around the acquire by its name, and whose imports lead to it or that name its class. */
export function listCallerFiles({ path, project }: OpenFile, { acquire }: Lock): string[] {
  const name = acquire && placeOf(acquire.call).names.at(-1);
  if (!acquire || !name) return [];
  const owner = classOf(acquire.call)?.id?.name;
  const namingOwner = new Set(owner ? project.filesContaining(owner) : []);
  const callsHelper = (other: string): boolean =>
    project.parse(other)?.calls.some((call) => call.type === 'CallExpression' && calledName(call) === name) ??
    true;
  return project
    .filesContaining(name)
    .filter((other) => other !== path && !project.isTest(other))
    .filter((other) => (namingOwner.has(other) || project.mayUse(other, path)) && callsHelper(other));
}
