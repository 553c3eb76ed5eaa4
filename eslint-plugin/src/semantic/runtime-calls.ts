/** Calls of our own runtime as the commands that they stand for: `tryAcquireLease(…)`, `locks.withLock(…)`, `lease.renew()`. */
import type { CallExpression, Node, SourceCode } from '../support/types.js';
import { parentOf, unwrap } from './ast.js';
import { propertyName } from 'lockproof-engine/syntax';
import { clientOf } from './clients.js';
import type { RedisCommand } from './commands.js';
import { NO_OPTIONS } from './options.js';
import { originOf, resolve } from './values.js';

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

interface RuntimeCall {
  op: RuntimeOp;
  /** For a lease, the key of the call that acquired it. */
  key: Node;
}

export function readRuntimeCall(sourceCode: SourceCode, call: CallExpression): RedisCommand | null {
  const sent = decodeCall(sourceCode, call);
  if (!sent) return null;
  const { op, key } = sent;
  const acquires = op === 'acquireLease' || op === 'withLock';
  return {
    op,
    call,
    receiver: null,
    keys: [key],
    value: null,
    options: { ...NO_OPTIONS, nx: acquires, hidden: acquires },
    script: null,
    args: [],
    queued: false,
    callback: null,
  };
}

function decodeCall(sourceCode: SourceCode, call: CallExpression): RuntimeCall | null {
  const acquire = decodeAcquire(sourceCode, call);
  if (acquire) return acquire;
  const exported = exportedName(sourceCode, call.callee);
  const [first, key] = call.arguments;
  if (exported !== null) {
    const op = EXPORTS.get(exported);
    const known = key ?? (first && keyOfLease(sourceCode, first));
    return op && known ? { op, key: known } : null;
  }
  const callee = unwrap(call.callee);
  const op = callee.type === 'MemberExpression' && LEASE_METHODS.get(propertyName(callee) ?? '');
  const known = op && keyOfLease(sourceCode, callee.object);
  return known ? { op, key: known } : null;
}

function decodeAcquire(sourceCode: SourceCode, call: CallExpression): RuntimeCall | null {
  const exported = exportedName(sourceCode, call.callee);
  if (exported !== null) {
    const op = EXPORTS.get(exported);
    const [, key] = call.arguments;
    return key && (op === 'acquireLease' || op === 'withLock') ? { op, key } : null;
  }
  const callee = unwrap(call.callee);
  const op = callee.type === 'MemberExpression' && METHODS.get(propertyName(callee) ?? '');
  const [key] = call.arguments;
  return op && key && clientOf(sourceCode, callee.object) === 'lockproof' ? { op, key } : null;
}

/** The name of our export that a callee means; null for anything else. */
function exportedName(sourceCode: SourceCode, callee: Node): string | null {
  const origin = originOf(sourceCode, callee);
  if (origin.kind !== 'import' || origin.source !== 'lockproof') return null;
  // Of a whole module: `*.withLock`.
  return origin.name.slice(origin.name.lastIndexOf('.') + 1);
}

/** The key of the call that a lease comes from, or of the `withLock` that hands it to its work. */
function keyOfLease(sourceCode: SourceCode, lease: Node): Node | null {
  const made = resolve(sourceCode, lease);
  if (made.type === 'CallExpression') return decodeAcquire(sourceCode, made)?.key ?? null;
  const origin = originOf(sourceCode, made);
  const around = origin.kind === 'parameter' ? parentOf(origin.fn) : null;
  const acquire = around?.type === 'CallExpression' ? decodeAcquire(sourceCode, around) : null;
  return acquire?.op === 'withLock' ? acquire.key : null;
}
