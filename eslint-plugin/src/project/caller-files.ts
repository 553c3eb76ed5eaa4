/** Finds the files that may call a lock helper. */
import type { OpenFile } from './open-file.js';
import { escapeRegExp } from '../support/regexp.js';
import { classOf } from '../semantic/ast.js';
import { placeOf } from '../semantic/place.js';
import type { Lock } from '../locks/index.js';

/** The application files that call the function around the acquire by its name, and import it or name its class or module. */
export function listCallerFiles({ path, project }: OpenFile, { acquire }: Lock): string[] {
  const name = acquire && placeOf(acquire.call).names.at(-1);
  if (!acquire || !name) return [];
  const owner = classOf(acquire.call)?.id?.name;
  // A module is imported by its own name or, through an index file or as a package, by that of its folder.
  const sources = path
    .replace(/\.\w+$/, '')
    .split(/[\\/]/)
    .slice(-2)
    .map((part) => `[/. ]${escapeRegExp(part)}\\b`);
  const origin = new RegExp(
    [owner ? escapeRegExp(owner) : `[{,]\\s*${escapeRegExp(name)}\\s*[,}]`, ...sources].join('|'),
  );
  const call = new RegExp(`(?<![\\w$])${escapeRegExp(name)}\\s*[(<]`);
  return project.filesContaining(name).filter((other) => {
    const text = other === path || project.isTest(other) ? '' : (project.textOf(other) ?? '');
    return call.test(text) && origin.test(text);
  });
}
