/** Sets the key and its TTL in one command. */
import type { LockCall } from '../../../locks/index.js';
import { calleeName, functionOf, isOptionalChain, unwrap } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { statementsIn } from '../../../semantic/statements.js';
import type { Node } from '../../../support/types.js';
import { decline, type Draft, type DraftEdit } from '../../plan/draft.js';
import { targetOf } from '../../../semantic/definitions.js';
import {
  conditionsOf,
  holderOf,
  isCondition,
  isEquality,
  otherOperand,
  isPresenceAt,
  readsOfReply,
  splitCondition,
  testsOf,
  widenTest,
} from '../../../semantic/reply-uses.js';
import { isTypeScript, nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import { evaluateString, identityOf } from '../../../semantic/strings.js';
import { mayHaveType } from '../../../semantic/types.js';
import { bindingOf, isReassigned } from '../../../semantic/variables.js';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { identifyClient, onlyForwards, repliesWithBooleans } from '../command/client.js';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.js';
import { removeExpiryStatement } from '../text/comments.js';
import { isPure } from '../../../semantic/purity.js';
import {
  writeCall,
  operandText,
  prepend,
  replace,
  replaceOperand,
  replaceRange,
  stringLiteral,
  withParentheses,
} from '../text/edits.js';
import { mayChangeBefore, mayThrowAt } from './early-reads.js';
import { writeLockOptions, spellingOf } from './options.js';

export function mergeExpiry(acquire: LockCall, { command, call, isSentElsewhere }: LockCall): Draft | null {
  if (!command || isSentElsewhere) decline('sentElsewhere', call);
  identifyClient(command);
  const [fn, helper] = [functionOf(acquire.call), functionOf(call)];
  // A helper sets the TTL of other keys too, so its call goes instead.
  const wrappers =
    fn && helper && fn !== helper && onlyForwards(helper, command)
      ? nodesIn(fn)
          .filter((node) => node.type === 'CallExpression')
          .filter(({ callee }) => targetOf(callee) === helper)
      : [];
  const statement = replyNode(wrappers[0] ?? call).parent;
  const ttl =
    wrappers.length <= 1 && command.args.length === 1 ? liftOperand(command.args[0], wrappers) : null;
  const method = /^(p?)expire$/i.exec(calleeName(call) ?? '');
  if (
    !ttl ||
    !method ||
    !isPure(ttl) ||
    statement?.type !== 'ExpressionStatement' ||
    functionOf(statement) !== fn
  )
    return null;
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
  const others = [statement, ...ancestorsOf(statement)]
    .flatMap(conditionsOf)
    .filter(([condition]) => condition.range[1] >= acquire.call.range[1])
    .flatMap(splitCondition)
    .filter(([condition]) => !onlyTestsReply(condition));
  if (others.length > 0) return null;
  const draft = setWithTtl(acquire, method[1] ? 'PX' : 'EX', ttl);
  if (!draft) return null;
  const mayFail =
    mayThrowAt(ttl, acquire.call) || (isHandledApart(statement, acquire.call) && !isPositiveInteger(ttl));
  return {
    ...draft,
    edits: [...draft.edits, removeExpire(statement, acquire.call)],
    caveats: [
      ...(draft.caveats ?? []),
      ...(mayFail ? [{ change: 'behaviour', at: spanOf(call) } as const] : []),
    ],
  };
}

const isDeclaredLater = (ttl: Node, acquire: Node): boolean =>
  nodesIn(ttl).some((node) =>
    bindingOf(node)?.identifiers.some((name) => name.range[0] > acquire.range[0] && functionOf(name)),
  );

/** True if a `catch` takes an error of the EXPIRE, such as for a TTL that is no integer, but would not take that of the acquire. */
const isHandledApart = (expire: Node, acquire: Node): boolean =>
  ancestorsOf(expire).some(
    (node) =>
      node.type === 'TryStatement' &&
      node.handler &&
      contains(node.block, expire) &&
      !contains(node, acquire),
  );

const isPositiveInteger = (ttl: Node): boolean => /^[1-9]\d*$/.test(identityOf(evaluateString(ttl)));

/** Also removes the `if`, `else`, `try` or `finally` that held nothing else. */
function removeExpire(statement: Node, acquire: Node): DraftEdit {
  const siblings = statementsIn(statement.parent);
  const branch = siblings?.length === 1 ? statement.parent : statement;
  const owner = branch?.parent;
  if (owner?.type === 'TryStatement' && owner.finalizer === branch && owner.handler)
    return replaceRange(owner, [owner.handler.range[1], owner.range[1]], '');
  if (owner?.type === 'TryStatement' && owner.block === branch)
    return owner.finalizer ? decline('expiryApart', owner) : removeExpire(owner, acquire);
  if (owner?.type === 'IfStatement' && owner.alternate === branch)
    return replaceRange(owner, [owner.consequent.range[1], owner.range[1]], '');
  if (
    owner?.type === 'IfStatement' &&
    !owner.alternate &&
    !contains(owner, acquire) &&
    statementsIn(owner.parent)
  )
    return removeExpiryStatement(owner);
  return siblings ? removeExpiryStatement(statement) : decline('expiryApart', statement);
}

const DEFAULT_TTL_SECONDS = 600;

export function addExpiry(acquire: LockCall): Draft | null {
  const draft = acquire.command?.op === 'script' ? null : setWithTtl(acquire, 'EX', DEFAULT_TTL_SECONDS);
  return (
    draft && { ...draft, title: 'setWithLimit', caveats: [...(draft.caveats ?? []), { change: 'addsTtl' }] }
  );
}

function setWithTtl(
  { command, call, isSentElsewhere }: LockCall,
  unit: 'EX' | 'PX',
  ttl: Node | number,
): Draft | null {
  if (!command || isSentElsewhere) decline('sentElsewhere', call);
  const {
    receiver,
    keys: [key],
    value,
    options,
    op,
  } = command;
  const { library, certainty } = identifyClient(command);
  // Other clients silently ignore options in a foreign spelling, which would drop NX.
  const spelling = spellingOf(library ?? (calleeName(call) === 'setNX' ? 'node-redis' : 'ioredis'));
  if (!receiver || !key || !value || !spelling || isOptionalChain(call)) return null;
  const written = writeLockOptions(call, spelling, unit, ttl);
  const draft = {
    title: 'setWithExpiry',
    caveats: certainty === 'guessed' ? [{ change: 'unknownClient' } as const] : [],
  } as const;
  const [, , only, another] = call.arguments;
  if (op === 'set')
    return options.spelling === spelling && options.nx && !options.get && !options.hidden && only && !another
      ? { ...draft, edits: [replace(only, written.join(', '))] }
      : null;
  const reply = replyNode(call);
  if (op !== 'setnx' || reply.type !== 'AwaitExpression') return null;
  const set = writeCall(`${operandText(receiver)}.set`, [textOf(key), textOf(value), ...written]);
  const variable = holderOf(reply);
  const type = variable?.identifiers[0]?.typeAnnotation?.typeAnnotation.type ?? 'TSAnyKeyword';
  const tests =
    variable && (isReassigned(variable) || (type !== 'TSAnyKeyword' && type !== 'TSUnknownKeyword'))
      ? [null]
      : readsOfReply(call).map(adaptTest);
  if (tests.every((edits) => edits !== null))
    return { ...draft, edits: [replace(call, set), ...tests.flat()] };
  return {
    ...draft,
    edits: [
      replaceOperand(
        reply,
        repliesWithBooleans(command) ? `(await ${set}) !== null` : `(await ${set}) ? 1 : 0`,
      ),
    ],
  };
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
