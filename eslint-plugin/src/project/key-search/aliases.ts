/** Ways to name a lock's key that data flow from its literals does not reach. */
import { haveOtherLiterals } from 'lockproof-engine';
import { defineScan } from 'lockproof-engine/scans';
import { propertyName } from 'lockproof-engine/syntax';
import { holeName, outlineScript } from 'lockproof-engine/lua';
import { stringValue } from '../../semantic/syntax/ast.ts';
import type { Node } from '../../support/types.ts';
import { isInvocation } from '../../semantic/syntax/functions.ts';
import { constantTextOf, type Part } from '../../semantic/strings/evaluate.ts';
import { nodesIn, searchPrograms } from '../../semantic/sources.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import { matching } from '../../workspace/text-facts.ts';

/** The `keyPrefix` options in the project. Clients with and without one spell the same key differently. */
export const findClientPrefixes = (from: Node): string[] =>
  searchPrograms(from, 'keyPrefix', SETS_PREFIX).flatMap((program) => prefixesIn(program));

const prefixesIn = defineScan('key prefixes', (program: Node) =>
  nodesIn(program).flatMap((node) =>
    node.type === 'Property' && propertyName(node) === 'keyPrefix' ? (stringValue(node.value) ?? []) : [],
  ),
);

const SETS_PREFIX = matching(/\bkeyPrefix:\s*['"`]/);

/**
 * For a key without literal text: the other expressions in the project that read the same setting, import or lookup, such as
 * `process.env.LOCK_KEY`, a package's `keyOf(id)` or `config.get('lockKey')`.
 */
export function findOtherReads({ node }: Part): Node[] {
  const name = nameOfSource(node);
  if (!name) return [];
  return searchPrograms(node, name)
    .flatMap(nodesIn)
    .filter((other) => other.type === node.type && !isDeclaration(other) && nameOfSource(other) === name)
    .filter((other) => isSetting(node) || !getsOtherLiteral(node, other));
}

/** True for `keyOf('price', id)` beside `keyOf('lock', id)`. */
function getsOtherLiteral(own: Node, other: Node): boolean {
  if (!isInvocation(own) || !isInvocation(other)) return false;
  const [first, second] = [own, other].map((call) => call.arguments.map((one) => constantTextOf(one)));
  return !!first && !!second && haveOtherLiterals(first, second);
}

const isDeclaration = ({ parent }: Node): boolean => !!parent?.type.startsWith('Import');

/** Heuristic. It only adds places to examine. */
const SETTINGS = /^(?:env|config\w*|settings)$/i;

const isSetting = (node: Node): boolean =>
  nodesIn(node).some((one) => one.type === 'Identifier' && SETTINGS.test(one.name));

/** The word by which every file names the same outside value; null for a value of the request. */
function nameOfSource(node: Node): string | null {
  switch (node.type) {
    case 'Identifier':
      return bindingOf(node)?.defs[0]?.parent?.type === 'ImportDeclaration' ? node.name : null;
    case 'MemberExpression':
      return isSetting(node) || nameOfSource(node.object) ? propertyName(node) : null;
    case 'CallExpression':
      return (isSetting(node) ? stringValue(node.arguments[0]) : null) ?? nameOfSource(node.callee);
    default:
      return null;
  }
}

/** True for a Lua script that spells the key itself instead of receiving it in KEYS. A piece of a script counts if it may. */
export function spellsKeyInLua(code: string, isKey: (string: string) => boolean): boolean {
  if (!code.includes('redis.')) return false;
  const outline = outlineScript(code.replaceAll('*', holeName(0)));
  return outline ? outline.strings.some(isKey) : code.includes('call(');
}
