/** Whether two evaluations of one expression yield the same client. */
import { propertyName } from 'lockproof-engine/syntax';
import { nodesByName, searchPrograms, trySearch } from '../../../semantic/sources.js';
import { functionOf, isWriteTarget, unwrap } from '../../../semantic/syntax/ast.js';
import { bindingOf, isReassigned } from '../../../semantic/syntax/variables.js';
import { escapeRegExp } from '../../../support/regexp.js';
import type { Node } from '../../../support/types.js';
import { matching } from '../../../workspace/text-facts.js';

/** False only for a chain of names that are set once. A call or a getter may yield a new client after a reconnection. */
export function mayBeReplaced(client: Node): boolean {
  const node = unwrap(client);
  if (node.type === 'ThisExpression') return false;
  if (node.type === 'MemberExpression')
    return node.computed || mayBeReplaced(node.object) || isSetAnew(node, propertyName(node));
  if (node.type !== 'Identifier') return true;
  const variable = bindingOf(node);
  const binder = variable?.identifiers[0]?.parent;
  if (binder?.type === 'ImportSpecifier') return isSetAnew(node, propertyName(binder.imported));
  return variable?.identifiers[0] ? isReassigned(variable) : isSetAnew(node, node.name);
}

/** True if anything of this name is a getter, or is assigned in a function that is no constructor. */
function isSetAnew(from: Node, name: string | null): boolean {
  if (name === null) return true;
  const word = escapeRegExp(name.replace(/^#/, ''));
  const filter = matching(new RegExp(`${word}\\s*[?|&]*=(?![=>])|\\bget #?${word}\\(`));
  const setsAnew = (node: Node): boolean => {
    if ('kind' in node && node.kind === 'get') return true;
    const owner = isWriteTarget(node) ? functionOf(node)?.parent : null;
    return !!owner && !(owner.type === 'MethodDefinition' && owner.kind === 'constructor');
  };
  const programs = trySearch(() => searchPrograms(from, name, filter));
  return programs?.some((program) => nodesByName(program).get(name)?.some(setsAnew)) ?? true;
}
