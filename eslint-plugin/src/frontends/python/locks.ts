/** Maps redis-py's `client.lock(name, timeout=8)` to the engine's lock library table. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, closest, field, fieldText, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { OTHER_LOCKS, REDIS_NAME } from './clients.ts';
import { argumentFor } from './commands.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { calleeOf, isClient, lastValueOf, type PythonFile } from './file.ts';
import { valuesOf } from './replies.ts';

/** The module name in that table. */
export const LOCKS = 'redis-py/lock';

/** Constructor parameters: the key and the TTL. */
const PARAMS = ['name|key', 'timeout|expire|ttl'];

/** True if the call creates a Redis lock, as opposed to an in-process one. */
function isLock(call: Syntax, file: PythonFile): boolean {
  if (call.type !== 'call' || argumentsOf(call).length === 0) return false;
  const called = calleeOf(call);
  const on = field(called, 'object');
  const name = field(called, 'attribute')?.text ?? called.text;
  // ZooKeeper and etcd have locks of the same names.
  if (/^(?:Redis)?Lock$/.test(name))
    return file.fromClients.has(called.text.split('.')[0] ?? '') && argumentsOf(call).length > 1;
  if (name !== 'lock' || !on || !isClient(on, file, name) || !REDIS_NAME.test(file.tree.text)) return false;
  if (OTHER_LOCKS.test(file.tree.text) && ![on, ...valuesOf(on)].some(({ text }) => REDIS_NAME.test(text)))
    return false;
  // `def lock(self, key): return self.redis.lock(key)`
  const forwards = field(closest(call, ['function_definition']) ?? call, 'name')?.text === name;
  return forwards || !isProjectMethod(name, on, file);
}

/** True for a library lock or a variable that holds one. */
export const holdsLock = (value: Syntax, file: PythonFile): boolean =>
  isLock(lastValueOf(value) ?? value, file);

/** `Lock(client, name)` takes the client first. */
const parametersOf = (call: Syntax): string[] =>
  calleeOf(call).text.endsWith('lock') ? PARAMS : ['client', ...PARAMS];

/** The key that `lock.name` reads, for a library lock in a local variable. */
export function keyOfLock(variable: Syntax, file: PythonFile): Syntax | null {
  const call = variable.type === 'identifier' ? lastValueOf(variable) : null;
  return call && isLock(call, file) ? argumentFor('name', parametersOf(call), argumentsOf(call)) : null;
}

/** True for a method or module function of the project. */
const isProjectMethod = (name: string, on: Syntax | null, { outline, modules }: PythonFile): boolean =>
  outline.params.has(name) && (!on || !outline.functions.has(name) || modules.has(on.text));

/** While the lock is busy, the synchronous Redlock packages return False. aioredlock, which is awaited, raises. */
const isSyncRedlock = (call: Syntax, on: Syntax): boolean =>
  call.parent?.type !== 'await' && [on, ...valuesOf(on)].some(({ text }) => /redlock/i.test(text));

/** Lowers the creation or acquisition of a lock; null for other calls. */
export function lowerLibraryCall(call: Syntax, file: PythonFile): Node | null {
  const { tree } = file;
  if (isLock(call, file)) {
    const params = parametersOf(call);
    const args = argumentsOf(call);
    const name = argumentFor('name', params, args);
    const ttl = argumentFor('timeout', params, args) ?? args.find(({ type }) => type === 'dictionary_splat');
    return tree.construct(call, tree.member(call, tree.name(call, LOCKS), 'Lock'), [
      name ? lowerExpression(name, file) : tree.literal(call, ''),
      tree.object(call, ttl && ttl.text !== 'None' ? [['timeout', toMilliseconds(ttl, file)]] : []),
    ]);
  }
  const called = field(call, 'function');
  const [on, name] = [field(called, 'object'), fieldText(called, 'attribute')];
  if (!on) return null;
  const send = (method: string, args: readonly Syntax[] = []): Node =>
    tree.send(call, asTarget(lowerExpression(on, file)), method, lowerAll(args, file));
  if (
    name === 'lock' &&
    isSyncRedlock(call, on) &&
    ![...file.outline.classes].some((each) => /redlock/i.test(each))
  ) {
    const params = ['resource', 'ttl'];
    const args = params.flatMap((param) => argumentFor(param, params, argumentsOf(call)) ?? []);
    return tree.wait(call, send('tryRedlock', args));
  }
  if (name !== 'acquire' || (isProjectMethod(name, on, file) && !holdsLock(on, file))) return null;
  return send(blocksUntilAcquired(call, on) ? 'acquire' : 'tryAcquire');
}

/** The engine counts in milliseconds. The product is not folded, so that the unit check sees the seconds. */
export function toMilliseconds(seconds: Syntax, file: PythonFile): Node {
  const { tree } = file;
  return tree.binary(seconds, lowerExpression(seconds, file), '*', tree.literal(seconds, 1_000));
}

/** True if neither the call nor the lock limits the wait, so that it returns only with the lock. */
function blocksUntilAcquired(call: Syntax, lock: Syntax): boolean {
  // The `RedLock` class gives up after a few tries, and returns False.
  const isRedLock = valuesOf(lock).some(({ text }) => /RedLock\(|\.create_lock\(/.test(text));
  if (isRedLock && /\bRedLock/.test(lock.tree.rootNode.text)) return false;
  const made = argumentsOf(lastValueOf(lock) ?? lock).filter(({ type }) => type === 'keyword_argument');
  const params = ['blocking', 'blocking_timeout|timeout'];
  const hasDefault = (param: string, value: string): boolean =>
    ((argumentFor(param, params, argumentsOf(call)) ?? argumentFor(param, [], made))?.text ?? value) ===
    value;
  return hasDefault('blocking', 'True') && hasDefault('blocking_timeout', 'None');
}
