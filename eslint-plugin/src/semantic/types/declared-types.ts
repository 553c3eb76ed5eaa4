/** The values that a declared type stands for. Points-to analysis falls back on them where it cannot see a value being made. */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { isClass } from '../syntax/ast.ts';
import { subtypesOf } from './contracts.ts';
import {
  definitionsOf,
  evaluateResult,
  instantiate,
  isEmptyValue,
  isMadeByNew,
  select,
  UNKNOWN,
  withoutRepeats,
  type Definition,
} from '../resolution/definitions.ts';
import { injectedTokenOf, providedFor } from '../resolution/injection.ts';
import type { Reach } from '../reach.ts';

/** Replaces what is unknown about a value by its declared type. */
export function refine(
  found: readonly Definition[],
  annotation: TSESTree.TSTypeAnnotation | undefined,
  reach: Reach,
): readonly Definition[] {
  const declared = evaluateType(annotation?.typeAnnotation, reach);
  if (hidesValue(annotation?.typeAnnotation, reach)) return orUnknown(declared);
  const isComplete =
    found.some(({ node }) => !isEmptyValue(node)) &&
    found.every(({ kind }) => kind === 'value' || kind === 'instance');
  if (declared.length === 0 || isComplete) return orUnknown(found);
  return [
    ...found.filter((one) => one.kind !== 'unknown' || (reach.types === 'bound' && isMadeByNew(one))),
    ...declared,
  ];
}

/** In `this.gate as Gate`, the type stands in for a value that is unknown. */
export function refineByCast(
  evaluateOperand: () => readonly Definition[],
  type: Node,
  reach: Reach,
): readonly Definition[] {
  if (hidesValue(type, reach)) return orUnknown(evaluateType(type, reach));
  const found = evaluateOperand();
  const isUnknown = found.every(({ kind }) => kind === 'unknown');
  const declared = isUnknown ? evaluateType(type, reach).filter(({ kind }) => kind === 'instance') : [];
  return declared.length > 0 ? declared : found;
}

const hidesValue = (type: Node | undefined, { types }: Reach): boolean =>
  types === 'exact' &&
  !!type &&
  type.type !== 'TSAnyKeyword' &&
  !(type.type === 'TSTypeReference' && propertyName(type.typeName) === 'const');

const orUnknown = (found: readonly Definition[]): readonly Definition[] =>
  found.length > 0 ? found : UNKNOWN;

const TRANSPARENT_TYPES = /^(?:Promise|Awaited|Readonly|Required|NonNullable|ReturnType)$/;
const NARROWING_TYPES = /^(?:Pick|Omit|Partial)$/;

export function evaluateType(type: Node | undefined, reach: Reach): readonly Definition[] {
  // The types that the Go, Java and Python frontends add are not linked to their file.
  if (!type?.parent) return [];
  const declared = evaluateTypeNode(type, reach).filter(({ kind }) => kind !== 'unknown');
  if (reach.types !== 'bound') return declared;
  const tokens = [
    ...declared.flatMap(({ kind, node }) => (kind === 'instance' ? node : [])),
    ...(type.parent.type === 'TSTypeAnnotation' ? [injectedTokenOf(type.parent.parent) ?? []].flat() : []),
  ];
  return withoutRepeats([...withSubtypes(declared), ...tokens.flatMap((token) => providedFor(token, reach))]);
}

/** The values of the type that a name or a destructured object is declared with. */
export const evaluateAnnotation = (pattern: Node, reach: Reach): readonly Definition[] =>
  pattern.type === 'Identifier' || pattern.type === 'ObjectPattern'
    ? evaluateType(pattern.typeAnnotation?.typeAnnotation, reach)
    : [];

/** Adds the classes below each class or interface. */
export function withSubtypes(values: readonly Definition[]): readonly Definition[] {
  const heirs = values.flatMap(({ kind, node }) =>
    kind === 'instance' || kind === 'shape' || (kind === 'value' && isClass(node))
      ? subtypesOf(node)
          .filter(isClass)
          .map((heir): Definition => ({ kind: kind === 'value' ? kind : 'instance', node: heir }))
      : [],
  );
  return [...values, ...heirs];
}

const evaluateTypeNode = recursive(
  (type: Node, reach: Reach): readonly Definition[] => {
    switch (type.type) {
      case 'TSUnionType':
      case 'TSIntersectionType':
        return withoutRepeats(type.types.flatMap((one) => evaluateType(one, reach)));
      case 'TSTypeLiteral':
        return [{ kind: 'shape', node: type }];
      case 'TSTypeQuery':
        return definitionsOf(type.exprName, reach).flatMap((one) =>
          one.node && isFunction(one.node) ? evaluateResult(one.node, reach) : one,
        );
      case 'TSImportType':
        return instantiate(definitionsOf(type, reach), reach);
      case 'TSIndexedAccessType':
        return type.indexType.type === 'TSLiteralType'
          ? select(evaluateType(type.objectType, reach), propertyName(type.indexType.literal), reach)
          : [];
      case 'TSTypeReference': {
        const name = propertyName(type.typeName) ?? '';
        if (name === 'InstanceType')
          return instantiate(evaluateType(type.typeArguments?.params[0], reach), reach);
        return TRANSPARENT_TYPES.test(name) || (reach.approximates && NARROWING_TYPES.test(name))
          ? evaluateType(type.typeArguments?.params[0], reach)
          : instantiate(definitionsOf(type.typeName, reach), reach);
      }
      default:
        return [];
    }
  },
  [],
  (reach) => reach,
);
