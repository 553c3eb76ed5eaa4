/** What declared function types say about a call's result and a callback's parameters. */
import { propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../support/types.ts';
import { unwrap } from '../syntax/ast.ts';
import { listSignatures, type Signature } from './contracts.ts';
import { definitionsOf, targetOf, valuesOf } from '../resolution/definitions.ts';
import { IMPORTS, type Reach } from '../reach.ts';
import { isTypeScript } from '../sources.ts';
import { hasSpreadArgument, parametersOf } from '../syntax/functions.ts';
import { bindingOf } from '../syntax/variables.ts';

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

/** The parameter that stands at this place in the type of `const handle: Handler = (id, gate) => …`, or of a callback's parameter. */
export function contextualParametersOf(fn: FunctionNode, index: number, reach: Reach): Node[] {
  const declared = fn.parent.type === 'VariableDeclarator' ? fn.parent.id : findReceivingParameter(fn, reach);
  return declared ? functionTypesOf(declared, reach).flatMap(({ params }) => params[index] ?? []) : [];
}

function findReceivingParameter(callback: FunctionNode, reach: Reach): Node | undefined {
  const { parent: call } = callback;
  if (call.type !== 'CallExpression' || hasSpreadArgument(call) || !isTypeScript(call)) return undefined;
  // Most callbacks go to methods of lists, whose receivers are not worth a search for callers.
  const callee = targetOf(call.callee, reach.searches ? IMPORTS : reach);
  return callee ? parametersOf(callee)[call.arguments.findIndex((one) => one === callback)] : undefined;
}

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
