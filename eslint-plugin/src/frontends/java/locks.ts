/** Maps Redisson locks to the engine's lock library table. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { lowerCommand } from './commands.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { initializerOf, declaredType, type JavaFile } from './file.ts';
import { toMilliseconds, unitIn } from './durations.ts';

/** The module name in that table. */
export const REDISSON = 'org.redisson';

const LOCK_FACTORY = /^get(?:Fair|Fenced|Spin)?Lock$/;

/** Lowers the creation or acquisition of a lock; null for other calls. */
export function lowerLibraryCall(call: Syntax, file: JavaFile): Node | null {
  const { tree } = file;
  const name = fieldText(call, 'name');
  const on = field(call, 'object');
  const args = argumentsOf(call);
  if (!on) return null;
  const factory = findFactory(call, file);
  if (factory)
    return tree.construct(
      call,
      tree.member(call, tree.name(call, REDISSON), 'Lock'),
      lowerAll(argumentsOf(factory), file),
    );
  if (isObject(on, file)) return lowerCommand(call, file) ?? tree.name(call, `${name}@${tree.idOf(call)}`);
  const operation = name === 'lockInterruptibly' ? 'lock' : name;
  if ((operation !== 'lock' && operation !== 'tryLock') || !isLock(on, file)) return null;
  return tree.send(call, asTarget(lowerExpression(on, file)), operation, leaseOf(name, args, file));
}

/** The call that names the lock's key. Only the write half of a read-write lock is exclusive. */
function findFactory(call: Syntax, file: JavaFile): Syntax | null {
  if (isFactory(call, LOCK_FACTORY, file)) return call;
  const on = field(call, 'name')?.text === 'writeLock' ? field(call, 'object') : null;
  const pair = on && (initializerOf(on) ?? on);
  return pair && isFactory(pair, /^getReadWriteLock$/, file) ? pair : null;
}

/** True for `redisson.getLock(key)`. A project method of the same name is executed instead. */
function isFactory(call: Syntax, names: RegExp, file: JavaFile): boolean {
  const on = field(call, 'object');
  if (!on || !names.test(fieldText(call, 'name')) || argumentsOf(call).length !== 1) return false;
  const type = declaredType(on, file);
  return type === '' ? /redisson(?:Client)?(?:\(\))?$/i.test(on.text) : /^Redisson(?:Client)?$/.test(type);
}

/** Redisson maps, lists and counters carry their own key: `map.expire(…)` does not touch a lock. */
const isObject = (on: Syntax, file: JavaFile): boolean =>
  /^R(?!\w*Lock\b)[A-Z][a-z]\w+$/.test(declaredType(on, file)) ||
  /redisson(?:Client)?(?:\(\))?\s*\.get(?!\w*Lock\b)[A-Z]\w+\([^]*\)$/i.test(on.text);

/** Redisson's types, such as `RLock`, `RFencedLock` and `RedissonMultiLock`. A `RedisLock` is the project's own. */
const LOCK_TYPE = /^(?:(?:R|R[A-Z]\w*|Redisson\w*)?Lock|var)$/;

const isLock = (on: Syntax, file: JavaFile): boolean =>
  findFactory(on, file) !== null || LOCK_TYPE.test(declaredType(on, file));

/**
 * `tryLock(3, SECONDS)` sets the wait; `tryLock(3, 8, SECONDS)` also sets the lease. A lease of -1 enables
 * the watchdog.
 */
function leaseOf(name: string, args: readonly Syntax[], file: JavaFile): Node[] {
  const { tree } = file;
  const [lease, unit] = args.slice(name === 'tryLock' ? 1 : 0);
  if (!lease || !unit || /^-1L?$/i.test(lease.text)) return [];
  return [
    tree.object(lease, [
      ['lease', toMilliseconds(lease, unitIn(unit.text) ?? 1, file)],
      ['renew', tree.literal(lease, false)],
    ]),
  ];
}
