/**
 * Tells a wrapper's store in memory, which stands in for Redis, from a further effect. The copy of the wrapper keeps such a store's
 * code as it is, so a process without Redis releases as before.
 *
 *     if (!redis) return void items.delete(key);     stands in
 *     await redis.del(key); nearby.delete(key);      is a further effect
 */
import {
  alwaysExits,
  ancestorsInFunction,
  contains,
  functionName,
  isFunction,
} from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { listEffects } from '../../../semantic/effects/index.ts';
import { conditionsAround } from '../../../semantic/flow/reply-uses.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { recursive } from '../../../semantic/recursive.ts';
import { isCollection } from '../../../semantic/redis/clients.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { calledOn, calleeName, isCallOf } from '../../../semantic/syntax/ast.ts';
import { statementOf, statementsAfter } from '../../../semantic/syntax/statements.ts';
import type { Node, TSESTree } from '../../../support/types.ts';
import type { JavaScriptUse } from '../uses/index.ts';

interface WrapperEdit {
  readonly use: JavaScriptUse;
  readonly isBypassed: boolean;
  /** The functions that are called in the place of a new copy. */
  readonly reused: readonly Node[];
}

/**
 * True if the fixed release reaches the store in memory as the old one did. That store compares no token, so it cannot take the place
 * of an owner check. A function that is taken for the copy has to have such a store itself.
 */
export function keepsMemoryStore({ use, isBypassed, reused }: WrapperEdit): boolean {
  if (use.role !== 'release' || isBypassed || use.guard?.removable) return false;
  const isCopy = (fn: Node): boolean => isFunction(fn) && !!functionName(fn)?.endsWith(OWNER_SUFFIX);
  return reused.length === 0 || (reused.every(isCopy) && reused.flatMap(listEffects).some(staysInMemory));
}

/** True for a function that works on collections of the process, and does nothing else. */
export const changesOnlyMemory: (fn: Node) => boolean = recursive((fn: Node) => {
  const effects = isFunction(fn) ? listEffects(fn.body) : [];
  return effects.length > 0 && effects.every(staysInMemory);
}, false);

function staysInMemory(effect: Node): boolean {
  if (effect.type === 'UnaryExpression') return true;
  if (effect.type !== 'CallExpression') return false;
  const receiver = calledOn(effect);
  if (receiver ? isCollection(receiver, PROJECT) : calleeName(effect) === 'clearTimeout') return true;
  if (isCallOf(effect, ['resolve']) && receiver?.type === 'Identifier' && receiver.name === 'Promise')
    return true;
  const { functions, gap } = targetsOf(effect);
  return !gap && functions.every(changesOnlyMemory);
}

/** True for an effect on memory that happens only where the wrapper's command is not sent, or has failed. */
export const isInBranchForMemory = (effect: Node, sent: Node): boolean =>
  excludeEachOther(effect, sent) && staysInMemory(effect);

function excludeEachOther(effect: Node, sent: Node): boolean {
  const conditions = conditionsAround(sent);
  const isOpposite = conditionsAround(effect).some(([test, isTrue]) =>
    conditions.some(([other, holds]) => other === test && holds !== isTrue),
  );
  const isInHandler = ancestorsInFunction(effect).some(
    (node) => node.type === 'CatchClause' && contains(node.parent.block, sent),
  );
  return isOpposite || isInHandler || returnsBefore(sent, effect);
}

/** True in `try { await redis.del(key); return; } catch {} items.delete(key);`. */
function returnsBefore(sent: Node, effect: Node): boolean {
  const statement = statementOf(sent);
  const following = statement ? [statement, ...statementsAfter(statement)] : [];
  const exit = following.findIndex((one) => alwaysExits(one as TSESTree.Statement));
  return exit >= 0 && following.slice(exit + 1).some((one) => contains(one, effect));
}
