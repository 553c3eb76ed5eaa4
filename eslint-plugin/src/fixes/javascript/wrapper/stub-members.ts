/** Adds a method to a hand-written double. The method reaches the double's stubs through `this`, so it also sees those that a test replaces. */
import { sourceOf, textOf } from '../../../semantic/sources.ts';
import { isOptional } from '../../../semantic/syntax/functions.ts';
import type { CallExpression, TSESTree } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { endOfLine } from '../import/text.ts';
import { append, block, indent, insertAfter, insertAt, lines, replaceRange } from '../text/edits.ts';
import type { Member } from '../../../project/description/tests/stubs.ts';
import { isUsedByApplication } from '../../../project/description/tests/test-files.ts';

/** Null if the double cannot take another member. */
export function addMethod(beside: Member, code: string): DraftEdit[] | null {
  const { parent } = beside;
  if (isUsedByApplication(beside)) return null;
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
  // The new method takes its token before an optional parameter, and one key in place of a list.
  if (params.some(isOptional) || call.arguments.some(({ type }) => type === 'ArrayExpression')) return null;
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
