/** Finds the code that treats a module's exports as a whole, and so would notice a further one. */
import type { Node } from '../../support/types.ts';
import { manifestsAbove } from '../../workspace/manifests.ts';
import { matching } from '../../workspace/text-facts.ts';
import { calleeName, stringValue } from '../syntax/ast.ts';
import { invocationOf } from '../syntax/functions.ts';
import { moduleNameOf } from './references.ts';
import { limitSearch, nodesOfType, type SourceFile } from '../sources.ts';
import { bindingOf, readsOf } from '../syntax/variables.ts';

/**
 * False if a test may replace the module, or if code may list or pass on all of its exports. Any path that ends in the module's name
 * counts, because a test runner has aliases of its own.
 * @throws SearchTooLarge
 */
export function isUsedOnlyByName({ path, project }: SourceFile): boolean {
  const name = moduleNameOf(path);
  const ending = new RegExp(String.raw`/${RegExp.escape(name)}(?:/index)?(?:\.\w+)?\$?(?:['"\x60]|$)`);
  if (manifestsAbove(path).some(({ json }) => ending.test(JSON.stringify(json.jest ?? null)))) return false;
  return limitSearch(project.filesContaining(name, matching(ending))).every((other) => {
    const program = project.parse(other)?.sourceCode.ast;
    const strings = program && nodesOfType(program, 'Literal', 'TemplateLiteral');
    return strings?.every((node) => !ending.test(stringValue(node) ?? '') || loadsByName(node));
  });
}

/** True for the specifier of an import, re-export or require that takes single exports. */
function loadsByName({ parent }: Node): boolean {
  if (parent?.type === 'ImportDeclaration')
    return parent.specifiers.every(
      ({ type, local }) => type !== 'ImportNamespaceSpecifier' || isVariableReadByName(local),
    );
  if (parent?.type === 'CallExpression') return calleeName(parent) === 'require' && isReadByName(parent);
  return parent?.type === 'ExportNamedDeclaration';
}

function isReadByName(module: Node): boolean {
  const { parent } = module;
  if (parent?.type === 'AwaitExpression') return isReadByName(parent);
  if (parent?.type !== 'VariableDeclarator')
    return (
      parent?.type === 'ExpressionStatement' || parent?.type === 'MemberExpression' || !!invocationOf(module)
    );
  if (parent.id.type === 'ObjectPattern')
    return parent.id.properties.every(({ type }) => type === 'Property');
  return parent.parent.parent.type !== 'ExportNamedDeclaration' && isVariableReadByName(parent.id);
}

function isVariableReadByName(id: Node): boolean {
  const variable = bindingOf(id);
  return variable?.identifiers.length === 1 && readsOf(variable).every(isReadByName);
}
