/** Interfaces and abstract classes with a single implementation, as dependency injection declares its services. */
import { escapeRegExp } from '../support/regexp.js';
import { classOf, functionOf, isClass } from './ast.js';
import { functionName, propertyName } from 'lockproof-engine/syntax';
import type { ClassNode, FunctionNode, Node, TSESTree } from '../support/types.js';
import { instantiate, valuesOf } from './definitions.js';
import { PROJECT } from './reach.js';
import { nodesIn, searchPrograms, textOf } from './sources.js';
import { memoize } from './memoize.js';

export type Contract = ClassNode | TSESTree.TSInterfaceDeclaration;

/** A method's declaration in a contract. */
export type Signature =
  TSESTree.TSEmptyBodyFunctionExpression | TSESTree.TSFunctionType | TSESTree.TSMethodSignature;

export const listInterfaces = (owner: ClassNode): Node[] =>
  // JavaScript parsers leave the list out.
  ((owner as Partial<ClassNode>).implements ?? []).map(({ expression }) => expression);

/** The interfaces and base classes of a class that the project declares. */
export const listContracts = (owner: ClassNode): Contract[] =>
  [...listInterfaces(owner), ...(owner.superClass ? [owner.superClass] : [])]
    .flatMap((type) => valuesOf(type))
    .flatMap(({ node }) => (node && (isClass(node) || node.type === 'TSInterfaceDeclaration') ? node : []));

/** Null if the project has no class for the contract, or several. */
export const soleImplementationOf: (contract: Contract) => ClassNode | null = memoize<
  Contract,
  ClassNode | null
>((contract) => {
  const name = contract.id?.name;
  if (!name) return null;
  const heritage = new RegExp(`\\b(?:extends|implements)\\s[^{]*\\b${escapeRegExp(name)}\\b`);
  const [only = null, another] = searchPrograms(contract, name, {
    id: `inherits ${name}`,
    test: (text) => heritage.test(text),
  })
    .flatMap(nodesIn)
    .filter(isClass)
    .filter((candidate) => listContracts(candidate).includes(contract));
  return another ? null : only;
}, null);

export const listSignatures = ({ body: { body: members } }: Contract, name: string | null): Signature[] =>
  members.flatMap((member): Signature | Signature[] => {
    if (member.type === 'TSMethodSignature') return textOf(member.key) === name ? member : [];
    return member.type === 'TSAbstractMethodDefinition' && textOf(member.key) === name
      ? (member.value as Signature)
      : [];
  });

/** The declarations of a method that no other class implements, and that therefore change with it. */
export function signaturesOf(fn: FunctionNode): Signature[] {
  if (fn.parent.type === 'Property') return signaturesInShape(fn.parent);
  const owner = fn.parent.type === 'MethodDefinition' ? classOf(fn) : null;
  return (owner ? listContracts(owner) : []).flatMap((contract) => {
    const signatures = listSignatures(contract, functionName(fn));
    return signatures.length === 1 && soleImplementationOf(contract) === owner ? signatures : [];
  });
}

/** For a method of an object literal that a variable or a function's result declares with a type, if no other value has that type. */
function signaturesInShape(method: TSESTree.Property): Signature[] {
  const { parent: holder } = method.parent;
  const isResult = holder.type === 'ReturnStatement' || holder.type === 'ArrowFunctionExpression';
  const annotation =
    holder.type === 'VariableDeclarator'
      ? holder.id.typeAnnotation
      : isResult && functionOf(method)?.returnType;
  const type = annotation ? annotation.typeAnnotation : null;
  const [shape, another] =
    type?.type === 'TSTypeReference' ? instantiate(valuesOf(type.typeName), PROJECT) : [];
  if (type?.type !== 'TSTypeReference' || shape?.kind !== 'shape' || another) return [];
  const name = propertyName(method);
  const hasRival = searchPrograms(method, textOf(type.typeName))
    .flatMap(nodesIn)
    .some(
      (node) =>
        node !== method &&
        /^(?:ClassBody|ObjectExpression)$/.test(node.parent?.type ?? '') &&
        propertyName(node) === name,
    );
  const members = shape.node.type === 'TSTypeLiteral' ? shape.node.members : shape.node.body;
  const signatures = members.flatMap((member): Signature | Signature[] => {
    if (!('key' in member) || textOf(member.key) !== name) return [];
    const declared = member.type === 'TSPropertySignature' ? member.typeAnnotation?.typeAnnotation : member;
    return declared?.type === 'TSFunctionType' || declared?.type === 'TSMethodSignature' ? declared : [];
  });
  return hasRival || signatures.length > 1 ? [] : signatures;
}
