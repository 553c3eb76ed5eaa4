/** The project's own type hierarchy: classes, the interfaces that they implement, and the declared types of object literals. */
import { ancestorsOf, childrenOf, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { closureOf } from '../../support/groups.ts';
import { recursive } from '../recursive.ts';
import { classOf, functionOf, isClass, membersOf, wrapped } from '../syntax/ast.ts';
import type { ClassNode, FunctionNode, Node, TSESTree } from '../../support/types.ts';
import { instantiate, select, valuesOf } from '../resolution/definitions.ts';
import { FILE, PROJECT } from '../reach.ts';
import { moduleNameOf } from '../resolution/references.ts';
import { fileOf, nodesByName, nodesOfType, searchPrograms, sourceOf } from '../sources.ts';
import { matching } from '../../workspace/text-facts.ts';
import { isPromiseType } from './type-annotations.ts';

export type Contract = ClassNode | TSESTree.TSInterfaceDeclaration;

/** A method's declaration in a contract. */
export type Signature =
  TSESTree.TSEmptyBodyFunctionExpression | TSESTree.TSFunctionType | TSESTree.TSMethodSignature;

const listInterfaces = (owner: ClassNode): Node[] =>
  // JavaScript parsers leave the list out.
  ((owner as Partial<ClassNode>).implements ?? []).map(({ expression }) => expression);

/** The expressions that name the direct supertypes of a class, an interface's body or an object literal. */
export function listHeritage(type: Node): Node[] {
  if (isClass(type)) return [...listInterfaces(type), ...(type.superClass ? [type.superClass] : [])];
  if (type.type === 'TSInterfaceBody') return type.parent.extends.map(({ expression }) => expression);
  const declared = type.type === 'ObjectExpression' ? declaredTypeOf(type) : null;
  return declared?.type === 'TSTypeReference' ? [declared.typeName] : [];
}

/** The type that a cast, a variable or a function's result declares for an object literal. */
export function declaredTypeOf(literal: Node): Node | undefined {
  const { parent } = literal;
  if (parent?.type === 'TSAsExpression' || parent?.type === 'TSSatisfiesExpression')
    return parent.typeAnnotation;
  const holder = wrapped(literal).parent;
  if (holder?.type === 'VariableDeclarator') return holder.id.typeAnnotation?.typeAnnotation;
  if (holder?.type !== 'ReturnStatement' && holder?.type !== 'ArrowFunctionExpression') return undefined;
  const result = functionOf(literal)?.returnType?.typeAnnotation;
  return isPromiseType(result) ? result.typeArguments?.params[0] : result;
}

/** Nearest first. An interface or a type alias is given as its body, like the values that `valuesOf` knows only by their shape. */
export const supertypesOf = (type: Node): Node[] => closureOf([type], listDirectSupertypes).slice(1);

const listDirectSupertypes = (type: Node): Node[] =>
  listHeritage(type)
    .flatMap((name) => instantiate(valuesOf(name), PROJECT))
    .flatMap(({ kind, node }) => (kind === 'instance' || kind === 'shape' ? node : []));

export function nameOfType(type: Node): string | null {
  if (isClass(type)) return type.id?.name ?? null;
  const { parent } = type;
  return parent?.type === 'TSInterfaceDeclaration' || parent?.type === 'TSTypeAliasDeclaration'
    ? parent.id.name
    : null;
}

/** The classes and interfaces that name the type as a direct supertype. */
const listHeirs: (type: Node) => Node[] = recursive<Node, Node[]>((type) => {
  // A mixin, as in `extends Prefixed(Cache)`, passes its argument on as the base.
  const listBases = (heir: Node): Node[] =>
    listHeritage(heir).flatMap((above): Node | Node[] =>
      above.type === 'CallExpression' ? [above, ...above.arguments] : above,
    );
  return [...new Set(searchHeirs(type))]
    .flatMap((program) => nodesOfType(program, 'ClassDeclaration', 'ClassExpression', 'TSInterfaceBody'))
    .filter((heir) =>
      listBases(heir).some((above) =>
        instantiate(valuesOf(above), PROJECT).some(({ node }) => node === type),
      ),
    );
}, []);

/** The files that may extend or implement a type: under its own name, or under one that their import gives it. */
function searchHeirs(type: Node): Node[] {
  const inherits = (name: string): string => String.raw`\b(?:extends|implements)\s[^{]*\b${name}\b`;
  const search = (word: string, source: string): Node[] =>
    searchPrograms(type, word, matching(new RegExp(source)));
  const name = nameOfType(type);
  const word = RegExp.escape(name ?? '');
  const found = name
    ? search(name, String.raw`${inherits(word)}|\b${word}(?: as|:) (\w+)[^]*${inherits('\\1')}`)
    : [];
  const { path, sourceCode } = fileOf(type);
  if (!select([{ kind: 'module', node: sourceCode.ast }], 'default', FILE).some(({ node }) => node === type))
    return found;
  const module = moduleNameOf(path);
  const imports = String.raw`\b(\w+)(?:, \{[^}]*\})? (?:from |= require\()['"][^'"]*\b${RegExp.escape(module)}\b`;
  return [...found, ...search(module, `${imports}[^]*${inherits('\\1')}`)];
}

export const subtypesOf = (type: Node): Node[] => closureOf([type], listHeirs).slice(1);

/** The object literals with a member of this name, in the files that contain a word. */
export function searchLiterals(from: Node, word: string, name: string): TSESTree.ObjectExpression[] {
  // Most files that have the name only call the method.
  const declares = new RegExp(`(?<![.\\w])${RegExp.escape(name)}['"\`]?\\]?\\s*[:(</,}]`);
  return searchPrograms(from, word, matching(declares))
    .flatMap((program) => nodesByName(program).get(name) ?? [])
    .flatMap((node) =>
      node.type === 'Property' && node.parent.type === 'ObjectExpression' ? node.parent : [],
    );
}

/** Null if the project has no class for the contract, or several. */
export function soleImplementationOf(contract: Contract): ClassNode | null {
  const [only = null, another] = listHeirs(isClass(contract) ? contract : contract.body).filter(isClass);
  return another ? null : only;
}

/** The declarations without a body that a type has for a method. */
export function listSignatures(type: Node, name: string | null): Signature[] {
  return membersOf(type).flatMap((member): Signature | Signature[] => {
    if (!('key' in member) || propertyName(member.key) !== name) return [];
    if (member.type === 'TSAbstractMethodDefinition') return member.value as Signature;
    const declared = member.type === 'TSPropertySignature' ? member.typeAnnotation?.typeAnnotation : member;
    return declared?.type === 'TSFunctionType' || declared?.type === 'TSMethodSignature' ? declared : [];
  });
}

/** The declarations of a method in the types that its class or object literal is declared to have. */
export function signaturesOf(fn: FunctionNode): Signature[] {
  const owner = ownerOf(fn);
  return (owner ? supertypesOf(owner) : []).flatMap((type) => listSignatures(type, functionName(fn)));
}

/** The class or object literal that has the function as a member. */
export function ownerOf(fn: FunctionNode): Node | null {
  const { parent } = fn;
  if (parent.type === 'Property') return parent.parent;
  return parent.type === 'MethodDefinition' || parent.type === 'PropertyDefinition' ? classOf(fn) : null;
}

export const methodsNamed = (type: Node, name: string | null): FunctionNode[] =>
  listMethods(type).filter(({ parent }) => propertyName(parent) === name);

export const listMethods = (type: Node): FunctionNode[] =>
  membersOf(type).flatMap((member) =>
    'key' in member && 'value' in member && member.value && isFunction(member.value) ? member.value : [],
  );

/** An object may satisfy a type without naming it, but then it has all of that type's methods. */
export function maySatisfy(method: FunctionNode, declaration: Node): boolean {
  const owner = ownerOf(method);
  const type = ancestorsOf(declaration).find(
    (node) => node.type === 'ClassBody' || node.type === 'TSInterfaceBody' || node.type === 'TSTypeLiteral',
  );
  const own = owner ? [owner, ...supertypesOf(owner)] : [sourceOf(method).ast];
  return (type ? childrenOf(type) : []).every(
    (member) =>
      (member.type !== 'TSMethodSignature' && member.type !== 'TSAbstractMethodDefinition') ||
      member.optional ||
      own.some((each) => nodesByName(each).has(propertyName(member.key))),
  );
}
