/**
 * Lets the work read a token that its lock object or handle keeps to itself. What other callers use stays as it is.
 *
 *     #token = randomUUID();          get token() { return this.#token; }
 *     return { release };             return { release, token };
 *     return release;                 release.token = token; return release;
 */
import type { TokenHolder } from 'lockproof-engine';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { functionOf, isClass, objectProperty } from '../../../semantic/syntax/ast.ts';
import { signaturesOf, supertypesOf } from '../../../semantic/types/contracts.ts';
import { isEmptyValue, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { patternOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { bindingOf, isReassigned, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, ClassNode, FunctionNode, Node, TSESTree } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { findOwnShape, type Shape } from '../../../project/description/shapes.ts';
import {
  append,
  block,
  insertAfter,
  insertBefore,
  insertIntoList,
  lines,
  prepend,
  replaceRange,
} from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import { OPTION } from '../token/move/widening.ts';
import { addTokenMember } from '../token/move/write.ts';

type Field = TSESTree.PropertyDefinition | TSESTree.TSParameterProperty;

/** A variable of the function that makes a handle. */
export interface TokenVariable {
  readonly id: TSESTree.Identifier;
  /** What reads the token, if the variable holds a lease of the runtime. */
  readonly member: '' | '.token' | '?.token';
  /** The call that takes the token, or returns that lease. */
  readonly acquire: CallExpression;
}

export interface Exposure {
  /** The property from which the work can read the token afterwards. */
  readonly property: string;
  /** The interfaces and type literals that gain it. */
  readonly types: readonly Shape[];
  readonly write: (names: Names) => DraftEdit[];
}

const keyOf = (field: Field): Node => (field.type === 'PropertyDefinition' ? field.key : patternOf(field));

const spell = (key: Node): string | null =>
  key.type === 'PrivateIdentifier' ? textOf(key) : propertyName(key);

const withBaseClasses = (type: Node): ClassNode[] => [type, ...supertypesOf(type)].filter(isClass);

const findField = (type: Node, property: string): Field | undefined =>
  withBaseClasses(type)
    .flatMap(nodesIn)
    .filter((node) => node.type === 'PropertyDefinition' || node.type === 'TSParameterProperty')
    .find((field) => spell(keyOf(field)) === property);

const isHidden = (field: Field): boolean =>
  keyOf(field).type === 'PrivateIdentifier' || (field.accessibility ?? 'public') !== 'public';

/** True for a property that only its class may read, such as `#token` or `private token`. */
export function hidesField(type: Node, property: string): boolean {
  const field = findField(type, property);
  return !!field && isHidden(field);
}

/** Null unless the objects are of one class, and it or an interface hides the property. @param types the interfaces through which the work sees them */
export function matchGetter(
  objects: readonly Node[],
  { property: hidden, isLease = false }: TokenHolder,
  types: readonly Shape[],
): Exposure | null {
  const [made, ...others] = objects
    .flatMap((object) => valuesOf(object))
    .filter(({ node }) => !node || !isEmptyValue(node));
  if (!hidden || made?.kind !== 'instance' || others.some(({ node }) => node !== made.node)) return null;
  const field = findField(made.node, hidden);
  // An interface declares the token as a string.
  if (!field || (types.length > 0 && !isLease && !isDeclaredString(field))) return null;
  const expose = (property: string, ...edits: DraftEdit[]): Exposure => ({
    property,
    types,
    write: () => [
      ...edits,
      ...[...new Set(types)].flatMap((type) => addTokenMember(type, isLease, property)),
    ],
  });
  if (!isHidden(field) && !isLease) return types.length > 0 ? expose(hidden) : null;
  const classes = withBaseClasses(made.node);
  const members = classes.find((one) => contains(one, field))?.body.body ?? [];
  const read = `this.${hidden}${isLease ? '?.token' : ''}`;
  const existing = members.find(
    (member) =>
      member.type === 'MethodDefinition' &&
      member.kind === 'get' &&
      member.key.type === 'Identifier' &&
      (member.accessibility ?? 'public') === 'public' &&
      isFunction(member.value) &&
      resultsOf(member.value).map(textOf).join() === read,
  );
  if (existing) return expose(propertyName(existing) ?? '');
  const taken = classes.flatMap(nodesIn).map((node) => {
    if (node.type === 'MemberExpression') return spell(node.property);
    return node.parent?.type === 'ClassBody' && 'key' in node ? spell(node.key) : null;
  });
  const property = [OPTION, 'lockToken'].find((name) => !taken.includes(name));
  const after = members.findLast(
    (one) => one.type === 'PropertyDefinition' || propertyName(one) === 'constructor',
  );
  if (!property || !after) return null;
  const type = writeType(field);
  const getter = block(
    `get ${property}()${type && isLease ? ': string | undefined' : type}`,
    `return ${read};`,
  );
  const isSpaced = sourceOf(after).lines[after.loc.end.line]?.trim() === '';
  return expose(property, insertAfter(after, isSpaced ? lines('', getter) : getter));
}

/** A parameter property is always a plain name. */
const declarationOf = (field: Field): TSESTree.Identifier | TSESTree.PropertyDefinition =>
  field.type === 'PropertyDefinition' ? field : (patternOf(field) as TSESTree.Identifier);

/** The annotation of a field, for a getter that returns it; empty if it has none. */
function writeType(field: Field): string {
  const { typeAnnotation, optional } = declarationOf(field);
  return typeAnnotation ? textOf(typeAnnotation) + (optional ? ' | undefined' : '') : '';
}

/** Also true for a field whose type is inferred from the value that it starts with. */
function isDeclaredString(field: Field): boolean {
  const type = declarationOf(field).typeAnnotation?.typeAnnotation;
  return type ? type.type === 'TSStringKeyword' : field.type === 'PropertyDefinition';
}

const listBranches = (node: Node): Node[] =>
  node.type === 'ConditionalExpression' ? [node.consequent, node.alternate].flatMap(listBranches) : [node];

/** What a function may return, apart from the empty value of a refusal. */
export const listHandles = (maker: FunctionNode): Node[] =>
  resultsOf(maker)
    .flatMap(listBranches)
    .filter((one) => !isEmptyValue(one));

/** @param maker the function that returns the handle */
export function matchHandleField(maker: FunctionNode, token: TokenVariable): Exposure | null {
  const { id, acquire } = token;
  const variable = bindingOf(id);
  const results = listHandles(maker);
  const held = results.filter(
    (result) =>
      variableNamed(result, id.name) === variable &&
      acquire.range[0] < result.range[1] &&
      outcomeAt(result, acquire) !== false,
  );
  const [handle] = held;
  const isDeclaredElsewhere = maker.parent.type === 'VariableDeclarator' && !!maker.parent.id.typeAnnotation;
  const values = held.map((one) => resolve(one));
  if (!handle || isDeclaredElsewhere || !values.every((one) => functionOf(one) === maker)) return null;
  const declared = [maker, ...signaturesOf(maker)].flatMap(({ returnType }) => listResultTypes(returnType));
  if (values.every((one) => takesToken(one, id))) {
    const types = declared.flatMap((type) => findOwnShape(type) ?? []);
    const lacking = values.filter((one) => !objectProperty(one, OPTION));
    const write = (): DraftEdit[] => [
      ...lacking.map((one) => insertIntoList(one.properties, Infinity, writeProperty(one, token))),
      ...[...new Set(types)].flatMap((type) => addTokenMember(type, false)),
    ];
    return types.length === declared.length ? { property: OPTION, types, write } : null;
  }
  const [{ parent: statement }, [type, another]] = [handle, declared];
  // Without a declared type, each function that TypeScript sees returned needs the property.
  const isOnly = (isTypeScript(maker) && !type ? results : held).length === 1 && !another;
  const isUntyped = !bindingOf(handle)?.identifiers[0]?.typeAnnotation;
  // In a variable, a parameter would lose the type that the result gives it.
  const isPlain = values.every((one) => isFunction(one) && one.params.length === 0);
  const isReturned = statement?.type === 'ReturnStatement' && statementsIn(statement.parent);
  const write = (names: Names) => [
    ...writeFunctionProperty(handle, token, names),
    ...widenFunctionType(type),
  ];
  return isOnly && isUntyped && isPlain && isReturned ? { property: OPTION, types: [], write } : null;
}

/** True for an object whose `token` is free, or yields this token already. */
function takesToken(node: Node, token: Node): node is TSESTree.ObjectExpression {
  if (node.type !== 'ObjectExpression' || node.properties.length === 0) return false;
  const entry = objectProperty(node, OPTION);
  return !entry || nodesIn(entry).some((one) => bindingOf(one) === bindingOf(token));
}

/** `A` and `B` for `Promise<A | B | null>`. */
export function listResultTypes(type: Node | undefined): Node[] {
  if (!type) return [];
  if (type.type === 'TSTypeAnnotation') return listResultTypes(type.typeAnnotation);
  if (type.type === 'TSUnionType') return type.types.flatMap(listResultTypes);
  if (type.type === 'TSTypeReference' && propertyName(type.typeName) === 'Promise')
    return type.typeArguments?.params.flatMap(listResultTypes) ?? [];
  return ['TSLiteralType', 'TSNullKeyword', 'TSUndefinedKeyword'].includes(type.type) ? [] : [type];
}

/** A lock object whose own method acquires may get its token only then. */
function writeProperty(handle: Node, { id, member, acquire }: TokenVariable): string {
  const variable = bindingOf(id);
  const code = id.name + member;
  if (variable && isReassigned(variable) && functionOf(acquire) !== functionOf(handle))
    return block(`get ${OPTION}()`, `return ${code}${isTypeScript(id) && !member ? ' ?? undefined' : ''};`);
  return code === OPTION ? OPTION : `${OPTION}: ${code}`;
}

function writeFunctionProperty(handle: Node, token: TokenVariable, names: Names): DraftEdit[] {
  const { parent: statement = handle } = handle;
  const assign = (name: string): string => `${name}.${OPTION} = ${token.id.name}${token.member};`;
  if (handle.type === 'Identifier') return [insertBefore(statement, assign(handle.name))];
  const name = names.declare(statement.parent ?? statement, 'release', 'unlock');
  const [start] = statement.range;
  return [
    replaceRange(statement, [start, start + 'return'.length], `const ${name} =`),
    insertAfter(statement, lines(assign(name), `return ${name};`)),
  ];
}

function widenFunctionType(type: Node | undefined): DraftEdit[] {
  const member = ` & { ${OPTION}?: string }`;
  if (type?.type === 'TSFunctionType') return [prepend(type, '('), append(type, `)${member}`)];
  return type ? [append(type, member)] : [];
}
