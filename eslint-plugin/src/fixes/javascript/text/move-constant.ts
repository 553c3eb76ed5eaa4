/** Moves a constant into a module that its file already loads. */
import { contains } from 'lockproof-engine/syntax';
import { dottedNameOf } from '../../../semantic/resolution/members.ts';
import { nodesByName, sourceOf, type SourceFile } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { decline, type DraftEdit } from '../../draft/index.ts';
import { listBindings } from '../import/bindings.ts';
import { appendNames } from '../import/list.ts';
import { specifierOf } from '../import/syntax.ts';
import { append, insertAfter, insertIntoList, stringLiteral } from './edits.ts';

/** @param load the statement that imports or requires the module */
export function importConstant({ path }: SourceFile, load: Node, name: string, use: Node): DraftEdit[] {
  const [source, module] = [sourceOf(load), specifierOf(load)?.value ?? ''];
  const list = listBindings(source, module, [use]).find((one) => one.list)?.list;
  if (list)
    return appendNames(source, list, [{ name, local: name, isType: false }]).map((edit) => ({
      ...edit,
      path,
    }));
  if (load.type !== 'ImportDeclaration')
    return [insertAfter(load, `const { ${name} } = require(${stringLiteral(load, module)});`)];
  const last = load.specifiers.at(-1);
  return [
    last?.type === 'ImportDefaultSpecifier' ? append(last, `, { ${name} }`) : decline('importClash', load),
  ];
}

/** Only the last statement that mentions `exports` shows what a CommonJS module ends up with. */
export function exportFromCommonJs({ sourceCode: { ast } }: SourceFile, name: string): DraftEdit {
  const mention = nodesByName(ast).get('exports')?.at(-1) ?? decline('importClash', ast);
  const statement = ast.body.find((one) => contains(one, mention));
  if (statement?.type !== 'ExpressionStatement' || statement.expression.type !== 'AssignmentExpression')
    decline('importClash', mention);
  const { left, right } = statement.expression;
  if (/^(?:module\.)?exports\.\w+$/.test(dottedNameOf(left) ?? ''))
    return insertAfter(statement, `module.exports.${name} = ${name};`);
  const isList = dottedNameOf(left) === 'module.exports' && right.type === 'ObjectExpression';
  return isList
    ? insertIntoList(right.properties, right.properties.length, name)
    : decline('importClash', left);
}
