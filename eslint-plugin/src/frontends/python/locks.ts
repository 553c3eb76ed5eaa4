/** The lock that redis-py brings along, `client.lock(name, timeout=8)`, in the words of the table in which the engine knows it. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, around, field } from '../syntax.js';
import { placeIn } from '../tree.js';
import { OTHER_LOCKS, SURELY_REDIS } from './clients.js';
import { givenFor } from './commands.js';
import { expression } from './expressions.js';
import { calledBy, isClient, lastValueOf, type PythonFile } from './file.js';
import { valuesOf } from './replies.js';

/** The package under which the engine knows it. */
export const LOCKS = 'redis-py/lock';

/** What a lock is made of: its name, and how long it lasts. */
const PARAMS = ['name|key', 'timeout|expire|ttl'];

/** Is it a lock of the client, and none within the process? */
function isLock(call: Syntax, file: PythonFile): boolean {
  if (call.type !== 'call' || argumentsOf(call).length === 0) return false;
  const called = calledBy(call);
  const on = field(called, 'object');
  const name = field(called, 'attribute')?.text ?? called.text;
  // ZooKeeper and etcd have locks of the same names.
  if (/^(?:Redis)?Lock$/.test(name))
    return file.fromClients.has(called.text.split('.')[0] ?? '') && argumentsOf(call).length > 1;
  if (name !== 'lock' || !on || !isClient(on, file, name) || !SURELY_REDIS.test(file.tree.text)) return false;
  if (OTHER_LOCKS.test(file.tree.text) && ![on, ...valuesOf(on)].some(({ text }) => SURELY_REDIS.test(text)))
    return false;
  // `def lock(self, key): return self.redis.lock(key)`
  const passesOn = field(around(call, ['function_definition']) ?? call, 'name')?.text === name;
  return passesOn || !isOfProject(name, on, file);
}

/** Is it such a lock, or a name for one? */
export const holdsLock = (value: Syntax, file: PythonFile): boolean =>
  isLock(lastValueOf(value) ?? value, file);

/** Is it a method of the project, or a function of one of its modules? */
const isOfProject = (name: string, on: Syntax | null, { outline, modules }: PythonFile): boolean =>
  outline.params.has(name) && (!on || !outline.functions.has(name) || modules.has(on.text));

/** A lock that is made, taken, extended or given back; null for anything else. */
export function libraryCall(call: Syntax, file: PythonFile): Node | null {
  const { tree } = file;
  if (isLock(call, file)) {
    const called = calledBy(call);
    // `Lock(client, name)` is given the client first.
    const params = called.text.endsWith('lock') ? PARAMS : ['client', ...PARAMS];
    const args = argumentsOf(call);
    const name = givenFor('name', params, args);
    const ttl = givenFor('timeout', params, args) ?? args.find(({ type }) => type === 'dictionary_splat');
    return tree.make(call, 'NewExpression', {
      callee: tree.member(call, tree.name(call, LOCKS), 'Lock'),
      arguments: [
        name ? expression(name, file) : tree.literal(call, ''),
        tree.object(call, ttl && ttl.text !== 'None' ? [['timeout', milliseconds(ttl, file)]] : []),
      ],
    });
  }
  const on = field(field(call, 'function') ?? call, 'object');
  const name = field(field(call, 'function') ?? call, 'attribute')?.text;
  if (name !== 'acquire' || !on || (isOfProject(name, on, file) && !holdsLock(on, file))) return null;
  return tree.send(call, placeIn(expression(on, file)), isWaiting(call, on) ? 'acquire' : 'tryAcquire', []);
}

/** The engine's locks count in milliseconds. */
function milliseconds(seconds: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const value = expression(seconds, file);
  return value.type === 'Literal'
    ? tree.literal(seconds, Number(value.value) * 1_000)
    : tree.binary(seconds, value, '*', tree.literal(seconds, 1_000));
}

/** Without a limit, in the call or in the lock, it comes back with the lock or not at all. */
function isWaiting(call: Syntax, lock: Syntax): boolean {
  const made = argumentsOf(lastValueOf(lock) ?? lock).filter(({ type }) => type === 'keyword_argument');
  const [blocks, limit] = ['blocking', 'blocking_timeout'].map(
    (param) =>
      (
        givenFor(param, ['blocking', 'blocking_timeout|timeout'], argumentsOf(call)) ??
        givenFor(param, [], made)
      )?.text,
  );
  return (blocks ?? 'True') === 'True' && (limit ?? 'None') === 'None';
}
