/** Finds the files that may call a lock helper. */
import type { OpenFile } from '../project/open-file.js';
import { basename } from '../workspace/files.js';
import { classOf } from '../semantic/ast.js';
import { placeOf } from '../semantic/place.js';
import type { Lock } from './index.js';

/** The application files that name the function around the acquire and, for a method, its class or module. */
export function listCallerFiles({ path, project }: OpenFile, { acquire }: Lock): string[] {
  const name = acquire && placeOf(acquire.call).names.at(-1);
  if (!acquire || !name) return [];
  const owner = classOf(acquire.call)?.id?.name;
  const namesOwner = (text: string): boolean =>
    !owner || text.includes(owner) || text.includes(`/${basename(path).replace(/\.\w+$/, '')}`);
  return project
    .filesContaining(name)
    .filter((other) => other !== path && !project.isTest(other) && namesOwner(project.textOf(other) ?? ''));
}
