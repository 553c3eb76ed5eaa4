/** Recognises the call of a name that its module does not export. It throws before its arguments go anywhere. */
import { propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.ts';
import { qualifiedNameOf } from '../effects/built-ins.ts';
import { valuesOf } from './definitions.ts';
import { nodesByName } from '../sources.ts';
import { asConstant, bindingOf } from '../syntax/variables.ts';

export function callsMissingExport({ callee }: CallExpression): boolean {
  const property = asConstant(bindingOf(callee))?.identifiers[0]?.parent;
  const declarator = property?.type === 'Property' ? property.parent.parent : null;
  if (!property || declarator?.type !== 'VariableDeclarator' || !declarator.init) return false;
  const [module, another] = valuesOf(declarator.init);
  const names = module?.kind === 'module' && !another ? listClosedExports(module.node) : null;
  return !!names && !names.includes(propertyName(property));
}

/** The names of a CommonJS module whose only export is one object literal. Null if it may have others. */
function listClosedExports(program: Node): (string | null)[] | null {
  const [only, another] = (nodesByName(program).get('exports') ?? []).filter(
    ({ type }) => type === 'Identifier',
  );
  const assignment = only?.parent?.parent;
  if (another || assignment?.type !== 'AssignmentExpression' || assignment.right.type !== 'ObjectExpression')
    return null;
  const names = assignment.right.properties.map(propertyName);
  return qualifiedNameOf(assignment.left) === 'module.exports' && !names.includes(null) ? names : null;
}
