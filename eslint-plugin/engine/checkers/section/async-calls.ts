/** Decides whether an external call returns a promise. Its code is unknown, so its declaration or its use has to show that. */
import { identifiersIn } from '../../interpreter/facts.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { isWrite, methodOf, type Query } from '../../models/databases/queries.ts';
import { defineScan } from '../../scans.ts';
import { ancestorsOf, childrenOf, lastName, propertyName, receiverName, type Node } from '../../syntax.ts';

/** @param others the holder's calls after the acquire */
export function returnsPromise(query: Query, others: readonly Query[]): boolean {
  const { site, name, callee, scope } = query.event;
  if (site.type !== 'CallExpression') return false;
  const isChained = site.parent.type === 'MemberExpression' && /^(?:then|catch)$/.test(lastName(site.parent));
  if (name === 'fetch' || isChained) return true;
  const called = isIteration(site) ? (site.arguments[0] ?? site.callee) : site.callee;
  const results = findResultTypes(called, scope.activation.module.program);
  if (results.length > 0) return results.every((type) => identifiersIn(type).has('Promise'));
  if (callee?.kind === 'unknown' && callee.origin === 'parameter')
    return /^(?:fn|func|work|task|job|action|operation|handler)$/.test(callee.name);
  return promiseUseOf(site) !== 'kept' && isDatabaseWrite(query, others);
}

/** These return no promise of their callbacks, so awaiting them waits for nothing. */
export const isIteration = (node: Node): boolean =>
  node.type === 'CallExpression' && /^(?:forEach|map)$/.test(lastName(node));

/** The `Promise.all(…)` or the like that a call is written in. */
export const combinatorAround = (site: Node): Node | undefined =>
  ancestorsOf(site).find(
    (node) =>
      node.type === 'CallExpression' &&
      receiverName(node) === 'Promise' &&
      /^(?:all|allSettled|any|race)$/.test(lastName(node)),
  );

function isDatabaseWrite(query: Query, others: readonly Query[]): boolean {
  const { event, receiver, isCertain, operation } = query;
  const method = methodOf(event);
  const awaited = others.filter((other) => promiseUseOf(other.event.site) === 'awaited');
  if (operation === 'commit') return awaited.some(isWrite);
  // The `add` or `persist` of a unit of work only changes memory, as do an entity's own methods.
  if (!isWrite(query) || /^(?:set|add|persist|merge|mark|run$)/i.test(method)) return false;
  if (isCertain) return true;
  const isEntity =
    receiver?.kind === 'unknown' && (receiver.origin === 'result' || receiver.origin === 'state');
  if (isEntity) return /^(?:save|destroy)$/.test(method);
  const isReturnedUpdate =
    !!event.self && promiseUseOf(event.site) === 'returned' && /^(?:update|upsert|insert|save)/.test(method);
  return isReturnedUpdate || awaited.some((other) => other.receiver?.id === receiver?.id);
}

/** The return types that a file declares for a function or method. */
function findResultTypes(callee: Node, program: Node): Node[] {
  const declarations = indexDeclarations(program);
  const resolveAlias = (type: Node): Node[] =>
    type.type === 'TSTypeReference'
      ? (declarations.get(lastName(type.typeName)) ?? []).flatMap(typeOf)
      : [type];
  const declarationsOf = (expression: Node): Node[] => {
    const name = lastName(expression);
    if (expression.type === 'MemberExpression' && expression.object.type !== 'ThisExpression')
      return typesOf(expression.object)
        .flatMap(childrenOf)
        .filter((member) => declaredName(member) === name);
    const visible = expression.type === 'Identifier' ? ancestorsOf(expression) : null;
    return (declarations.get(name) ?? []).filter(
      ({ parent }) =>
        !visible || (!!parent && visible.includes(parent)) || parent?.type === 'VariableDeclarator',
    );
  };
  const typesOf = (node: Node): Node[] => declarationsOf(node).flatMap(typeOf).flatMap(resolveAlias);
  return typesOf(callee).flatMap((type) =>
    'returnType' in type ? (type.returnType?.typeAnnotation ?? []) : [],
  );
}

/** The annotated variables and fields of a file, and its named types. */
const indexDeclarations = defineScan('typed declarations', (program: Node) => {
  const byName = new Map<string, Node[]>();
  const visit = (node: Node): void => {
    if (node.type === 'TSInterfaceBody' || node.type === 'TSTypeLiteral') return;
    const name = typeOf(node).length > 0 && declaredName(node);
    if (name) byName.set(name, [...(byName.get(name) ?? []), node]);
    childrenOf(node).forEach(visit);
  };
  visit(program);
  return byName;
});

function declaredName(node: Node): string {
  if (node.type === 'Identifier') return node.name;
  if ('key' in node && 'computed' in node) return node.computed ? '' : (propertyName(node.key) ?? '');
  return 'id' in node && node.id ? lastName(node.id) : '';
}

function typeOf(node: Node): Node[] {
  switch (node.type) {
    case 'Identifier':
    case 'PropertyDefinition':
    case 'TSPropertySignature':
      return node.typeAnnotation ? [node.typeAnnotation.typeAnnotation] : [];
    case 'TSDeclareFunction':
    case 'TSMethodSignature':
      return [node];
    case 'TSInterfaceDeclaration':
      return [node.body];
    case 'TSTypeAliasDeclaration':
      return [node.typeAnnotation];
    default:
      return [];
  }
}
