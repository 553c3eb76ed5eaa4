/** Calls of our own runtime as the commands that they stand for: `tryAcquireLease(…)`, `locks.withLock(…)`, `lease.renew()`. */
import type { CallExpression, Node } from '../../support/types.ts';
import { calledOn, calleeName, unwrap } from '../syntax/ast.ts';
import { clientOf } from './clients.ts';
import { createCommand, type RedisCommand } from './commands.ts';
import { NO_OPTIONS } from './options.ts';
import { isEmptyValue } from '../resolution/definitions.ts';
import { importOf, resolve } from '../resolution/values.ts';
import { asParameter } from '../syntax/functions.ts';
import { FILE } from '../reach.ts';

export type RuntimeOp = 'acquireLease' | 'withLock' | 'releaseLease' | 'renewLease';

/** The exports, which get the client first. */
const EXPORTS: ReadonlyMap<string, RuntimeOp> = new Map([
  ['tryAcquireLease', 'acquireLease'],
  ['acquireLease', 'acquireLease'],
  ['withLock', 'withLock'],
  ['releaseLease', 'releaseLease'],
  ['renewLease', 'renewLease'],
]);
/** The methods of `createLocks(…)`. */
const METHODS: ReadonlyMap<string, RuntimeOp> = new Map([
  ['tryAcquire', 'acquireLease'],
  ['acquire', 'acquireLease'],
  ['withLock', 'withLock'],
]);
/** The methods of a lease. */
const LEASE_METHODS: ReadonlyMap<string, RuntimeOp> = new Map([
  ['release', 'releaseLease'],
  ['renew', 'renewLease'],
]);

export const readRuntimeCall = (call: CallExpression): RedisCommand | null =>
  readAcquire(call) ?? readLeaseCall(call);

function readAcquire(call: CallExpression): RedisCommand | null {
  const [exported, callee] = [exportedName(call.callee), unwrap(call.callee)];
  const op = exported === null ? METHODS.get(calleeName(call) ?? '') : EXPORTS.get(exported);
  const key = call.arguments[exported === null ? 0 : 1];
  if (!key || (op !== 'acquireLease' && op !== 'withLock')) return null;
  const isOurs =
    exported !== null ||
    (callee.type === 'MemberExpression' && clientOf(callee.object, FILE) === 'lockproof');
  if (!isOurs) return null;
  return { ...createCommand(op, call, [key]), options: { ...NO_OPTIONS, nx: true, hidden: true } };
}

/** `releaseLease(redis, key, token)`, `releaseLease(lease)` and `lease.release()`, and the same for a renewal. */
function readLeaseCall(call: CallExpression): RedisCommand | null {
  const exported = exportedName(call.callee);
  const op = exported === null ? LEASE_METHODS.get(calleeName(call) ?? '') : EXPORTS.get(exported);
  const [lease, given] = exported === null ? [calledOn(call)] : call.arguments;
  const key = op && lease && (findGivenClient(call) ? given : keyOfLease(lease));
  return key ? createCommand(op, call, [key]) : null;
}

/** The client of `releaseLease(redis, key, token)` and its like. A call with only a lease and options names none. */
export const findGivenClient = ({ callee, arguments: args }: CallExpression): Node | undefined =>
  args.length > 2 && EXPORTS.has(exportedName(callee) ?? '') ? args[0] : undefined;

export const isTrackLeaseCall = (node: Node): boolean =>
  node.type === 'CallExpression' && exportedName(node.callee) === 'trackLease';

/** `trackLease` and `keepLease` are given a lock's key, but at most renew it while it holds their token. */
export const isKeptLeaseCall = (node: Node): boolean =>
  isTrackLeaseCall(node) || (node.type === 'CallExpression' && exportedName(node.callee) === 'keepLease');

/** True for a `keepLease` that is written without its key, which the runtime refuses. */
export function keepsLeaseWithoutKey({ callee, arguments: [token, key] }: CallExpression): boolean {
  const lacksKey = key ? isEmptyValue(key) : !!token && token.type !== 'SpreadElement';
  return lacksKey && exportedName(callee) === 'keepLease';
}

/** The name of our export that a callee means; null for anything else. */
function exportedName(callee: Node): string | null {
  const imported = importOf(callee);
  return imported?.module === 'lockproof' ? imported.member : null;
}

/** The key of the call that a lease comes from, or of the `withLock` that hands it to its work. */
function keyOfLease(lease: Node): Node | null {
  const made = resolve(lease);
  if (made.type === 'CallExpression') return readAcquire(made)?.keys[0] ?? null;
  const around = asParameter(made)?.fn.parent;
  const acquire = around?.type === 'CallExpression' ? readAcquire(around) : null;
  return acquire?.op === 'withLock' ? (acquire.keys[0] ?? null) : null;
}
