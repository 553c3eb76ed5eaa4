/**
 * Turns on the renewal of a lease that the runtime already acquires.
 *
 *     await tryAcquireLease(redis, key, { ttlMs });
 *
 *     await tryAcquireLease(redis, key, { ttlMs, renew: true, maxHoldMs: 10 * ttlMs });
 */
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import { calleeName, functionOf } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { holderOf, outcomeAt, splitCondition, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { commandAt, hasNodeOfType } from '../../../semantic/sources.ts';
import { firstCommonStatement, statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { isReassigned } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { decline, type DraftEdit } from '../../draft/index.ts';
import { append, insertIntoList, lines } from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import { writeChecks, type Checks } from './checks.ts';
import { listExits } from './deadlock.ts';
import { writeHoldLimit } from './hold-limit.ts';
import type { LeaseName } from './lease-parameter.ts';
import { matchWrap, writeWrap, type Wrap } from './section.ts';

/** @param call an acquire of the runtime, or `keepLease` */
export function matchLeaseVariable(call: CallExpression): LeaseName | null {
  const variable = holderOf(replyNode(call));
  if (!variable) return null;
  const isConstant = !isReassigned(variable);
  const isCertain = isConstant && !!calleeName(call)?.startsWith('acquire');
  return {
    name: variable.name,
    isPresentAt: (place) =>
      isCertain ||
      (outcomeAt(place, call) === true && (isConstant || functionOf(place) === functionOf(call))),
  };
}

export function turnOnRenewal(section: WorkSection, checks: Checks, names: Names): DraftEdit[] {
  const { acquire } = section;
  const command = commandAt(acquire);
  const lease = matchLeaseVariable(acquire);
  if (command?.op !== 'acquireLease' || !lease) decline('outOfScope', acquire);
  // The last argument holds the options of the acquire or, if it has none, its key.
  const last = acquire.arguments.at(-1) ?? acquire;
  const hasOptions = last.type === 'ObjectExpression';
  if (hasOptions ? last.properties.length === 0 : last !== command.keys[0]) decline('outOfScope', last);
  const wrap = matchEnd(section);
  const options = ['renew: true', ...writeHoldLimit(section, acquire)];
  const edits = hasOptions
    ? options.map((option) => insertIntoList(last.properties, Infinity, option))
    : [append(last, `, { ${options.join(', ')} }`)];
  edits.push(...writeChecks(checks, lease, names));
  if (!wrap) return edits;
  const stop = `${lease.name}${lease.isPresentAt(wrap.first) ? '.' : '?.'}letExpire();`;
  return writeWrap(wrap, lines('// Ends the renewal even if the release is skipped.', stop), edits);
}

/** Null if every path releases the lease. */
function matchEnd({ acquire, work }: WorkSection): Wrap | null {
  const declaration = statementOf(acquire);
  if (declaration?.type === 'VariableDeclaration' && declaration.kind === 'await using') return null;
  const releases = [...work.releases];
  const common = firstCommonStatement([acquire, ...releases]) ?? acquire;
  const loop = ancestorsOf(acquire).find(
    (node) => isLoop(node) && contains(common, node) && !endsOnSuccess(node, acquire),
  );
  if (loop) decline('releaseNotInFinally', loop);
  const siblings = statementsIn(common.parent) ?? [];
  const isOwnStatement = common === declaration && common.type !== 'IfStatement';
  const first =
    findFirstHeld(siblings.slice(siblings.indexOf(common) + Number(isOwnStatement)), acquire) ?? common;
  const cleanUp = first.type === 'TryStatement' && findFirstHeld(first.finalizer?.body ?? [], acquire);
  if (cleanUp && releases.some((release) => commandAt(release) && startsWith(cleanUp, release))) return null;
  // After `letExpire()`, a lease's own release sends nothing.
  const floating = releases.find(
    (release) => !commandAt(release) && release.parent?.type !== 'AwaitExpression',
  );
  return floating ? decline('releaseNotInFinally', floating) : matchWrap(first, releases);
}

const startsWith = (statement: Node, call: Node): boolean =>
  (statement.type === 'ExpressionStatement' || statement.type === 'VariableDeclaration') &&
  !hasNodeOfType(statement, 'LogicalExpression', 'ConditionalExpression') &&
  contains(statement, call);

/** The first statement that a holder runs and that may throw or leave. Tests of the lease are followed into their branch. */
function findFirstHeld(statements: readonly Node[], acquire: CallExpression): Node | undefined {
  for (const statement of statements) {
    const test =
      statement.type === 'IfStatement' && testsOf(acquire).find(({ node }) => node === statement.test);
    if (!test) {
      if (!isHarmless(statement)) return statement;
      continue;
    }
    const branch = test.isPositive ? statement.consequent : statement.alternate;
    const inner = branch && findFirstHeld(statementsIn(branch) ?? [branch], acquire);
    if (inner) return inner;
  }
  return undefined;
}

/** True for a log line, and for a declaration that calls and reads nothing. */
function isHarmless(statement: Node): boolean {
  if (statement.type === 'VariableDeclaration')
    return statement.declarations.every(({ init }) => !init || init.type === 'Literal');
  const call = statement.type === 'ExpressionStatement' ? statement.expression : null;
  const isLog = call?.type === 'CallExpression' && isLogCall(call);
  return isLog && !hasNodeOfType(call, 'AwaitExpression');
}

/** False for a loop that may acquire again, and so drop a lease that goes on renewing. */
function endsOnSuccess(loop: Node, acquire: CallExpression): boolean {
  const conditions = 'test' in loop && loop.test ? splitCondition([loop.test, true]) : [];
  const refusals = testsOf(acquire).flatMap(({ node, isPositive }) => (isPositive ? [] : node));
  if (conditions.some(([part]) => refusals.includes(part))) return true;
  return listExits(loop).some((exit) => outcomeAt(exit, acquire) === true);
}
