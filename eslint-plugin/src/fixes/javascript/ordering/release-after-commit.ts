/** Swaps a release with the commit that directly follows it, or a transaction with the lock call that is its whole body. */
import { contains } from 'lockproof-engine/syntax';
import { nodesOfType, sourceOf } from '../../../semantic/sources.ts';
import { nextStatement, onlyStatementOf, statementOf } from '../../../semantic/syntax/statements.ts';
import type { Node, Range, TSESTree } from '../../../support/types.ts';
import { tag, type Draft, type DraftEdit } from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import { namesDeclaredBy } from './work.ts';

export function releaseAfterCommit({ node, finding }: FixRequest): Draft | null {
  const commit = finding?.details?.counterpart;
  const edits = commit && (contains(commit, node) ? swapCalls(commit, node) : swapStatements(node, commit));
  return edits
    ? { title: 'releaseAfterCommit', edits: tag('other', edits), caveats: [{ change: 'holdsLonger' }] }
    : null;
}

function swap(at: Node, first: Range, second: Range): DraftEdit[] {
  const { text } = sourceOf(at);
  return [
    { range: first, text: text.slice(...second) },
    { range: second, text: text.slice(...first) },
  ];
}

function swapStatements(release: Node, commit: Node): DraftEdit[] | null {
  const [first, second] = [statementOf(release), statementOf(commit)];
  // A `withLock` call contains the work too.
  if (first?.type !== 'ExpressionStatement' || second?.type !== first.type || callbackOf(release))
    return null;
  const next = nextStatement(first);
  const last = next && setsFlag(next) ? next : first;
  return nextStatement(last) === second ? swap(first, [first.range[0], last.range[1]], second.range) : null;
}

/** Matches the `isReleased = true` that keeps a `catch` from releasing again. It moves with its release. */
const setsFlag = (statement: Node): boolean =>
  statement.type === 'ExpressionStatement' &&
  statement.expression.type === 'AssignmentExpression' &&
  statement.expression.right.type === 'Literal';

function callbackOf(call: Node): TSESTree.ArrowFunctionExpression | null {
  const last = call.type === 'CallExpression' ? call.arguments.at(-1) : null;
  return last?.type === 'ArrowFunctionExpression' && !last.returnType && !last.typeParameters ? last : null;
}

function swapCalls(transaction: Node, lock: Node): DraftEdit[] | null {
  const [outer, inner] = [callbackOf(transaction), callbackOf(lock)];
  if (!outer || !inner || onlyCallOf(outer.body) !== lock || inner.params.length > 0) return null;
  const head = (call: Node, callback: Node): Range => [call.range[0], callback.range[0]];
  const needsTransaction = namesDeclaredBy([outer]).some((handle) => !contains(inner.body, handle));
  const waitsInHead = nodesOfType(transaction, 'AwaitExpression').some(
    (wait) => wait.range[0] < outer.range[0] || (contains(lock, wait) && wait.range[0] < inner.range[0]),
  );
  if (needsTransaction || waitsInHead) return null;
  return [
    ...swap(lock, head(transaction, outer), head(lock, inner)),
    ...swap(lock, rangeOfParameters(outer), rangeOfParameters(inner)),
  ];
}

/** The range between `async` and the arrow. */
function rangeOfParameters(fn: TSESTree.ArrowFunctionExpression): Range {
  const source = sourceOf(fn);
  const first = source.getFirstToken(fn, Number(fn.async));
  const arrow = source.getTokenBefore(fn.body, ({ value }) => value === '=>');
  return [first?.range[0] ?? fn.range[0], arrow?.range[0] ?? fn.body.range[0]];
}

function onlyCallOf(node: Node | null | undefined): Node | null | undefined {
  if (node?.type === 'BlockStatement') return onlyCallOf(onlyStatementOf(node));
  if (node?.type === 'ExpressionStatement')
    return node.expression.type === 'AwaitExpression' ? node.expression.argument : null;
  return node?.type === 'ReturnStatement' || node?.type === 'AwaitExpression'
    ? onlyCallOf(node.argument)
    : node;
}
