/** The names under which a file offers keys to others. */
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { addTo } from '../../support/groups.ts';
import type { Node, SourceCode } from '../../support/types.ts';
import { walk } from '../../support/walk.ts';
import { resultsOf } from '../syntax/functions.ts';
import { FILE } from '../reach.ts';
import { evaluateString, keyPatternOf } from './evaluate.ts';
import { QueryBudgetError } from '../budget.ts';
import { recoverFrom } from '../../workspace/errors.ts';

/**
 * The constants, properties and functions outside function bodies that yield a string, with their patterns. Null stands for a string
 * that takes too many steps to read, and so may be any key.
 */
export function listKeyDefinitions({ ast, visitorKeys }: SourceCode): Map<string, (string | null)[]> {
  const definitions = new Map<string, (string | null)[]>();
  walk(ast, visitorKeys, (node) => {
    const [name, value] = readDefinition(node);
    if (name && value)
      for (const result of isFunction(value) ? resultsOf(value) : [value]) {
        const pattern = recoverFrom(QueryBudgetError, null, () =>
          keyPatternOf(evaluateString(result, [], FILE)),
        );
        if (pattern === null || /\p{L}/u.test(pattern)) addTo(definitions, name, pattern);
      }
    return !isFunction(node);
  });
  return definitions;
}

function readDefinition(node: Node): [name?: string | null, value?: Node | null | undefined] {
  switch (node.type) {
    case 'VariableDeclarator':
      return [propertyName(node.id), node.init];
    case 'TSEnumMember':
      return [propertyName(node.id), node.initializer];
    case 'AssignmentExpression':
      return [propertyName(node.left), node.right];
    case 'Property':
    case 'PropertyDefinition':
    case 'MethodDefinition':
      return [propertyName(node), node.value];
    case 'FunctionDeclaration':
      return [functionName(node), node];
    default:
      return [];
  }
}
