/** Finds the values with which a project's own field or variable says that the process holds no lock. */
import { propertyName } from 'lockproof-engine/syntax';
import { isEquality } from '../../../semantic/flow/reply-uses.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { hasNodeOfType } from '../../../semantic/sources.ts';
import { classOf, isCallOf, isOfThis, unwrap } from '../../../semantic/syntax/ast.ts';
import { bindingOf, declaratorOf, writesOf } from '../../../semantic/syntax/variables.ts';
import { annotationOf } from '../../../semantic/types/type-annotations.ts';
import type { Node } from '../../../support/types.ts';

/** As code, the plainest first. A project that uses both `null` and `0` may well hold slot 0. */
const EMPTY_VALUES = ['false', 'null', 'undefined', '0', "''"] as const;
export type EmptyValue = (typeof EMPTY_VALUES)[number];

export function asEmptyValue(expression: Node): EmptyValue | undefined {
  const node = unwrap(resolve(expression));
  if (node.type === 'Identifier') return node.name === 'undefined' ? node.name : undefined;
  if (node.type !== 'Literal' || node.value || 'bigint' in node) return undefined;
  return node.value === '' ? "''" : EMPTY_VALUES.find((code) => code === String(node.value));
}

/** The empty values that the project stores there itself, or starts with. */
export function listIdleValues(state: Node): EmptyValue[] {
  const stored = listStoredValues(state)
    .flatMap((value) => [value, ...valuesOf(value).flatMap(({ node }) => node ?? [])])
    .map((value) => (isTest(unwrap(value)) ? 'false' : asEmptyValue(value)));
  if (annotationOf(state)?.type === 'TSBooleanKeyword') stored.push('false');
  const given = EMPTY_VALUES.filter((code) => stored.includes(code));
  return given.length === 0 && startsUndefined(state) ? ['undefined'] : given;
}

/** True for `reply === 'OK'` and `!!reply`, which store `false` after a refusal. */
const isTest = (node: Node): boolean =>
  (node.type === 'UnaryExpression' && node.operator === '!') ||
  isCallOf(node, ['Boolean']) ||
  isEquality(node);

function listStoredValues(state: Node): readonly Node[] {
  const variable = bindingOf(state);
  if (variable) return writesOf(variable).flatMap(({ writeExpr }) => writeExpr ?? []);
  const owner = isOfThis(state) && classOf(state);
  return owner ? storedIn(owner, propertyName(state) ?? '') : [];
}

/** True for a declaration without a value, unless its type rules `undefined` out. */
function startsUndefined(state: Node): boolean {
  const allows = (type: Node | undefined): boolean => !type || hasNodeOfType(type, 'TSUndefinedKeyword');
  const declarator = declaratorOf(bindingOf(state));
  if (declarator) return !declarator.init && allows(declarator.id.typeAnnotation);
  const members = isOfThis(state) ? classOf(state)?.body.body : null;
  const field = members?.find((member) => propertyName(member) === propertyName(state));
  return (
    field?.type === 'PropertyDefinition' && !field.value && (field.optional || allows(field.typeAnnotation))
  );
}
