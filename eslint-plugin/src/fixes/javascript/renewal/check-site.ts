/**
 * Places one check of the lease.
 *
 *     await save(await load());       const result = await load();
 *                                     lease.throwIfLost();
 *                                     await save(result);
 */
import { ancestorsOf, contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import { listPathIn } from '../ordering/work.ts';
import type { LateWrite } from '../../../locks/work/outline.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { conditionsOf } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { bindingOf, isReassigned } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import {
  declareBefore,
  indent,
  indentRange,
  insertBefore,
  lines,
  replaceRange,
  withParentheses,
} from '../text/edits.ts';
import type { Names } from '../text/names.ts';

export interface CheckSite {
  /** A statement, or the body of an arrow function. */
  readonly place: Node;
  /** An `await` in it that has to move in front of the check. */
  readonly read?: Node;
}

const SIMPLE_STATEMENTS = ['ExpressionStatement', 'ReturnStatement', 'VariableDeclaration'];

const isArrowBody = (node: Node): boolean =>
  node.parent?.type === 'ArrowFunctionExpression' && node.parent.body === node;

const takesStatement = (node: Node): boolean =>
  !!statementsIn(node.parent) || node.type === 'ExpressionStatement' || node.type === 'ReturnStatement';

/** The innermost place for `insertStatement` around a node. */
export const findInsertionPlace = (node: Node): Node =>
  [node, ...ancestorsOf(node)].find((one) => takesStatement(one) || isArrowBody(one)) ?? node;

/** True if a node runs only under a condition that lies within `root`. */
export const isConditionalIn = (root: Node, node: Node): boolean =>
  listPathIn(root, node).some((one) => conditionsOf(one).length > 0);

/** True if the lease may be lost between a check in front of a statement and a write within it: in a loop, or at an earlier wait. */
export const waitsBetween = (place: Node, site: Node, waits: Iterable<Node>): boolean =>
  ancestorsOf(site).some((node) => isLoop(node) && contains(place, node)) ||
  // An `await` around the write itself is that of an earlier iteration.
  [...waits].some((wait) => contains(place, wait) && wait.range[1] <= site.range[1] && !contains(wait, site));

/** @param edited the nodes with other edits; an `await` around one of them cannot move */
export function matchCheckBefore({ site, wait }: LateWrite, edited: readonly Node[]): CheckSite | null {
  const statement = [site, ...ancestorsOf(site)].find(takesStatement) ?? site;
  for (const place of [statement, findInsertionPlace(site)])
    if (!contains(place, wait) || !waitsBetween(place, site, [wait])) return { place };
  const mayMove = mayRunFirst(wait, statement) && !edited.some((node) => contains(wait, node));
  return mayMove ? { place: statement, read: wait } : null;
}

/** True if a statement always evaluates the read, and nothing before it could tell that it has moved. */
function mayRunFirst(read: Node, statement: Node): boolean {
  const maySkip = (node: Node): boolean =>
    isFunction(node) || node.type === 'ChainExpression' || node.type === 'LogicalExpression';
  const isConditional = isConditionalIn(statement, read) || listPathIn(statement, read).some(maySkip);
  const isAffected = nodesIn(statement).some((node) => {
    const variable = bindingOf(node);
    return node.range[1] <= read.range[0] && (!isPure(node) || (!!variable && isReassigned(variable)));
  });
  const isSimple = SIMPLE_STATEMENTS.includes(statement.type) && !!statementsIn(statement.parent);
  return read.type === 'AwaitExpression' && isSimple && !isConditional && !isAffected;
}

export function writeCheck({ place, read }: CheckSite, check: string, names: Names): DraftEdit[] {
  if (!read) return insertStatement(place, check);
  const name = names.declare(functionOf(place) ?? place, 'result', 'value');
  return [
    insertBefore(place, lines(`const ${name} = ${textOf(read)};`, check)),
    replaceRange(read, withParentheses(read), name),
  ];
}

/** Inserts code in front of a statement or an arrow function's body. A branch or loop body without braces gets them. */
export function insertStatement(place: Node, code: string): DraftEdit[] {
  if (statementsIn(place.parent) ?? isArrowBody(place)) return declareBefore(place, code);
  return addBraces(place, [code], []);
}

export function addBraces(statement: Node, before: readonly string[], after: readonly string[]): DraftEdit[] {
  const { parent = statement, range } = statement;
  const previous = sourceOf(statement).getTokenBefore(statement) ?? statement;
  const next = sourceOf(statement).getTokenAfter(statement, { includeComments: true });
  const [end, space] = next?.value === 'else' ? [next.range[0], ' '] : [range[1], ''];
  return [
    replaceRange(parent, [previous.range[1], range[0]], lines(' {', ...before.map(indent), '\t')),
    ...(previous.loc.end.line === statement.loc.start.line ? indentRange(statement, range) : []),
    replaceRange(parent, [range[1], end], lines('', ...after.map(indent), `}${space}`)),
  ];
}
