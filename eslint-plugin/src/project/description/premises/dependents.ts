/** Describes what depends on a function's parameters, apart from its calls. Each fix that adds a parameter decides what it can accept. */
import { functionName, propertyName } from 'lockproof-engine/syntax';
import { familyOf } from '../sites/callers.ts';
import { ownerOf } from '../../../semantic/types/contracts.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { fileOf, nodesIn, nodesOfType, projectOf, sourceOf } from '../../../semantic/sources.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';

export const readsArguments = (fn: FunctionNode): boolean =>
  !!sourceOf(fn).getScope(fn.body).set.get('arguments')?.references.length;

/** True if the function would notice a further argument behind its last one. */
export const takesAnyCount = (fn: FunctionNode): boolean =>
  fn.params.at(-1)?.type === 'RestElement' || readsArguments(fn);

/** Overloads, a declared function type, decorators and declaration files all repeat or depend on the signature. */
export function findOtherDeclaration(fn: FunctionNode): Node | undefined {
  const { parent } = fn;
  const { signatures, overridden } = familyOf(fn);
  if (hasDeclarationFile(fn)) return fn;
  switch (parent.type) {
    case 'VariableDeclarator':
      return parent.id.typeAnnotation;
    case 'PropertyDefinition':
      return parent.typeAnnotation ?? nodesIn(parent).find(({ type }) => type === 'Decorator');
    case 'Property': {
      const holder = parent.parent.parent;
      return holder.type === 'VariableDeclarator' && signatures.length === 0
        ? holder.id.typeAnnotation
        : undefined;
    }
    case 'MethodDefinition':
      return (
        parent.parent.body.find((member) => member !== parent && propertyName(member) === functionName(fn)) ??
        (parent.override && signatures.length + overridden.length === 0 ? parent : undefined) ??
        nodesIn(parent).find(({ type }) => type === 'Decorator')
      );
    default:
      return sourceOf(fn)
        .getDeclaredVariables(fn)
        .find(({ defs }) => defs.length > 1)?.identifiers[0];
  }
}

/** A hand-written `.d.ts` beside a JavaScript module. */
function hasDeclarationFile(fn: FunctionNode): boolean {
  const { path } = fileOf(fn);
  const declarations = path.replace(/\.([cm]?)js$/, '.d.$1ts');
  return (
    declarations !== path &&
    !!projectOf(fn)
      .textOf(declarations)
      ?.includes(functionName(fn) ?? '')
  );
}

/** A call such as `this[action](id)` on the function's own object. */
export function findComputedCall(fn: FunctionNode): Node | undefined {
  const owner = ownerOf(fn);
  if (!owner) return undefined;
  const objects = [
    ...nodesOfType(owner, 'ThisExpression'),
    ...(owner.type === 'ObjectExpression' ? referencesTo(owner) : []),
  ];
  return objects.find(
    ({ parent }) =>
      parent?.type === 'MemberExpression' && propertyName(parent) === null && invocationOf(parent),
  );
}
