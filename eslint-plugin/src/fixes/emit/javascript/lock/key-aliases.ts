/** Ways to name a lock's key that data flow from its literals does not reach. */
import { propertyName } from '../../../../syntax/ast.js';
import type { Node } from '../../../../types.js';
import type { Span } from '../../../plan/draft.js';
import type { Part } from '../flow/strings.js';
import { escapeRegExp, nodesIn, openProgram, projectOf, searchFiles, textOf } from '../flow/workspace.js';

/** The `keyPrefix` options in the project. Clients with and without one spell the same key differently. */
export const findClientPrefixes = (from: Node): string[] =>
  searchFiles(from, 'keyPrefix').flatMap((path) =>
    [...(projectOf(from).textOf(path) ?? '').matchAll(/\bkeyPrefix:\s*['"]([^'"]+)/g)].flatMap(
      ([, prefix]) => prefix ?? [],
    ),
  );

/** For a key without literal text: every read of a setting that it comes from, such as `process.env.LOCK_KEY`. */
export function findSettingReads({ node }: Part): Node[] {
  const name = node.type === 'MemberExpression' ? propertyName(node) : null;
  if (!name || !/\b(?:env|config|settings)\b/i.test(textOf(node))) return [];
  return searchFiles(node, name)
    .flatMap((path) => openProgram(node, path) ?? [])
    .flatMap(nodesIn)
    .filter((other) => other.type === 'MemberExpression' && propertyName(other) === name);
}

/** Files that read values and have a wider glob than the key, such as `job:*` for `job:lock:*`. */
export function findWiderScans(from: Node, pattern: string): Span[] {
  const segments = pattern.replace(/\*.*/, '').split(':').slice(0, -1);
  const globs = segments
    .map((_, index) => `${segments.slice(0, index + 1).join(':')}:*`)
    .filter((glob) => glob !== pattern);
  return globs.flatMap((glob) => {
    const scan = new RegExp(`['"\`]${escapeRegExp(glob)}['"\`][^]*\\.m?get\\(`, 'i');
    return searchFiles(from, glob).flatMap((path): Span[] => {
      const offset = projectOf(from).textOf(path)?.search(scan) ?? -1;
      return offset < 0 ? [] : [{ path, range: [offset, offset] }];
    });
  });
}

/** True for a Lua script that spells the key itself instead of receiving it in KEYS. */
export const spellsKeyInLua = (literal: Node, text: string): boolean =>
  /\bredis\.p?call\b/.test(textOf(literal)) && new RegExp(`['"]${escapeRegExp(text)}`).test(textOf(literal));
