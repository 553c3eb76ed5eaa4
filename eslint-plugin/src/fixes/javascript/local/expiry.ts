/** Sets the key and its TTL in one command. */
import { contains } from 'lockproof-engine/syntax';
import type { LockCall } from '../../../locks/index.ts';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import { calleeName, functionOf, isOptionalChain, unwrap } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import {
  conditionsAround,
  holderOf,
  isCondition,
  isEquality,
  isPresenceAt,
  otherOperand,
  readsOfReply,
  splitCondition,
  testsOf,
  widenTest,
} from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import { bindingOf, isReassigned, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { decline, doubtsAt, tag, type Caveat, type Draft, type DraftEdit } from '../../draft/index.ts';
import { doubtAboutNx, identifyClient, onlyForwards, repliesWithBooleans } from '../command/client.ts';
import { unitOfExpire } from '../command/operands.ts';
import { listTriesAround } from '../../../project/description/errors.ts';
import { dropComments, removeWithNote } from '../text/comments.ts';
import {
  operandText,
  prepend,
  removeAfter,
  removeStatement,
  replace,
  replaceOperand,
  replaceRange,
  stringLiteral,
  withParentheses,
  writeCall,
} from '../text/edits.ts';
import { mayChangeBefore, mayThrowAt } from './early-reads.ts';
import { spellingOf, writeLockOptions } from './options.ts';

export function mergeExpiry(acquire: LockCall, { command, call, isSentElsewhere }: LockCall): Draft | null {
  if (!command || isSentElsewhere) decline('sentElsewhere', call);
  identifyClient(command);
  const [fn, helper] = [functionOf(acquire.call), functionOf(call)];
  // A helper sets the TTL of other keys too, so its call goes instead.
  const wrappers =
    fn && helper && fn !== helper && onlyForwards(helper, command)
      ? nodesOfType(fn, 'CallExpression').filter(({ callee }) => targetOf(callee) === helper)
      : [];
  const statement = replyNode(wrappers[0] ?? call).parent;
  const ttl =
    wrappers.length <= 1 && command.args.length === 1 ? liftOperand(command.args[0], wrappers) : null;
  const unit = unitOfExpire(calleeName(call));
  if (!ttl || !unit || !isPure(ttl)) return null;
  if (statement?.type !== 'ExpressionStatement' || functionOf(statement) !== fn) return null;
  if (isDeclaredLater(ttl, acquire.call) || mayChangeBefore(ttl, acquire.call, statement))
    decline('outOfScope', ttl);
  // Only a check between the two commands may have shown that there is a TTL.
  if (isTypeScript(ttl) && mayHaveType(ttl, 'empty') && !isPresenceAt(acquire.call, textOf(ttl), true))
    return null;
  // An EXPIRE under another condition than success may be skipped on purpose.
  const tests = testsOf(acquire.call).map(({ node }) => node);
  const onlyTestsReply = (node: Node): boolean =>
    tests.includes(node) ||
    (node.type === 'LogicalExpression' && [node.left, node.right].every(onlyTestsReply));
  const others = conditionsAround(statement)
    .filter(([condition]) => condition.range[1] >= acquire.call.range[1])
    .flatMap(splitCondition)
    .filter(([condition]) => !onlyTestsReply(condition));
  if (others.length > 0) return null;
  const set = setWithTtl(acquire, unit, ttl);
  if (!set) return null;
  const mayFail =
    mayThrowAt(ttl, acquire.call) || (isHandledApart(statement, acquire.call) && !isPositiveInteger(ttl));
  const caveats = [...set.caveats, ...doubtsAt('ttlFailsAcquire', mayFail ? [call] : [])];
  return {
    title: 'setWithExpiry',
    edits: tag('mergeAcquire', [...set.edits, removeExpire(statement, acquire.call)]),
    caveats,
  };
}

const isDeclaredLater = (ttl: Node, acquire: Node): boolean =>
  variablesIn(ttl).some(({ identifiers }) =>
    identifiers.some((name) => name.range[0] > acquire.range[0] && functionOf(name)),
  );

/** True if a `catch` takes an error of the EXPIRE, such as for a TTL that is no integer, but would not take that of the acquire. */
const isHandledApart = (expire: Node, acquire: Node): boolean =>
  listTriesAround(expire).some((region) => region.handler && !contains(region, acquire));

const isPositiveInteger = (ttl: Node): boolean => /^[1-9]\d*$/.test(identityOf(evaluateString(ttl)));

const NAMES_EXPIRY = /expir|\bTTL\b|过期/i;

/** Also removes the `if`, `else`, `try` or `finally` that held nothing else. */
function removeExpire(statement: Node, acquire: Node): DraftEdit {
  const siblings = statementsIn(statement.parent);
  const branch = siblings?.length === 1 ? statement.parent : statement;
  const owner = branch?.parent;
  if (owner?.type === 'TryStatement' && owner.finalizer === branch && owner.handler)
    return removeAfter(owner.handler);
  if (owner?.type === 'TryStatement' && owner.block === branch)
    return owner.finalizer ? decline('expiryApart', owner) : removeExpire(owner, acquire);
  if (owner?.type === 'IfStatement' && owner.alternate === branch) return removeAfter(owner.consequent);
  const isWhole = owner?.type === 'IfStatement' && !owner.alternate && !contains(owner, acquire);
  const removed = isWhole && statementsIn(owner.parent) ? owner : statement;
  if (!statementsIn(removed.parent)) decline('expiryApart', statement);
  return removeWithNote(removed, NAMES_EXPIRY) ?? dropComments(removeStatement(removed));
}

const DEFAULT_TTL_SECONDS = 600;

export function addExpiry(acquire: LockCall): Draft | null {
  const set = acquire.command?.op === 'script' ? null : setWithTtl(acquire, 's', DEFAULT_TTL_SECONDS);
  return (
    set && {
      title: 'setWithLimit',
      edits: tag('other', set.edits),
      caveats: [...set.caveats, { change: 'addsTtl' }],
    }
  );
}

function setWithTtl(
  { command, call, isSentElsewhere }: LockCall,
  unit: 'ms' | 's',
  ttl: Node | number,
): { edits: DraftEdit[]; caveats: Caveat[] } | null {
  if (!command || isSentElsewhere) decline('sentElsewhere', call);
  const { receiver, keys, value, options, op } = command;
  const { library, certainty } = identifyClient(command);
  // Other clients silently ignore options in a foreign spelling, which would drop NX.
  const spelling = spellingOf(library ?? (calleeName(call) === 'setNX' ? 'node-redis' : 'ioredis'));
  if (!receiver || !value || !spelling || isOptionalChain(call)) return null;
  const written = writeLockOptions(call, spelling, unit, ttl);
  const caveats = certainty === 'guessed' ? [doubtAboutNx(command)] : [];
  const [, , only, another] = call.arguments;
  if (op === 'set')
    return options.spelling === spelling && options.nx && !options.get && !options.hidden && only && !another
      ? { caveats, edits: [replace(only, written)] }
      : null;
  const reply = replyNode(call);
  if (op !== 'setnx' || reply.type !== 'AwaitExpression') return null;
  const set = writeCall(`${operandText(receiver)}.set`, [...keys.map(textOf), textOf(value), written]);
  const variable = holderOf(reply);
  const type = variable?.identifiers[0]?.typeAnnotation?.typeAnnotation.type ?? 'TSAnyKeyword';
  const tests =
    variable && (isReassigned(variable) || (type !== 'TSAnyKeyword' && type !== 'TSUnknownKeyword'))
      ? [null]
      : readsOfReply(call).map(adaptTest);
  if (tests.every((edits) => edits !== null))
    return { caveats, edits: [replace(call, set), ...tests.flat()] };
  const oldReply = repliesWithBooleans(command) ? `(await ${set}) !== null` : `(await ${set}) ? 1 : 0`;
  return { caveats, edits: [replaceOperand(reply, oldReply)] };
}

/** SET replies `'OK'` or null where SETNX replied 1 or 0. Null if the reply is more than tested. */
export function adaptTest(read: Node): DraftEdit[] | null {
  if (isCondition(read)) return [];
  const other = isEquality(read.parent) ? unwrap(otherOperand(read.parent, read)) : null;
  if (other?.type !== 'Literal' || !/^(?:[01]|true|false)$/.test(other.raw)) return null;
  const { parent } = read;
  const both = parent?.parent;
  // Code for several clients tests for 1 and for true, which SET no longer tells apart.
  if (both?.type === 'LogicalExpression' && both.right === parent && repeatsTest(both.left, read))
    return [replaceRange(both, [withParentheses(both.left)[1], both.range[1]], '')];
  if (other.value || !isEquality(parent) || parent.left !== read || !parent.operator.startsWith('='))
    return [replace(other, other.value ? stringLiteral(read, 'OK') : 'null')];
  return [prepend(parent, '!'), replaceRange(read, [withParentheses(read)[1], parent.range[1]], '')];
}

const repeatsTest = (earlier: Node, read: Node): boolean =>
  nodesIn(earlier).some(
    (other) =>
      !!bindingOf(other) &&
      bindingOf(other) === bindingOf(read) &&
      widenTest(other).node === earlier &&
      widenTest(other).isPositive === widenTest(read).isPositive,
  );
