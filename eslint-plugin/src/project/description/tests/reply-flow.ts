/** Follows a reply through a test, by whole statements. That may reach too much, but a missed assertion would make a fix wrongly safe. */
import { ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import { IMPORTS } from '../../../semantic/reach.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { fileOf, nodesByName, nodesIn, projectOf } from '../../../semantic/sources.ts';
import { calledOn, calleeName, functionOf, isCallOf, isOfThis } from '../../../semantic/syntax/ast.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { readsOf, variablesIn } from '../../../semantic/syntax/variables.ts';
import { closureOf } from '../../../support/groups.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isStubMember, isTestCase, SPIES } from './frameworks.ts';

export const isTestCode = (node: Node): boolean => projectOf(node).isTest(fileOf(node).path);

/**
 * Lists the nodes of all statements that the call's result may reach, and of the parameters' defaults that those may read.
 * @param enters decides whether to follow the result into a function
 */
export const listNodesReached = (call: CallExpression, enters: (fn: Node) => boolean): Node[] =>
  closureOf<Node>([call], (node) => [
    ...listTargets(node, enters).flatMap(listReads),
    ...listCallsThatYield(node),
  ]).flatMap((node) => [extentOf(node), ...(functionOf(node)?.params ?? [])].flatMap(nodesIn));

const extentOf = (node: Node): Node => statementOf(node) ?? functionOf(node)?.body ?? node;

/** The variables, fields, collections and parameters to which the node's statement gives a value made from it. */
function listTargets(node: Node, enters: (fn: Node) => boolean): Node[] {
  const extent = extentOf(node);
  return [node, ...ancestorsOf(node)]
    .filter((one) => contains(extent, one))
    .flatMap((one): Node | Node[] => {
      if (one.type === 'VariableDeclarator') return one.id;
      if (one.type === 'AssignmentExpression' || one.type === 'ForOfStatement') return one.left;
      if (one.type !== 'CallExpression') return [];
      const isArgument = one !== node && !contains(one.callee, node);
      if (isArgument && isCallOf(one, ['add', 'push', 'unshift'])) return calledOn(one) ?? [];
      return [...(isArgument ? [one.callee] : []), ...one.arguments].flatMap((named) => {
        const fn = targetOf(named, IMPORTS);
        return fn && enters(fn) ? fn.params : [];
      });
    });
}

const listReads = (target: Node): readonly Node[] =>
  isOfThis(target)
    ? (nodesByName(fileOf(target).sourceCode.ast).get(propertyName(target)) ?? [])
    : variablesIn(target).flatMap(readsOf);

/** The call whose callback returns the node's value, as in `expect.poll(() => redis.get(key))`. */
function listCallsThatYield(node: Node): Node[] {
  const statement = statementOf(node);
  const call = !statement || statement.type === 'ReturnStatement' ? functionOf(node)?.parent : null;
  if (call?.type !== 'CallExpression' || isTestCase(call)) return [];
  // A stub returns its value to the code under test.
  return isCallOf(call, ['fake', 'fn', ...SPIES]) || isStubMember(calleeName(call) ?? '') ? [] : [call];
}
