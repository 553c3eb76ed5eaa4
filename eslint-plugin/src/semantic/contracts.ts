/** Interfaces and abstract classes with a single implementation, as dependency injection declares its services. */
import { escapeRegExp } from '../support/regexp.js';
import { classOf, isClass } from './ast.js';
import { functionName } from 'lockproof-engine/syntax';
import type { ClassNode, FunctionNode, Node, TSESTree } from '../support/types.js';
import { valuesOf } from './definitions.js';
import { nodesIn, searchPrograms, textOf } from './sources.js';
import { memoize } from './memoize.js';

export type Contract = ClassNode | TSESTree.TSInterfaceDeclaration;

/** A method's declaration in a contract. */
export type Signature = TSESTree.TSEmptyBodyFunctionExpression | TSESTree.TSMethodSignature;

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
  const owner = fn.parent.type === 'MethodDefinition' ? classOf(fn) : null;
  return (owner ? listContracts(owner) : []).flatMap((contract) => {
    const signatures = listSignatures(contract, functionName(fn));
    return signatures.length === 1 && soleImplementationOf(contract) === owner ? signatures : [];
  });
}
