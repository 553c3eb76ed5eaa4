/** Adds a method to a hand-written double. The method reaches the double's stubs through `this`, so it also sees those that a test replaces. */
import { functionOf, isClass, wrapped } from '../../../semantic/ast.js';
import { isTypeScript, sourceOf, textOf } from '../../../semantic/sources.js';
import { annotationOf } from '../../../semantic/type-annotations.js';
import type { CallExpression, Node, TSESTree } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { endOfLine } from '../import/text.js';
import {
  append,
  block,
  indent,
  insertAfter,
  insertAt,
  lines,
  replaceRange,
  stringLiteral,
} from '../text/edits.js';
import { isCallOf, SETS_REPLY } from './frameworks.js';
import type { Member } from './stubs.js';
import { isUsedByApplication } from './test-files.js';

export interface NewMethod {
  readonly name: string;
  /** Each with its type, which JavaScript files leave out. */
  readonly parameters: readonly (readonly [name: string, type: string])[];
  /** The double's own methods that the body calls. */
  readonly calls: readonly string[];
  readonly body: readonly string[];
}

/** The type of an object with these methods. */
export const typeWith = (at: Node, methods: readonly string[]): string =>
  `Record<${methods.map((method) => stringLiteral(at, method)).join(' | ')}, (...args: unknown[]) => unknown>`;

export function printMethod(at: Node, { name, parameters, calls, body }: NewMethod): string {
  const isTyped = isTypeScript(at);
  const list = parameters.map(([parameter, type]) => (isTyped ? `${parameter}: ${type}` : parameter));
  // In an object that is cast, the compiler takes `this` from the cast.
  if (isTyped) list.unshift(`this: ${typeWith(at, calls)}`);
  return block(`async ${name}(${list.join(', ')})`, ...body);
}

/** Null if the double cannot take another member. */
export const addMethod = (beside: Member, method: NewMethod): DraftEdit[] | null =>
  addMember(beside, printMethod(beside, method));

/** Null if the double cannot take another member. */
export function addMember(beside: Member, code: string): DraftEdit[] | null {
  const { parent } = beside;
  const double = parent.type === 'ClassBody' ? parent.parent : parent;
  if (isUsedByApplication(beside) || (isTypeScript(beside) && hasDeclaredType(double))) return null;
  if (parent.type === 'ClassBody') return [insertAfter(beside, lines('', code))];
  const source = sourceOf(parent);
  if (beside.loc.start.line > parent.loc.start.line) {
    const next = source.getTokenAfter(beside);
    if (next?.value !== ',') return [append(beside, ','), insertAfter(beside, code)];
    return [insertAt(beside, endOfLine(source, next.range[1]) ?? next.range[1], lines('', `${code},`))];
  }
  if (parent.type !== 'ObjectExpression' || source.getCommentsInside(parent).length > 0) return null;
  return [insertAt(parent, beside.range[1], lines(',', indent(code))), ...spreadOverLines(parent)];
}

/** The interface declares the new method with the result of the old one, so the double's own signature fits it too. */
export function forwardToMember(
  member: Member,
  replacement: string,
  call: CallExpression,
): DraftEdit[] | null {
  if (member.type !== 'MethodDefinition' || isUsedByApplication(member)) return null;
  const { params, returnType } = member.value;
  const names = params.flatMap((one) => (one.type === 'Identifier' ? one.name : []));
  if (names.length < params.length || names.length > call.arguments.length) return null;
  const head = `${replacement}(${params.map(textOf).join(', ')})${returnType ? textOf(returnType) : ''}`;
  return [
    insertAfter(member, lines('', block(head, `return this.${textOf(member.key)}(${names.join(', ')});`))),
  ];
}

/** Gives each property of a one-line object a line of its own. */
function spreadOverLines(object: TSESTree.ObjectExpression): DraftEdit[] {
  const { properties, range } = object;
  const ends = [range[0] + 1, ...properties.map((property) => property.range[1])];
  return ends.map((end, index) => {
    const next = properties[index];
    const gap = lines(index > 0 ? ',' : '', next ? '\t' : '');
    return replaceRange(object, [end, next ? next.range[0] : range[1] - 1], gap);
  });
}

const OPEN_TYPES: ReadonlySet<string> = new Set(['TSAnyKeyword', 'TSNeverKeyword', 'TSUnknownKeyword']);

/** True if the compiler may compare the double with a type, which the new member need not fit. */
function hasDeclaredType(double: Node): boolean {
  if (isClass(double)) return !!double.superClass || double.implements.length > 0;
  const isStrict = (type: Node | null | undefined): boolean => !!type && !OPEN_TYPES.has(type.type);
  const { parent } = double;
  if (parent?.type === 'TSAsExpression' || parent?.type === 'TSSatisfiesExpression')
    return isStrict(parent.typeAnnotation);
  const user = wrapped(double).parent;
  switch (user?.type) {
    case 'VariableDeclarator':
      return isStrict(user.id.typeAnnotation?.typeAnnotation);
    case 'AssignmentExpression':
      return isStrict(annotationOf(user.left));
    case 'Property':
      return hasDeclaredType(user.parent);
    case 'ArrowFunctionExpression':
    case 'ReturnStatement':
      return isStrict(functionOf(double)?.returnType?.typeAnnotation);
    case 'CallExpression':
      return !isCallOf(user, SETS_REPLY);
    case 'ArrayExpression':
    case 'ExportDefaultDeclaration':
      return false;
    default:
      return true;
  }
}
