/** What declared function types say about a call's result and a callback's parameters. */
import { propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../support/types.js';
import { unwrap } from '../syntax/ast.js';
import { listSignatures, type Signature } from './contracts.js';
import { definitionsOf, valuesOf } from '../resolution/definitions.js';
import type { Reach } from '../reach.js';
import { bindingOf } from '../syntax/variables.js';

/** The declared result types of a callee without a body: `open: () => Gate`, or a method of an interface. */
export function declaredResultsOf({ callee }: CallExpression, reach: Reach): Node[] {
  const called = unwrap(callee);
  const signatures =
    called.type === 'MemberExpression'
      ? valuesOf(called.object, reach).flatMap(({ kind, node }) =>
          kind === 'shape' || kind === 'instance' ? listSignatures(node, propertyName(called)) : [],
        )
      : (bindingOf(called)?.defs ?? []).flatMap(
          ({ node, name }): (Signature | TSESTree.TSDeclareFunction)[] =>
            node.type === 'TSDeclareFunction' ? [node] : functionTypesOf(name, reach),
        );
  return signatures.flatMap(({ returnType }) => returnType?.typeAnnotation ?? []);
}

/** The parameter that stands at this place in the type of `const handle: Handler = (id, gate) => …`. */
export const contextualParametersOf = ({ parent }: FunctionNode, index: number, reach: Reach): Node[] =>
  parent.type === 'VariableDeclarator'
    ? functionTypesOf(parent.id, reach).flatMap(({ params }) => params[index] ?? [])
    : [];

function functionTypesOf(declared: Node, reach: Reach): TSESTree.TSFunctionType[] {
  const type = declared.type === 'Identifier' ? declared.typeAnnotation?.typeAnnotation : undefined;
  const types =
    type?.type === 'TSTypeReference'
      ? definitionsOf(type.typeName, reach).map(({ node }) =>
          node?.type === 'TSTypeAliasDeclaration' ? node.typeAnnotation : undefined,
        )
      : [type];
  return types.filter((each) => each?.type === 'TSFunctionType');
}
