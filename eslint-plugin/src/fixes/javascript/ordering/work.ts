/** Finds where the work of a request begins, and whether a `finally` may end its lock. */
import { alwaysExits, ancestorsOf, contains, isJump, isLoop } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.ts';
import { descriptionOf } from '../../../project/description/lock.ts';
import { isPaired, withCallers, type Site } from '../../../project/description/sites/index.ts';
import { isLogStatement } from '../../../project/description/uses/check-branches.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { listPatterns } from '../../../project/key-search/spellings.ts';
import { isLogCall, isNamedAsLog } from '../../../semantic/effects/logging.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { isInvocation } from '../../../semantic/syntax/functions.ts';
import { outcomeAt, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { nodesIn, nodesOfType, sourceOf } from '../../../semantic/sources.ts';
import { statementOf, statementsAfter, statementsIn } from '../../../semantic/syntax/statements.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { unlessDeclined } from '../../draft/index.ts';

/** The names that refer to the variables which these statements declare. */
export const namesDeclaredBy = (statements: readonly Node[]): Node[] =>
  statements
    .flatMap((node) => sourceOf(node).getDeclaredVariables(node))
    .flatMap(({ references }) => references.map(({ identifier }) => identifier));

/** The last statement of a release: the one that sends it, or an `if` below that which alone reads its reply. */
export function endOfRelease(statement: Node): Node {
  const [next] = statementsAfter(statement);
  const reads = namesDeclaredBy([statement]).filter((name) => !contains(statement, name));
  const isTested =
    next?.type === 'IfStatement' && reads.length > 0 && reads.every((name) => contains(next, name));
  return isTested ? next : statement;
}

/** True if the statements of a release do nothing else but log. Any other work in them would run at each exit that gets the release. */
export function onlyReleases(call: Node, logs: (call: Node) => boolean = isLogCall): boolean {
  const statement = statementOf(call) ?? call;
  const isOtherWork = (node: Node): boolean =>
    isInvocation(node)
      ? !contains(node.callee, call) && !logs(node) && !isPure(node)
      : node.type === 'AssignmentExpression' || node.type === 'UpdateExpression';
  return [statement, endOfRelease(statement)]
    .flatMap(nodesIn)
    .every((node) => contains(call, node) || !isOtherWork(node));
}

/** A jump out of `finally` would discard the work's result or error. The move is never safe, so a logger may be known by its name. */
function canRunInFinally(call: Node): boolean {
  const statement = statementOf(call) ?? call;
  const end = endOfRelease(statement);
  const logs = (node: Node): boolean =>
    isLogCall(node) || (node.type === 'CallExpression' && isNamedAsLog(node));
  const isPlain =
    end.type === 'ExpressionStatement' || (end.type === 'IfStatement' && onlyReleases(call, logs));
  return isPlain && ![statement, end].flatMap(nodesIn).some(isJump);
}

/** The statements that a `finally` may get to send a release: its own, and then each one around it that does nothing else. */
export function listMovableReleases(call: Node): Node[] {
  const statements: Node[] = [];
  for (let at = canRunInFinally(call) ? statementOf(call) : null; at; at = findWrapper(at))
    statements.push(at);
  return statements;
}

/** The `if (mutex) { … }` or `try { … } catch { … }` around a release. */
function findWrapper(release: Node): Node | null {
  const block = release.parent;
  const outer = block?.parent;
  if (block?.type !== 'BlockStatement' || !outer || !statementsIn(outer.parent)) return null;
  const isAlone = block.body.every(
    (one) => one === release || one === endOfRelease(release) || onlyLogs(one),
  );
  const isGuard = outer.type === 'IfStatement' && !outer.alternate && isPure(outer.test);
  const isCaught = outer.type === 'TryStatement' && outer.block === block && !outer.finalizer;
  return isAlone && (isGuard || isCaught) && !nodesIn(outer).some(isJump) ? outer : null;
}

export function onlyLogs(statement: Node): boolean {
  if (statement.type !== 'IfStatement')
    return statementsIn(statement)?.every(onlyLogs) ?? isLogStatement(statement);
  return isPure(statement.test) && !statement.alternate && onlyLogs(statement.consequent);
}

/** The names that refer to the variables which a statement assigns. */
const namesAssignedBy = (statement: Node): Node[] =>
  nodesOfType(statement, 'AssignmentExpression').flatMap(({ left }) => readsOfName(left));

/**
 * The index after the acquire and after the test of its result; past the end if the `finally` could run without the lock.
 * @param release the statement that moves into the `finally`
 */
export function findStartOfWork(body: readonly Node[], acquires: readonly Node[], release: Node): number {
  const start = body.findIndex((statement) => acquires.some((call) => contains(statement, call)));
  const acquire = body[start];
  if (!acquire) return body.length;
  const call = acquires.find(
    (one) => one.type === 'CallExpression' && functionOf(one) === functionOf(acquire),
  );
  if (isLoop(acquire) && call?.type === 'CallExpression') return findEndOfRetries(body, start, call);
  const results = [...namesDeclaredBy([acquire]), ...namesAssignedBy(acquire)];
  const isInTry = acquire.type === 'TryStatement';
  // A `try` that has work too moves along with its acquire, if the release tests what that has returned.
  if (
    isInTry &&
    call &&
    nodesOfType(acquire.block, 'AwaitExpression').some(({ range }) => range[0] >= call.range[1])
  ) {
    const isGuarded = release.type === 'IfStatement' && results.some((name) => contains(release.test, name));
    return isGuarded ? start : body.length;
  }
  const isTest = (node: Node): boolean =>
    node.type === 'IfStatement' &&
    [...acquires, ...results].some((part) => contains(node.test, part)) &&
    alwaysExits(node.consequent);
  const test = body.findLastIndex(isTest);
  if (test >= 0) return test + 1;
  if (isInTry) return start + 1;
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

/** The index of the first statement behind a loop of attempts that only the holder reaches. */
function findEndOfRetries(body: readonly Node[], start: number, acquire: CallExpression): number {
  const loop = body[start];
  const endsOnlyWithLock =
    loop?.type === 'WhileStatement' &&
    testsOf(acquire).some(({ node, isPositive }) => node === loop.test && !isPositive) &&
    nodesOfType(loop, 'BreakStatement').length === 0;
  const index = body.findIndex(
    (one, at) => at > start && (endsOnlyWithLock || outcomeAt(one, acquire) === true),
  );
  return index < 0 ? body.length : index;
}

/** A `return` may keep the lock for a later request, as a booking does until it is paid. A `finally` would end the lock at once. */
export function mayKeepForLaterRequest(work: readonly Node[], file: OpenFile, lock: FileLock): boolean {
  const returns = (statement: Node): boolean =>
    nodesOfType(statement, 'ReturnStatement').some((exit) => functionOf(exit) === functionOf(statement));
  if (!work.some(returns)) return false;
  const sites = unlessDeclined(() => descriptionOf(file, lock, PROJECT).all) ?? [];
  return sites.some(
    (site) => site.use.role === 'release' && !withCallers(site).every(isPaired) && !isIdleWrapper(site, lock),
  );
}

/** True for a function that nothing calls, and that takes a wider key than the lock's. An earlier fix may have moved its last caller to a copy. */
function isIdleWrapper({ helper, use }: Site, { acquire }: FileLock): boolean {
  const own = acquire?.pattern;
  const isWider = (pattern: string): boolean =>
    pattern !== own && pattern.endsWith('*') && !!own?.startsWith(pattern.slice(0, -1));
  return helper?.callers.length === 0 && !helper.escape && listPatterns(use.key).every(isWider);
}

/** The commands with this effect on the lock, and the calls that have led to them. */
export const listCallsTo = (kind: 'acquire' | 'delete', { commands }: FileLock): Node[] =>
  commands.flatMap(({ command, effect }) => (effect.kind === kind ? command.callStack : []));

/** A node and those of its ancestors that lie below `root`. */
export const listPathIn = (root: Node, node: Node): Node[] =>
  [node, ...ancestorsOf(node)].filter((one) => one !== root && contains(root, one));
