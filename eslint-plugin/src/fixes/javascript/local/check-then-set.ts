/**
 * Turns a check for the key and a plain SET into one SET with NX.
 *
 *     if (await redis.get(key)) return;              const acquired = await redis.set(key, '1', 'EX', 30, 'NX');
 *     await redis.set(key, '1', 'EX', 30);           if (!acquired) return;
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { mayBeList } from '../../../project/description/uses/key-operands.ts';
import type { LockCall } from '../../../locks/calls.ts';
import {
  declaresOne,
  findAwaitingStatement,
  isLogStatement,
} from '../../../project/description/uses/check-branches.ts';
import { functionOf, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { isInTryHandler, resultsOf } from '../../../semantic/syntax/functions.ts';
import { isNamedAsLog } from '../../../semantic/effects/logging.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import {
  readsOfReply,
  testsOf,
  testsPresence,
  widenTest,
  type Test,
} from '../../../semantic/flow/reply-uses.ts';
import { commandAt, nodesIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { nextStatement, statementsIn, statementStartingWith } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../support/types.ts';
import { caveatAt, tag, type Caveat, type Draft, type DraftEdit } from '../../draft/index.ts';
import { doubtAboutNx, hasSpread, identifyClient } from '../command/client.ts';
import { namesDeclaredBy } from '../ordering/work.ts';
import { lines, operandText, prepend, removeStatement, replace, writeCall } from '../text/edits.ts';
import { Names } from '../text/names.ts';
import { mayThrowAt, readsSharedState } from './early-reads.ts';
import { writeCallOfNxMethod } from './nx-method.ts';
import { spellingOf, writeLockOptions } from './options.ts';
import { matchSetWrapper, writeSetIfAbsent } from './set-if-absent.ts';

interface Check {
  /** The statement that sends it, which may be the branch. */
  readonly first: Node;
  readonly branch: TSESTree.IfStatement;
  /** Positive if it holds while the lock is busy. */
  readonly test: Test;
}

export function mergeCheckIntoSet(
  { call, command: written }: LockCall,
  { call: sent }: LockCall,
): Draft | null {
  const read = findCallBeside(sent, call);
  const [check, statement] = [matchCheck(read), findAwaitingStatement(call)];
  if (!check || !statement) return null;
  const { first, branch, test } = check;
  // The SET may open a `try`, which it then leaves.
  const opened = statement.parent.parent;
  const isFirstInTry =
    opened?.type === 'TryStatement' && opened.block.body[0] === statement && opened.block.body.length > 1;
  const between = listStatementsBetween(check, isFirstInTry ? opened : statement);
  const moved = (between ?? []).reduceRight<Node[]>(
    (later, node) => (isReadBy([call, ...later], node) ? [node, ...later] : later),
    [],
  );
  // A declaration that leaves its block may clash with a name outside it.
  if (!between || (!test.isPositive && moved.length > 0)) return null;
  const names = new Names();
  const name = names.declare(branch.parent, 'acquired');
  const acquire = writeAcquire(call, written, names);
  if (!acquire) return null;
  const code = lines(...moved.map(textOf), `const ${name} = await ${acquire.code};`);
  // An error of the SET or of its operands no longer reaches the handler, and a refused request now evaluates the operands too.
  const leavesHandler = isFirstInTry && !!opened.handler;
  // An error of a statement that now follows the SET would leave the lock held.
  const mayThrow = [...between, ...call.arguments].some((part) => mayThrowAt(part, read));
  const dropsHelper = acquire.isWrapped || !asksForKey(read);
  return {
    title: 'addNx',
    caveats: [
      ...(leavesHandler ? [caveatAt('setLeavesTry', call)] : []),
      ...(mayThrow || between.some(readsSharedState) ? [caveatAt('setComesFirst', call)] : []),
      ...(dropsHelper ? [caveatAt('dropsCheckHelper', call)] : []),
      ...acquire.doubts,
    ],
    edits: names.finish(
      tag('mergeAcquire', [
        ...acquire.edits,
        first === branch ? prepend(branch, lines(code, '')) : replace(first, code),
        replace(test.node, test.isPositive ? `!${name}` : name),
        ...[...moved, statement].map((node) => removeStatement(node)),
      ]),
    ).edits,
  };
}

interface Acquire {
  readonly code: string;
  readonly edits: readonly DraftEdit[];
  /** True if a function of the project sends the SET. */
  readonly isWrapped: boolean;
  /** Why the client may ignore NX. */
  readonly doubts: readonly Caveat[];
}

/** Uses the project's own method for SET NX, or else a copy of the wrapper, or else the client. */
function writeAcquire(call: CallExpression, written: RedisCommand | null, names: Names): Acquire | null {
  const own = writeCallOfNxMethod(call);
  if (own) return { code: own, edits: [], isWrapped: true, doubts: [] };
  const wrapper = matchSetWrapper(call);
  const command = wrapper?.command ?? written;
  if (!command) return null;
  const { library, certainty } = identifyClient(command);
  const { receiver, keys, value } = command;
  const { ttl, hidden, xx, get } = command.options;
  const spelling = spellingOf(library);
  if (!spelling || !receiver || !value || isOptionalChain(command.call)) return null;
  if (!ttl || ttl.unit === 'unix' || hidden || xx || get) return null;
  const options = writeLockOptions(command.call, spelling, ttl.unit, ttl.node);
  const set = writeCall(`${operandText(receiver)}.set`, [...keys.map(textOf), textOf(value), options]);
  return {
    ...(wrapper ? writeSetIfAbsent(wrapper, call, set, names) : { code: set, edits: [] }),
    isWrapped: !!wrapper,
    doubts: certainty === 'traced' ? [] : [doubtAboutNx(command)],
  };
}

/** The check itself, or the one call of its helper in the function of the SET. */
function findCallBeside(check: CallExpression, set: CallExpression): CallExpression {
  const helper = functionOf(check);
  if (!helper || helper === functionOf(set)) return check;
  const calls = nodesOfType(functionOf(set) ?? set, 'CallExpression');
  const [only = check, another] = calls.filter(({ callee }) => targetOf(callee) === helper);
  return another ? check : only;
}

function matchCheck(call: CallExpression): Check | null {
  const [read, another] = readsOfReply(call);
  if (!read || another || !(asksForKey(call) || returnsPresence(targetOf(call.callee)))) return null;
  const [test, first] = [widenTest(read), statementStartingWith(replyNode(call))];
  const branch = test.node.parent;
  if (!first || branch?.type !== 'IfStatement') return null;
  const isAdjacent = first === branch || (declaresOne(first) && nextStatement(first) === branch);
  return isAdjacent ? { first, branch, test } : null;
}

/** True for an EXISTS of one key, and for a GET whose reply is only tested. */
function asksForKey(call: CallExpression): boolean {
  const { op, keys = [] } = commandAt(call) ?? {};
  const isOneKey = keys.length === 1 && !hasSpread(call) && !keys.some(mayBeList);
  return isOneKey && (op === 'exists' || (op === 'get' && readsOfReply(call).every(testsPresence)));
}

/** True for a helper such as `isLocked()` that sends one such command, and otherwise at most logs its error. */
function returnsPresence(fn: FunctionNode | null): boolean {
  const calls = (fn ? nodesIn(fn.body) : []).filter((node) => node.type === 'CallExpression');
  const command = calls.find(asksForKey);
  if (!fn || !command) return false;
  const tests = testsOf(command).flatMap(({ node, isPositive }) => (isPositive ? node : []));
  return (
    calls.every((call) => contains(call, command) || isPure(call) || isNamedAsLog(call)) &&
    resultsOf(fn).every(
      (result) => tests.includes(result) || (isInTryHandler(result) && result.type === 'Literal'),
    )
  );
}

/** Null if more than logs and pure declarations stand between the check and the SET. */
function listStatementsBetween({ branch, test }: Check, end: Node): Node[] | null {
  if (test.isPositive && (branch.alternate || !alwaysExits(branch.consequent))) return null;
  const siblings = statementsIn(test.isPositive ? branch.parent : branch.consequent) ?? [];
  const between = siblings.slice(siblings.indexOf(branch) + 1, siblings.indexOf(end));
  const isInert = (node: Node): boolean =>
    node.type === 'VariableDeclaration' ? isPure(node) : isLogStatement(node);
  return siblings.includes(end) && end.range[0] > branch.range[0] && between.every(isInert) ? between : null;
}

const isReadBy = (users: readonly Node[], declaration: Node): boolean =>
  namesDeclaredBy([declaration]).some((read) => users.some((user) => contains(user, read)));
