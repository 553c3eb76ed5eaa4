/** Finds where the work of a request begins, and whether a `finally` may end its lock. */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import { descriptionOf } from '../../../project/description/lock.js';
import { isPaired, withCallers } from '../../../project/description/sites/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { functionOf } from '../../../semantic/syntax/ast.js';
import { PROJECT } from '../../../semantic/reach.js';
import { nodesOfType, sourceOf } from '../../../semantic/sources.js';
import type { Node } from '../../../support/types.js';
import { catchObstacle, Obstacle } from '../../plan/draft.js';

/** The names that refer to the variables which these statements declare. */
export const referencesTo = (statements: readonly Node[]): Node[] =>
  statements
    .flatMap((node) => sourceOf(node).getDeclaredVariables(node))
    .flatMap(({ references }) => references.map(({ identifier }) => identifier));

/** The index after the acquire and after the test of its result; past the end if the `finally` could run without the lock. */
export function findStartOfWork(body: readonly Node[], acquires: readonly Node[]): number {
  const start = body.findIndex((statement) => acquires.some((call) => contains(statement, call)));
  const acquire = body[start];
  if (!acquire) return body.length;
  const results = referencesTo([acquire]);
  const isTest = (node: Node): boolean =>
    node.type === 'IfStatement' &&
    [...acquires, ...results].some((part) => contains(node.test, part)) &&
    alwaysExits(node.consequent);
  const test = body.findLastIndex(isTest);
  if (test >= 0) return test + 1;
  // Without a test, the acquire has to throw when it is refused.
  const isPlain =
    acquire.type === 'VariableDeclaration' ||
    (acquire.type === 'ExpressionStatement' && acquire.expression.type === 'AwaitExpression');
  return isPlain &&
    results.every(({ parent }) =>
      /^(?:VariableDeclarator|MemberExpression|CallExpression)$/.test(parent?.type ?? ''),
    )
    ? start + 1
    : body.length;
}

/** A `return` may keep the lock for a later request, as a booking does until it is paid. A `finally` would end the lock at once. */
export function mayKeepForLaterRequest(work: readonly Node[], file: OpenFile, lock: FileLock): boolean {
  const returns = (statement: Node): boolean =>
    nodesOfType(statement, 'ReturnStatement').some((exit) => functionOf(exit) === functionOf(statement));
  if (!work.some(returns)) return false;
  const sites = catchObstacle(() => descriptionOf(file, lock, PROJECT).all);
  return (
    !(sites instanceof Obstacle) &&
    sites.some((site) => site.use.role === 'release' && !withCallers(site).every(isPaired))
  );
}

/** The commands with this effect on the lock, and the calls that have led to them. */
export const listCallsTo = (kind: 'acquire' | 'delete', { commands }: FileLock): Node[] =>
  commands.flatMap(({ command, effect }) => (effect.kind === kind ? command.callStack : []));
