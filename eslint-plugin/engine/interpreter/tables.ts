/**
 * Summarises the entries of a module's tables once, because each run loads its imports anew. A project's environment, request and
 * database schemas would otherwise take a third of all steps.
 */
import { tracked } from '../caches.ts';
import { appliesSchema, isSchemaPackage } from '../knowledge/schemas.ts';
import { ancestorsOf, calledName, isFunction, type Node, type TSESTree } from '../syntax.ts';
import { keyName } from './classes.ts';
import { bindingsOf, requiredSource } from './top-level.ts';
import { constant, type Value } from './values.ts';

/** The entries of an object that holds nothing but strings and numbers; null for any other object. */
export const literalEntriesOf = tracked(
  ({ properties }: TSESTree.ObjectExpression): (readonly [string, Value])[] | null => {
    const entries = properties.flatMap((each) => {
      if (each.type !== 'Property' || each.computed || each.value.type !== 'Literal') return [];
      const { value } = each.value;
      return typeof value === 'string' || typeof value === 'number'
        ? [[keyName(each.key), constant(value)] as const]
        : [];
    });
    return entries.length === properties.length ? entries : null;
  },
);

/** True for a call such as `z.string().min(1)` outside all functions. Its summary is empty, so it need not run. */
export const buildsSchema = tracked((call: TSESTree.CallExpression): boolean => {
  let root: Node = call;
  while (root.type === 'CallExpression' || root.type === 'MemberExpression') {
    if (root.type === 'CallExpression' && appliesSchema(calledName(root))) return false;
    root = root.type === 'CallExpression' ? root.callee : root.object;
  }
  return root.type === 'Identifier' && isSchemaPackage(findSpecifier(root) ?? '');
});

/** The module that a name of top-level code is imported or required from. */
function findSpecifier(name: TSESTree.Identifier): string | null {
  const around = ancestorsOf(name);
  const program = around.find((node) => node.type === 'Program');
  const declaration =
    program && !around.some(isFunction) ? bindingsOf(program).get(name.name)?.declaration : null;
  if (declaration?.type === 'Import') return declaration.source;
  return declaration?.type === 'VariableDeclarator' && declaration.init
    ? requiredSource(declaration.init)
    : null;
}
