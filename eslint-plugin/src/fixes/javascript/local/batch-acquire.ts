/** Turns `multi().setnx(key, value).expire(key, ttl).exec()` into one SET with NX, so that a refused request renews nothing. */
import { dialectOf } from 'lockproof-engine/clients';
import { alwaysExits, contains, propertyName } from 'lockproof-engine/syntax';
import type { FileLock, LockCall } from '../../../locks/index.ts';
import { calleeName, functionOf, isOptionalChain, unwrap, wrapped } from '../../../semantic/syntax/ast.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { chainedCall } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { widenTest } from '../../../semantic/flow/reply-uses.ts';
import { commandAt, textOf } from '../../../semantic/sources.ts';
import { asConstant, bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import { isOneKey } from '../../../semantic/strings/evaluate.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { tag, type Draft } from '../../draft/index.ts';
import { identifyClient } from '../command/client.ts';
import { unitOfExpire } from '../command/operands.ts';
import { operandText, replace, replaceRange, withParentheses, writeCall } from '../text/edits.ts';
import { Names } from '../text/names.ts';
import { adaptTest } from './expiry.ts';
import { spellingOf, writeLockOptions } from './options.ts';

/** Where the first command's reply is in the result of `exec()`. */
const FIRST_REPLY = { pair: [0, 1], reply: [0] };

export function mergeBatchIntoSet(expire: RedisCommand, { releases }: FileLock): Draft | null {
  const batch = matchBatch(expire);
  if (!batch) return null;
  const { client, acquire, exec } = batch;
  const { library, certainty } = identifyClient({ ...acquire, queued: false });
  const { batchItem } = dialectOf(library);
  const spelling = certainty === 'traced' && spellingOf(library);
  const [[key], [ttl, mode], unit] = [acquire.keys, expire.args, unitOfExpire(calleeName(expire.call))];
  if (!batchItem || !spelling || !key || !acquire.value || !ttl || !unit || mode) return null;
  if (!isPure(key) || !expire.keys.some((other) => isPure(other) && isOneKey(key, other))) return null;
  const reply = replyNode(exec);
  const declarator = reply.parent;
  if (declarator?.type !== 'VariableDeclarator' || unwrap(reply) !== exec) return null;
  if (wrapped(exec).parent?.type !== 'AwaitExpression') return null;
  const first = findFirstReply(declarator.id, FIRST_REPLY[batchItem]);
  const tests = first?.reads.map(adaptTest);
  if (!first || !tests?.every((edits) => edits !== null)) return null;
  const name = first.name ?? new Names().declare(declarator.parent.parent, 'acquired');
  const options = writeLockOptions(exec, spelling, unit, ttl);
  const set = writeCall(`${operandText(client)}.set`, [textOf(key), textOf(acquire.value), options]);
  return {
    title: 'setWithExpiry',
    caveats: refusalEndsRequest(first.reads, releases) ? [] : [{ change: 'holderStopsRenewing' }],
    edits: tag('mergeAcquire', [
      replace(declarator, `${name} = await ${set}`),
      ...first.reads.map((read) => replaceRange(read, withParentheses(read), name)),
      ...tests.flat(),
    ]),
  };
}

/** Otherwise a holder may come again in order to renew: a leader, a heartbeat, or a helper that is called twice. */
function refusalEndsRequest([read, another]: readonly Node[], releases: FileLock['releases']): boolean {
  if (!read || another) return false;
  const { node, isPositive } = widenTest(read);
  const branch = node.parent;
  if (branch?.type !== 'IfStatement') return false;
  const own = releases.filter(({ call }) => functionOf(call) === functionOf(read));
  const isGuarded = ({ call }: LockCall): boolean =>
    isPositive ? contains(branch.consequent, call) : call.range[0] > branch.range[1];
  return (isPositive || alwaysExits(branch.consequent)) && own.length > 0 && own.every(isGuarded);
}

const objectOf = (call: Node | null): Node | null =>
  call?.type === 'CallExpression' && call.callee.type === 'MemberExpression' ? call.callee.object : null;

/** A transaction of these two commands alone. A pipeline does not qualify: in ioredis it resolves where a SET would reject. */
function matchBatch({
  call,
}: RedisCommand): { client: Node; acquire: RedisCommand; exec: CallExpression } | null {
  const previous = objectOf(call);
  const acquire = previous && commandAt(previous);
  const [multi, exec] = [objectOf(previous), chainedCall(call)];
  const client = objectOf(multi);
  const isBare = (node: Node | null, name: string): boolean =>
    node?.type === 'CallExpression' && calleeName(node) === name && node.arguments.length === 0;
  if (acquire?.op !== 'setnx' || !client || !exec || isOptionalChain(exec)) return null;
  return isBare(multi, 'multi') && isBare(exec, 'exec') ? { client, acquire, exec } : null;
}

interface FirstReply {
  /** The variable that a pattern binds it to; null if it is read by index. */
  readonly name: string | null;
  readonly reads: readonly Node[];
}

/** Null if the code also reads another part of the result. */
function findFirstReply(target: Node, path: readonly number[]): FirstReply | null {
  const [index, ...rest] = path;
  if (target.type === 'ArrayPattern') {
    const element = index === undefined ? null : target.elements[index];
    return element && target.elements.every((one) => !one || one === element)
      ? findFirstReply(element, rest)
      : null;
  }
  const variable = asConstant(bindingOf(target));
  if (!variable) return null;
  const reads = readsOf(variable).map((read) => followIndexes(read, path));
  if (reads.length === 0 || !reads.every((read) => read !== null)) return null;
  return { name: path.length === 0 ? variable.name : null, reads };
}

function followIndexes(read: Node, [index, ...rest]: readonly number[]): Node | null {
  const outer = wrapped(read);
  if (index === undefined) return outer;
  const { parent } = outer;
  const isElement = parent?.type === 'MemberExpression' && propertyName(parent) === String(index);
  return isElement ? followIndexes(parent, rest) : null;
}
