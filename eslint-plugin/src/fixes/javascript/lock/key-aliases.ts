/** Ways to name a lock's key that data flow from its literals does not reach. */
import { stringValue } from '../../../semantic/ast.js';
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../../support/types.js';
import { evaluateString, keyPatternOf, type Part } from '../../../semantic/strings.js';
import { nodesIn, projectOf, searchFiles, searchPrograms, textOf } from '../../../semantic/sources.js';
import { bindingOf } from '../../../semantic/variables.js';
import { outlineScript } from 'lockproof-engine/lua';

/** The `keyPrefix` options in the project. Clients with and without one spell the same key differently. */
export const findClientPrefixes = (from: Node): string[] =>
  searchFiles(from, 'keyPrefix').flatMap((path) =>
    [...(projectOf(from).textOf(path) ?? '').matchAll(/\bkeyPrefix:\s*['"]([^'"]+)/g)].flatMap(
      ([, prefix]) => prefix ?? [],
    ),
  );

/**
 * For a key without literal text: the other expressions in the project that read the same setting, import or lookup, such as
 * `process.env.LOCK_KEY`, a package's `keyOf(id)` or `config.get('lockKey')`.
 */
export function findOtherReads({ node }: Part): Node[] {
  const name = nameOfSource(node);
  if (!name) return [];
  return searchPrograms(node, name)
    .flatMap(nodesIn)
    .filter((other) => other.type === node.type && !isDeclaration(other) && nameOfSource(other) === name);
}

const isDeclaration = ({ parent }: Node): boolean => !!parent?.type.startsWith('Import');

/** The word by which every file names the same outside value; null for a value of the request. */
function nameOfSource(node: Node): string | null {
  const isSetting = /\b(?:env|config\w*|settings)\b/i.test(textOf(node));
  switch (node.type) {
    case 'Identifier':
      return bindingOf(node)?.defs[0]?.parent?.type === 'ImportDeclaration' ? node.name : null;
    case 'MemberExpression':
      return isSetting || nameOfSource(node.object) ? propertyName(node) : null;
    case 'CallExpression':
      return (isSetting ? stringValue(node.arguments[0]) : null) ?? nameOfSource(node.callee);
    default:
      return null;
  }
}

/** True for a Lua script that spells the key itself instead of receiving it in KEYS. A piece of a script counts if it may. */
export function spellsKeyInLua(literal: Node, text: string): boolean {
  const code = keyPatternOf(evaluateString(literal));
  if (!code.includes('redis.')) return false;
  const outline = outlineScript(code);
  return outline ? outline.strings.some((string) => string.startsWith(text)) : code.includes('call(');
}
