/**
 * Finds the conditional writes that only supply a missing value. Their functions are no lock helpers, so their callers need no run.
 *
 *     await redis.hsetnx(account, 'state', 'new');
 *     if (!(await redis.setnx('secret', secret))) secret = await redis.get('secret');  return secret;
 *     const id = newId();  await redis.set(key, id, 'EX', ttl, 'NX');  return redis.get(key);
 */
import { usesParameter } from '../../interpreter/facts.ts';
import { canonicalName } from '../../knowledge/command-aliases.ts';
import { hasLockWord, isAcquireName } from '../../knowledge/vocabulary.ts';
import {
  boundNames,
  calledName,
  consumerOf,
  inferredName,
  isFunction,
  isResultDiscarded,
  listResults,
  propertyName,
  someNode,
  type Node,
} from '../../syntax.ts';
import type { ScannedCall } from './call-graph.ts';
import { receivesLockKey } from './named-keys.ts';
import { firstWord, specOfMethod } from './roles.ts';

export function isInitialisation(call: ScannedCall): boolean {
  const { node, name, enclosing } = call;
  const isField = canonicalName(name) === 'hsetnx';
  const isNamedAsLock =
    enclosing.some((region) => isAcquireName(region.name) || hasLockWord(region.name)) ||
    hasLockWord(name) ||
    receivesLockKey(node);
  if (isNamedAsLock) return false;
  if (hidesWinner(call)) return true;
  const expires =
    node.arguments.length > (isField ? 3 : 2) ||
    enclosing.at(-1)?.calls.some((other) => kindOf(other) === 'expire');
  return !expires && (isField ? fillsRecord(node) : returnsStoredValue(call));
}

const kindOf = ({ name }: ScannedCall): string | undefined => specOfMethod(name)?.kind;

/** True for an HSETNX that is chained to another, or awaited for no result. */
function fillsRecord(call: ScannedCall['node']): boolean {
  const previous = call.callee.type === 'MemberExpression' ? call.callee.object : undefined;
  const next = call.parent.type === 'MemberExpression' ? call.parent.parent : undefined;
  return (
    (call.parent.type === 'AwaitExpression' && isResultDiscarded(call)) ||
    [previous, next].some((link) => calledName(link) === calledName(call))
  );
}

/** True if the function always returns the variable that it stores, and also reads the same fixed key into that variable. */
function returnsStoredValue({ node, enclosing }: ScannedCall): boolean {
  const { node: fn, calls = [] } = enclosing.at(-1) ?? {};
  const [key, value] = [firstWord(node), node.arguments[1]];
  if (!fn || !isFunction(fn) || key === null || value?.type !== 'Identifier') return false;
  const readsIntoValue = (read: ScannedCall): boolean => {
    const user = consumerOf(read.node);
    if (user?.type !== 'VariableDeclarator' && user?.type !== 'AssignmentExpression') return false;
    const target = 'id' in user ? user.id : user.left;
    return kindOf(read) === 'read' && firstWord(read.node) === key && boundNames(target).includes(value.name);
  };
  return (
    calls.some(readsIntoValue) &&
    listResults(fn).every((result) => result.type === 'Identifier' && result.name === value.name)
  );
}

/** True if the function makes a value, ignores the write's reply, and returns what the key then holds. No caller can tell who has won. */
function hidesWinner({ node, enclosing }: ScannedCall): boolean {
  const { node: fn, calls = [] } = enclosing.at(-1) ?? {};
  const [key, value] = node.arguments.map(propertyName);
  const last = fn && isFunction(fn) && isResultDiscarded(node) && listResults(fn).at(-1);
  if (!last || !key || !value) return false;
  const makesValue = ({ node: call }: ScannedCall): boolean =>
    inferredName(call.parent, call) === value &&
    call.parent.type === 'VariableDeclarator' &&
    !usesParameter(call);
  const returnsKey = (read: ScannedCall): boolean =>
    kindOf(read) === 'read' &&
    read.node.arguments.map(propertyName).includes(key) &&
    consumerOf(read.node) === (last.type === 'LogicalExpression' ? last : last.parent);
  const sharesValue = (use: Node): boolean =>
    use.type === 'Identifier' &&
    use.name === value &&
    use.parent !== node &&
    use.parent !== last &&
    !('id' in use.parent && use.parent.id === use);
  return calls.some(makesValue) && calls.some(returnsKey) && !someNode(fn, sharesValue);
}
