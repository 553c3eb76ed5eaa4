/**
 * Reduces the copy of a wrapper for one key or a list of them to what it does for one key.
 *
 *     const keys = Array.isArray(key) ? key : [key];
 *     if (keys.length === 0) return;
 *     await redis.del(...keys);                            await releaseLease(redis, key, token);
 */
import { contains } from 'lockproof-engine/syntax';
import { isCondition } from '../../../semantic/reply-uses.js';
import { fileOf, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import {
  branchOf,
  formOf,
  isSkipped,
  truthOf,
  type StringArgument,
} from '../../../semantic/string-argument.js';
import { bindingOf, readsOf, variableNamed, writesOf } from '../../../semantic/variables.js';
import type { CallExpression, Node, Range, Variable } from '../../../support/types.js';
import { applyEdits, normalizeEdits } from '../../plan/apply.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { removeWithComments } from '../text/comments.js';
import { replace, statementsIn, withParentheses } from '../text/edits.js';
import { layoutOf } from '../text/layout.js';

/**
 * @param key the name of the copy's parameter
 * @param rewritten the edits that make `command` atomic, which the result includes
 */
export function reduceToOneKey(
  argument: StringArgument,
  key: string,
  command: CallExpression,
  rewritten: readonly DraftEdit[],
): DraftEdit[] {
  const { fn, variable: parameter } = argument;
  const nodes = nodesIn(fn.body);
  const holdsKey = (variable: Variable): boolean =>
    readsOf(variable).length > 0 &&
    readsOf(variable).every((read) => formOf(read, argument) ?? isSkipped(read, argument));
  const locals = nodes.flatMap((node) =>
    node.type === 'VariableDeclarator' ? (bindingOf(node.id) ?? []) : [],
  );
  const holders = [parameter, ...locals.filter(holdsKey)];
  const reads = new Set(holders.flatMap(readsOf));
  const onlyWrites = (statement: Node): boolean => {
    const target = findTarget(statement);
    return !!target && holders.some((holder) => holder === bindingOf(target));
  };
  let edits = [...rewritten];
  const dropped: Node[] = [];
  const put = (edit: DraftEdit): void => {
    edits = [
      ...edits.filter(({ range }) => !isWithin(range, edit.range) || !overlaps(range, edit.range)),
      edit,
    ];
  };
  // Inner nodes come first, so that the text of a branch has their edits.
  for (const node of nodes.toSorted((a, b) => a.range[1] - b.range[1] || b.range[0] - a.range[0])) {
    if (contains(command, node)) continue;
    const isListed = !!statementsIn(node.parent);
    const kept = node.type === 'IfStatement' && !isListed ? undefined : findKeptPart(node, argument);
    const code = kept && !onlyWrites(kept) ? writePart(node, kept, edits) : '';
    if (kept && code) {
      put({ path: fileOf(node).path, range: node.range, text: code });
      dropped.push(...nodesIn(node).filter((one) => !contains(kept, one)));
    }
    if (isListed && ((kept !== undefined && !code) || onlyWrites(node) || isSkipped(node, argument))) {
      put(removeWithComments(node));
      dropped.push(...nodesIn(node));
    }
    const form = reads.has(node) && formOf(node, argument);
    if (form === 'list') put(replace(node, `[${key}]`));
    else if (form && textOf(node) !== key) put(replace(node, key));
  }
  const { commands } = fileOf(fn).facts();
  const needless = [
    ...commands.flatMap(({ call }) => (call === command ? [] : call)),
    ...holders.flatMap(writesOf).map(({ identifier }) => identifier),
    ...[...reads].filter((read) => !formOf(read, argument)),
  ];
  if (needless.some((node) => contains(fn.body, node) && !dropped.includes(node)))
    decline('severalKeys', command);
  return edits;
}

const isWithin = ([start, end]: Range, [from, to]: Range): boolean => from <= start && end <= to;

const overlaps = ([start, end]: Range, [from, to]: Range): boolean => start < to && from < end;

/** The name that a statement declares or assigns, if that is all it does. */
function findTarget(statement: Node): Node | null {
  if (statement.type === 'VariableDeclaration')
    return statement.declarations.length === 1 ? statement.declarations[0].id : null;
  return statement.type === 'ExpressionStatement' && statement.expression.type === 'AssignmentExpression'
    ? statement.expression.left
    : null;
}

/** What remains of a choice: null for nothing, undefined if the node stays. */
function findKeptPart(node: Node, argument: StringArgument): Node | null | undefined {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') return branchOf(node, argument);
  if (node.type !== 'LogicalExpression' || !isCondition(node)) return undefined;
  const isNeutral = (operand: Node): boolean => truthOf(operand, argument) === (node.operator === '&&');
  return isNeutral(node.left) ? node.right : isNeutral(node.right) ? node.left : undefined;
}

/** The edited text of an operand, or of a branch without its braces. */
function writePart(choice: Node, part: Node, edits: readonly DraftEdit[]): string {
  const source = sourceOf(part);
  const isBranch = choice.type === 'IfStatement';
  // An edit that adds braces starts at the token before the branch.
  const [start, end] = isBranch
    ? [source.getTokenBefore(part)?.range[1] ?? part.range[0], part.range[1]]
    : withParentheses(part);

  const own = edits.filter(({ range }) => isWithin(range, [start, end]));
  const relative = normalizeEdits(
    own.map(({ range, text }) => ({ range: [range[0] - start, range[1] - start], text })),
  );
  const shadows =
    part.type === 'BlockStatement' &&
    source.getScope(part).variables.some(({ name }) => variableNamed(choice, name));
  if (!relative || shadows) decline('severalKeys', choice);
  const code = applyEdits(source.text.slice(start, end), relative).trim();
  return isBranch && code.startsWith('{')
    ? code
        .slice(1, -1)
        .trim()
        .replaceAll(`\n${layoutOf(part).indent}`, '\n')
    : code;
}
