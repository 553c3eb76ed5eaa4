/**
 * Lets the work read a token that its lock object or handle keeps to itself. What other callers use stays as it is.
 *
 *     #token = randomUUID();          get token() { return this.#token; }
 *     return { release };             return { release, token };
 *     return release;                 release.token = token; return release;
 */
import type { TokenHolder } from 'lockproof-engine';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { functionOf, isClass, objectProperty } from '../../../semantic/ast.js';
import { signaturesOf, supertypesOf } from '../../../semantic/contracts.js';
import { isEmptyValue, valuesOf } from '../../../semantic/definitions.js';
import { patternOf, resultsOf } from '../../../semantic/functions.js';
import { outcomeAt } from '../../../semantic/reply-uses.js';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { statementsIn } from '../../../semantic/statements.js';
import { resolve } from '../../../semantic/values.js';
import { bindingOf, isReassigned, variableNamed } from '../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { OPTION } from '../token/move/widening.js';
import { addTokenMember } from '../token/move/write.js';
import { findOwnShape, type Shape } from '../signature/shapes.js';
import {
  append,
  block,
  insertAfter,
  insertBefore,
  insertIntoList,
  lines,
  prepend,
  replaceRange,
} from '../text/edits.js';
import type { Names } from '../text/names.js';

type Field = TSESTree.PropertyDefinition | TSESTree.TSParameterProperty;

/** A variable of the function that makes a handle. */
export interface TokenVariable {
  readonly id: TSESTree.Identifier;
  /** What reads the token, if the variable holds a lease of the runtime. */
  readonly member: '' | '.token' | '?.token';
  /** The call that takes the token, or returns that lease. */
  readonly acquire: CallExpression;
}

interface Getter {
  readonly kind: 'getter';
  readonly field: Field;
  /** The member that the getter follows; null if the class has the getter already. */
  readonly after: Node | null;
  readonly isLease: boolean;
  /** The interfaces through which the work sees the object. */
  readonly types: readonly Shape[];
}

interface ObjectHandles {
  readonly kind: 'objects';
  readonly token: TokenVariable;
  readonly handles: readonly TSESTree.ObjectExpression[];
  readonly types: readonly Shape[];
}

interface FunctionHandle {
  readonly kind: 'function';
  readonly token: TokenVariable;
  readonly handle: Node;
  readonly statement: Node;
  readonly type: Node | undefined;
}

export type Exposure = { readonly property: string } & (FunctionHandle | Getter | ObjectHandles);

const keyOf = (field: Field): Node => (field.type === 'PropertyDefinition' ? field.key : patternOf(field));

const spell = (key: Node): string | null =>
  key.type === 'PrivateIdentifier' ? textOf(key) : propertyName(key);

const withBaseClasses = (type: Node): Node[] => [type, ...supertypesOf(type).filter(isClass)];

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

/** Null unless the objects are of one class, and it or an interface hides the property. */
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
  const exposure = { kind: 'getter', field, isLease, types: [...new Set(types)] } as const;
  if (!isHidden(field) && !isLease)
    return types.length > 0 ? { ...exposure, property: hidden, after: null } : null;
  const classes = withBaseClasses(made.node).filter(isClass);
  const members = classes.find((one) => contains(one, field))?.body.body ?? [];
  const existing = members.find(
    (member) =>
      member.type === 'MethodDefinition' &&
      member.kind === 'get' &&
      member.key.type === 'Identifier' &&
      (member.accessibility ?? 'public') === 'public' &&
      isFunction(member.value) &&
      resultsOf(member.value).map(textOf).join() === readToken(exposure),
  );
  const taken = classes
    .flatMap(nodesIn)
    .map((node) =>
      node.type === 'MemberExpression'
        ? spell(node.property)
        : node.parent?.type === 'ClassBody' && 'key' in node
          ? spell(node.key)
          : null,
    );
  const property = existing
    ? propertyName(existing)
    : [OPTION, 'lockToken'].find((name) => !taken.includes(name));
  const after = members.findLast(
    (one) => one.type === 'PropertyDefinition' || propertyName(one) === 'constructor',
  );
  return property && after ? { ...exposure, property, after: existing ? null : after } : null;
}

const readToken = ({ field, isLease }: Pick<Getter, 'field' | 'isLease'>): string =>
  `this.${spell(keyOf(field))}${isLease ? '?.token' : ''}`;

const declarationOf = (field: Field): Node =>
  field.type === 'PropertyDefinition' ? field : patternOf(field);

/** Also true for a field whose type is inferred from the value that it starts with. */
function isDeclaredString(field: Field): boolean {
  const declaration = declarationOf(field);
  const annotation = 'typeAnnotation' in declaration && declaration.typeAnnotation;
  return annotation
    ? nodesIn(annotation).at(1)?.type === 'TSStringKeyword'
    : field.type === 'PropertyDefinition';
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
  const declared = [maker, ...signaturesOf(maker)].flatMap(({ returnType }) =>
    returnType ? listResultTypes(returnType.typeAnnotation) : [],
  );
  const base = { property: OPTION, token };
  if (values.every((one) => takesToken(one, id))) {
    const types = declared.flatMap((type) => findOwnShape(type) ?? []);
    return types.length === declared.length
      ? {
          ...base,
          kind: 'objects',
          handles: values.filter((one) => !objectProperty(one, OPTION)),
          types: [...new Set(types)],
        }
      : null;
  }
  const [{ parent: statement }, [type, another]] = [handle, declared];
  // Without a declared type, each function that TypeScript sees returned needs the property.
  const isOnly = (isTypeScript(maker) && !type ? results : held).length === 1 && !another;
  const isUntyped = !bindingOf(handle)?.identifiers[0]?.typeAnnotation;
  // In a variable, a parameter would lose the type that the result gives it.
  const isPlain = values.every((one) => isFunction(one) && one.params.length === 0);
  return isOnly &&
    isUntyped &&
    isPlain &&
    statement?.type === 'ReturnStatement' &&
    statementsIn(statement.parent)
    ? { ...base, kind: 'function', handle, statement, type }
    : null;
}

/** True for an object whose `token` is free, or yields this token already. */
function takesToken(node: Node, token: Node): node is TSESTree.ObjectExpression {
  if (node.type !== 'ObjectExpression' || node.properties.length === 0) return false;
  const entry = objectProperty(node, OPTION);
  return !entry || nodesIn(entry).some((one) => bindingOf(one) === bindingOf(token));
}

/** `A` and `B` for `Promise<A | B | null>`. */
export function listResultTypes(type: Node): Node[] {
  if (type.type === 'TSUnionType') return type.types.flatMap(listResultTypes);
  if (type.type === 'TSTypeReference' && propertyName(type.typeName) === 'Promise')
    return type.typeArguments?.params.flatMap(listResultTypes) ?? [];
  return ['TSLiteralType', 'TSNullKeyword', 'TSUndefinedKeyword'].includes(type.type) ? [] : [type];
}

export function writeExposure(exposure: Exposure, names: Names): DraftEdit[] {
  switch (exposure.kind) {
    case 'getter':
      return [
        ...writeGetter(exposure),
        ...exposure.types.flatMap((type) => addTokenMember(type, exposure.isLease, exposure.property)),
      ];
    case 'objects':
      return [
        ...exposure.handles.map((handle) =>
          insertIntoList(handle.properties, Infinity, writeProperty(handle, exposure.token)),
        ),
        ...exposure.types.flatMap((type) => addTokenMember(type, false)),
      ];
    case 'function':
      return [
        ...writeFunctionProperty(exposure, names),
        ...(exposure.type ? widenFunctionType(exposure.type) : []),
      ];
  }
}

function writeGetter({ field, after, property, isLease }: Exposure & Getter): DraftEdit[] {
  if (!after) return [];
  const declaration = declarationOf(field);
  const annotation = 'typeAnnotation' in declaration && declaration.typeAnnotation;
  const isOptional = 'optional' in declaration && declaration.optional;
  const type = !annotation
    ? ''
    : isLease
      ? ': string | undefined'
      : textOf(annotation) + (isOptional ? ' | undefined' : '');
  const getter = block(`get ${property}()${type}`, `return ${readToken({ field, isLease })};`);
  const isSpaced = sourceOf(after).lines[after.loc.end.line]?.trim() === '';
  return [insertAfter(after, isSpaced ? lines('', getter) : getter)];
}

/** A lock object whose own method acquires may get its token only then. */
function writeProperty(handle: Node, { id, member, acquire }: TokenVariable): string {
  const variable = bindingOf(id);
  const code = id.name + member;
  if (variable && isReassigned(variable) && functionOf(acquire) !== functionOf(handle))
    return block(`get ${OPTION}()`, `return ${code}${isTypeScript(id) && !member ? ' ?? undefined' : ''};`);
  return code === OPTION ? OPTION : `${OPTION}: ${code}`;
}

function writeFunctionProperty({ handle, statement, token }: FunctionHandle, names: Names): DraftEdit[] {
  const assign = (name: string): string => `${name}.${OPTION} = ${token.id.name}${token.member};`;
  if (handle.type === 'Identifier') return [insertBefore(statement, assign(handle.name))];
  const [name, [start]] = [
    names.declare(statement.parent ?? statement, 'release', 'unlock'),
    statement.range,
  ];
  return [
    replaceRange(statement, [start, start + 'return'.length], `const ${name} =`),
    insertAfter(statement, lines(assign(name), `return ${name};`)),
  ];
}

function widenFunctionType(type: Node): DraftEdit[] {
  const member = ` & { ${OPTION}?: string }`;
  return type.type === 'TSFunctionType'
    ? [prepend(type, '('), append(type, `)${member}`)]
    : [append(type, member)];
}
