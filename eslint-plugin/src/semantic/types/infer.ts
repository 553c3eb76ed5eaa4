/** Infers the types that an expression may have, from its annotations or else from the expressions that define it. */
import { recursive } from '../recursive.ts';
import { annotationOf } from './type-annotations.ts';
import { calledOn, calleeName } from '../syntax/ast.ts';
import { propertyName } from 'lockproof-engine/syntax';
import { soleValueOf } from '../resolution/values.ts';
import type { CallExpression, Node, TSESTree } from '../../support/types.ts';
import { qualifiedNameOf, resultOfBuiltIn } from '../effects/built-ins.ts';
import { definitionsOf, isEmptyValue, targetOf, valuesOf } from '../resolution/definitions.ts';
import { patternOf, resultsOf } from '../syntax/functions.ts';
import { bindingOf, writesOf } from '../syntax/variables.ts';
import { isTypeScript } from '../sources.ts';

/** `empty` is null, undefined or false. `object` includes dates, arrays and `true`. */
type ValueType = 'bytes' | 'empty' | 'number' | 'object' | 'string' | 'unknown';

type Types = readonly ValueType[];

const UNKNOWN: Types = ['unknown'];

const typesOf: (node: Node) => Types = recursive<Node, Types>((node) => [...new Set(infer(node))], UNKNOWN);

/** True if the expression is shown to have none but these types. */
export const hasType = (node: Node, ...allowed: Types): boolean =>
  typesOf(node).every((type) => allowed.includes(type));

export const mayHaveType = (node: Node, ...types: Types): boolean =>
  typesOf(node).some((type) => types.includes(type));

function infer(node: Node): Types {
  switch (node.type) {
    case 'Literal':
      return [typeOfConstant(node.value)];
    case 'TemplateLiteral':
      return ['string'];
    case 'TSAsExpression':
    case 'TSTypeAssertion':
      return prefer(declaredTypes(node.typeAnnotation), () => typesOf(node.expression));
    case 'TSNonNullExpression':
      return withoutEmpty(node.expression);
    case 'TSSatisfiesExpression':
      return typesOf(node.expression);
    case 'ChainExpression':
      return [...typesOf(node.expression), 'empty'];
    case 'AwaitExpression':
      return typesOf(node.argument);
    case 'UnaryExpression':
      return node.operator === '+' || node.operator === '-' ? ['number'] : UNKNOWN;
    case 'BinaryExpression':
      return inferOperation(node);
    case 'LogicalExpression':
      return [
        ...(node.operator === '&&' ? ['empty' as const] : withoutEmpty(node.left)),
        ...typesOf(node.right),
      ];
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap(typesOf);
    case 'CallExpression':
      return inferCall(node);
    case 'ArrayExpression':
    case 'NewExpression':
    case 'ObjectExpression':
      return ['object'];
    case 'Identifier':
    case 'MemberExpression':
      return inferName(node);
    default:
      return UNKNOWN;
  }
}

function typeOfConstant(value: unknown): ValueType {
  if (typeof value === 'string') return 'string';
  if (typeof value === 'number' || typeof value === 'bigint') return 'number';
  return value ? 'object' : 'empty';
}

const withoutEmpty = (node: Node): Types => typesOf(node).filter((type) => type !== 'empty');

const prefer = (declared: Types, inferred: () => Types): Types =>
  declared.includes('unknown') ? inferred() : declared;

function inferOperation({ operator, left, right }: TSESTree.BinaryExpression): Types {
  if (operator !== '+') return ['-', '*', '/', '%', '**'].includes(operator) ? ['number'] : UNKNOWN;
  if (hasType(left, 'string') || hasType(right, 'string')) return ['string'];
  return hasType(left, 'number') && hasType(right, 'number') ? ['number'] : ['number', 'string'];
}

function inferCall(call: CallExpression): Types {
  const builtIn = resultOfBuiltIn(call);
  if (builtIn) return [builtIn];
  const receiver = calledOn(call);
  if (
    receiver &&
    hasType(receiver, 'string') &&
    /^(?:slice|concat|replace(?:All)?)$/.test(calleeName(call) ?? '')
  )
    return ['string'];
  const fn = targetOf(call.callee);
  const results = fn ? resultsOf(fn) : [];
  return prefer(declaredTypes(fn?.returnType?.typeAnnotation), () =>
    results.length > 0 ? results.flatMap(typesOf) : UNKNOWN,
  );
}

function inferName(node: TSESTree.Identifier | TSESTree.MemberExpression): Types {
  const global = qualifiedNameOf(node);
  if (global === 'undefined') return ['empty'];
  if (global === 'process.pid') return ['number'];
  if (global?.startsWith('process.env.')) return ['string', 'empty'];
  const annotation = annotationOf(node);
  const owner = annotation?.parent.parent;
  const isOptional = !!owner && 'optional' in owner && owner.optional === true;
  return prefer([...declaredTypes(annotation), ...(isOptional ? ['empty' as const] : [])], () =>
    inferFromDefinitions(node),
  );
}

function inferFromDefinitions(name: Node): Types {
  // TypeScript gives a parameter the type of its default value.
  const declared = bindingOf(name)?.identifiers[0]?.parent;
  if (
    declared?.type === 'AssignmentPattern' &&
    declared.parent.type !== 'Property' &&
    isTypeScript(name) &&
    !isEmptyValue(declared.right)
  )
    return typesOf(declared.right);
  const value = soleValueOf(name);
  const variable = bindingOf(name);
  if (value && (!variable || writesOf(variable).length === 1)) return typesOf(value);
  const definitions = definitionsOf(name);
  if (definitions.length === 0) return UNKNOWN;
  return definitions.flatMap(({ kind, node }): Types => {
    if (kind === 'instance' || kind === 'constructed' || kind === 'shape') return ['object'];
    return node && node !== name ? typesOf(node) : UNKNOWN;
  });
}

/** Types of the platform and of Redis clients. */
const NAMED_TYPES: Readonly<Partial<Record<string, Types>>> = {
  Buffer: ['bytes'],
  Date: ['object'],
  RedisArgument: ['string', 'bytes'],
  RedisKey: ['string', 'bytes'],
  RedisValue: ['string', 'number', 'bytes'],
  Uint8Array: ['bytes'],
};

function declaredTypes(type: Node | null | undefined): Types {
  return type ? typesOfAnnotation(type) : UNKNOWN;
}

const typesOfAnnotation = recursive<Node, Types>((type) => {
  switch (type.type) {
    case 'TSStringKeyword':
    case 'TSTemplateLiteralType':
      return ['string'];
    case 'TSNumberKeyword':
      return ['number'];
    case 'TSNullKeyword':
    case 'TSUndefinedKeyword':
      return ['empty'];
    case 'TSLiteralType':
      return typesOf(type.literal);
    case 'TSUnionType':
      return [...new Set(type.types.flatMap(declaredTypes))];
    // A branded type, such as `string & { brand: 'token' }`, is its primitive at run time.
    case 'TSIntersectionType':
      return type.types.some((part) => part.type === 'TSStringKeyword') ? ['string'] : UNKNOWN;
    case 'TSArrayType':
    case 'TSInterfaceDeclaration':
    case 'TSTypeLiteral':
      return ['object'];
    case 'TSTypeAliasDeclaration':
      return declaredTypes(type.typeAnnotation);
    case 'TSTypeReference':
      return propertyName(type.typeName) === 'Promise'
        ? declaredTypes(type.typeArguments?.params[0])
        : (NAMED_TYPES[propertyName(type.typeName) ?? ''] ?? declaredTypes(declarationOf(type)));
    default:
      return UNKNOWN;
  }
}, UNKNOWN);

const declarationOf = ({ typeName }: TSESTree.TSTypeReference): Node | null =>
  valuesOf(typeName)[0]?.node ?? null;

/** True if any string may be assigned to this parameter or variable. */
export function acceptsString(declared: Node): boolean {
  const name = patternOf(declared);
  const type = name.type === 'Identifier' ? name.typeAnnotation?.typeAnnotation : undefined;
  if (type) return includesString(type);
  return name.parent?.type !== 'AssignmentPattern' || hasType(name.parent.right, 'string');
}

/** True if `null` may be assigned to the parameter or option that an expression reads. A `?` allows only `undefined`. */
export function acceptsNull(read: Node): boolean {
  const type = annotationOf(read);
  const parts = type?.type === 'TSUnionType' ? type.types : [type];
  return (
    !isTypeScript(read) || parts.some((part) => /^TS(?:Null|Any|Unknown)Keyword$/.test(part?.type ?? ''))
  );
}

/** True if the type includes every string, unlike `'locked' | 'free'`. */
export const includesString: (type: Node) => boolean = recursive<Node, boolean>((type) => {
  if (type.type === 'TSUnionType') return type.types.some((part) => includesString(part));
  if (type.type !== 'TSTypeReference') return /^TS(?:String|Any|Unknown)Keyword$/.test(type.type);
  if (NAMED_TYPES[propertyName(type.typeName) ?? '']?.includes('string')) return true;
  const local: Node | undefined = bindingOf(type.typeName)?.defs[0]?.node;
  if (local?.type === 'TSTypeParameter') return !local.constraint || includesString(local.constraint);
  const alias = declarationOf(type);
  return alias?.type === 'TSTypeAliasDeclaration' && includesString(alias.typeAnnotation);
}, false);
