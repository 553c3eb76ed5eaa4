/**
 * Lets the work read a token that its lock object or handle keeps to itself. What other callers use stays as it is.
 *
 *     #token = randomUUID();          get token() { return this.#token; }
 *     return { release };             return { release, token };
 *     return release;                 release.token = token; return release;
 */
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
import { findOwnShape, OPTION, type Shape } from '../lock/move/widening.js';
import { addTokenMember } from '../lock/move/write.js';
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

interface Getter {
  readonly kind: 'getter';
  readonly field: Field;
  /** The member that the getter follows; null if the class has the getter already. */
  readonly after: Node | null;
}

interface ObjectHandles {
  readonly kind: 'objects';
  readonly token: TSESTree.Identifier;
  readonly handles: readonly TSESTree.ObjectExpression[];
  readonly types: readonly Shape[];
}

interface FunctionHandle {
  readonly kind: 'function';
  readonly token: TSESTree.Identifier;
  readonly handle: Node;
  readonly statement: Node;
  readonly type: Node | undefined;
}

export type Exposure = { readonly property: string } & (FunctionHandle | Getter | ObjectHandles);

const keyOf = (field: Field): Node => (field.type === 'PropertyDefinition' ? field.key : patternOf(field));

const spell = (key: Node): string | null =>
  key.type === 'PrivateIdentifier' ? textOf(key) : propertyName(key);

const withBaseClasses = (type: Node): Node[] => [type, ...supertypesOf(type).filter(isClass)];

/** The declaration of a property that only its class may read, such as `#token` or `private token`. */
export const findHiddenField = (type: Node, property: string): Field | undefined =>
  withBaseClasses(type)
    .flatMap(nodesIn)
    .filter((node) => node.type === 'PropertyDefinition' || node.type === 'TSParameterProperty')
    .find(
      (field) =>
        spell(keyOf(field)) === property &&
        (property.startsWith('#') || (field.accessibility ?? 'public') !== 'public'),
    );

/** Null unless the object is of one class, which hides the property. */
export function matchGetter(object: Node, hidden: string): Exposure | null {
  const [made, another] = valuesOf(object).filter(({ node }) => !node || !isEmptyValue(node));
  const field = made?.kind === 'instance' && !another && findHiddenField(made.node, hidden);
  if (!field) return null;
  const classes = withBaseClasses(made.node).filter(isClass);
  const members = classes.find((one) => contains(one, field))?.body.body ?? [];
  const existing = members.find(
    (member) =>
      member.type === 'MethodDefinition' &&
      member.kind === 'get' &&
      member.key.type === 'Identifier' &&
      (member.accessibility ?? 'public') === 'public' &&
      isFunction(member.value) &&
      resultsOf(member.value).map(textOf).join() === `this.${hidden}`,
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
  return property && after ? { kind: 'getter', property, field, after: existing ? null : after } : null;
}

const listBranches = (node: Node): Node[] =>
  node.type === 'ConditionalExpression' ? [node.consequent, node.alternate].flatMap(listBranches) : [node];

/**
 * @param maker the function that returns the handle
 * @param token its variable, as an argument of `acquire`
 */
export function matchHandleField(
  maker: FunctionNode,
  token: TSESTree.Identifier,
  acquire: CallExpression,
): Exposure | null {
  const variable = bindingOf(token);
  const results = resultsOf(maker)
    .flatMap(listBranches)
    .filter((one) => !isEmptyValue(one));
  const held = results.filter(
    (result) =>
      variableNamed(result, token.name) === variable &&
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
  if (values.every((one) => takesToken(one, token))) {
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

export function writeExposure(form: Exposure, names: Names): DraftEdit[] {
  switch (form.kind) {
    case 'getter':
      return writeGetter(form);
    case 'objects':
      return [
        ...form.handles.map((handle) =>
          insertIntoList(handle.properties, Infinity, writeProperty(handle, form.token)),
        ),
        ...form.types.flatMap((type) => addTokenMember(type, false)),
      ];
    case 'function':
      return [...writeFunctionProperty(form, names), ...(form.type ? widenFunctionType(form.type) : [])];
  }
}

function writeGetter({ field, after, property }: Exposure & Getter): DraftEdit[] {
  if (!after) return [];
  const declaration = field.type === 'PropertyDefinition' ? field : patternOf(field);
  const annotation = 'typeAnnotation' in declaration && declaration.typeAnnotation;
  const isOptional = 'optional' in declaration && declaration.optional;
  const type = annotation ? textOf(annotation) + (isOptional ? ' | undefined' : '') : '';
  const getter = block(`get ${property}()${type}`, `return this.${spell(keyOf(field))};`);
  const isSpaced = sourceOf(after).lines[after.loc.end.line]?.trim() === '';
  return [insertAfter(after, isSpaced ? lines('', getter) : getter)];
}

/** A lock object whose own method acquires may get its token only then. */
function writeProperty(handle: Node, token: TSESTree.Identifier): string {
  const variable = bindingOf(token);
  if (variable && isReassigned(variable) && functionOf(token) !== functionOf(handle))
    return block(`get ${OPTION}()`, `return ${token.name}${isTypeScript(token) ? ' ?? undefined' : ''};`);
  return token.name === OPTION ? OPTION : `${OPTION}: ${token.name}`;
}

function writeFunctionProperty({ handle, statement, token }: FunctionHandle, names: Names): DraftEdit[] {
  const assign = (name: string): string => `${name}.${OPTION} = ${token.name};`;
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
