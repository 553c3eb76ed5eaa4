/** Lock libraries of Go, redsync and redislock: their calls in the words of the table in which the engine knows them. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { placeIn } from '../tree.js';
import { methodOf } from './commands.js';
import { expression } from './expressions.js';
import { type GoFile } from './file.js';
import { argumentsOf, field } from '../syntax.js';

/** Each is imported under its own name. */
const LIBRARY = /"github\.com\/(?:go-redsync\/(redsync)|bsm\/(redislock))(?:\/v\d+)?"/;

export const libraryIn = (text: string): string | null => {
  const found = LIBRARY.exec(text);
  return found?.[1] ?? found?.[2] ?? null;
};

const REDSYNC_EXPIRY_MS = 8_000;

/** `rs.NewMutex(key, redsync.WithExpiry(ttl))`, wherever `rs` comes from; null for anything else. */
export function madeMutex(node: Syntax, file: GoFile): Node | null {
  const { tree, library } = file;
  const method = library === 'redsync' ? methodOf(node, file) : null;
  const [key, ...options] = method?.args ?? [];
  if (method?.name !== 'NewMutex' || !key) return null;
  const told = options.find((option) => field(option, 'function')?.text === 'redsync.WithExpiry');
  const [ttl] = told ? argumentsOf(told) : [];
  const expiry = ttl ? expression(ttl, file) : tree.literal(node, REDSYNC_EXPIRY_MS);
  return tree.make(node, 'NewExpression', {
    callee: tree.member(node, tree.name(node, 'redsync'), 'Mutex'),
    arguments: [expression(key, file), tree.object(node, [['expiry', expiry]])],
  });
}

/** By library and then by method, without the `Context` at its end: what the engine calls it. */
const ACTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  redsync: { Lock: 'lock', TryLock: 'lock', Unlock: 'unlock', Extend: 'extend' },
  redislock: { Release: 'release', Refresh: 'extend' },
};

/** A call that brings an error where the lock is not had, or no longer; null for anything else. */
export function libraryCall(node: Syntax, file: GoFile): Node | null {
  const { tree, library } = file;
  const method = library === null ? null : methodOf(node, file);
  if (!library || !method) return null;
  const { name, on, args } = method;
  const send = (of: Node, act: string, given: readonly Syntax[]): Node =>
    tree.send(
      node,
      of,
      act,
      given.map((arg) => expression(arg, file)),
    );
  if (library === 'redislock' && name === 'Obtain') {
    // The function of the package is given the client first, the method of a client is not.
    const [key, ttl] = on.text === library ? args.slice(1) : args;
    return key && ttl ? send(tree.name(node, library), 'lock', [key, ttl]) : null;
  }
  const act = ACTS[library]?.[name.replace(/Context$/, '')];
  const isWithinProcess = file.typeOf.get(on.text.split('.').at(-1) ?? '')?.startsWith('sync.');
  return act && !isWithinProcess ? send(placeIn(expression(on, file)), act, args) : null;
}
