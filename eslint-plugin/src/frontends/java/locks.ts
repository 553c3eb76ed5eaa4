/** The locks of Redisson, in the words of the table in which the engine knows them. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field } from '../syntax.js';
import { placeIn } from '../tree.js';
import { sending } from './commands.js';
import { expression } from './expressions.js';
import { firstValueOf, typeNamed, type JavaFile } from './file.js';
import { milliseconds, unitIn } from './times.js';

/** The package under which the engine knows them. */
export const REDISSON = 'org.redisson';

const MAKES = /^get(?:Fair|Fenced|Spin)?Lock$/;

/** By the name of the method: what the engine calls it. */
const TAKES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    lock: 'lock',
    lockInterruptibly: 'lock',
    tryLock: 'tryLock',
  }),
);

/** A lock that is made or taken; null for anything else. */
export function libraryCall(call: Syntax, file: JavaFile): Node | null {
  const { tree } = file;
  const name = field(call, 'name')?.text ?? '';
  const on = field(call, 'object');
  const args = argumentsOf(call);
  if (!on) return null;
  const maker = makerOf(call, file);
  if (maker)
    return tree.make(call, 'NewExpression', {
      callee: tree.member(call, tree.name(call, REDISSON), 'Lock'),
      arguments: argumentsOf(maker).map((key) => expression(key, file)),
    });
  if (isObject(on, file)) return sending(call, file) ?? tree.name(call, `${name}@${call.startIndex}`);
  const takes = TAKES.get(name);
  if (takes === undefined || !isLock(on, file)) return null;
  return tree.send(call, placeIn(expression(on, file)), takes, leaseOf(name, args, file));
}

/** The call that names the key of a lock. Of a lock for readers and writers, only the half for writers keeps everybody out. */
function makerOf(call: Syntax, file: JavaFile): Syntax | null {
  if (isMaker(call, MAKES, file)) return call;
  const on = field(call, 'name')?.text === 'writeLock' ? field(call, 'object') : null;
  const pair = on && (firstValueOf(on) ?? on);
  return pair && isMaker(pair, /^getReadWriteLock$/, file) ? pair : null;
}

/** `redisson.getLock(key)`; a class of the project may have such a method, too, and is read itself. */
function isMaker(call: Syntax, names: RegExp, file: JavaFile): boolean {
  const on = field(call, 'object');
  if (!on || !names.test(field(call, 'name')?.text ?? '') || argumentsOf(call).length !== 1) return false;
  const type = typeNamed(on, file);
  return type === '' ? /redisson(?:Client)?(?:\(\))?$/i.test(on.text) : /^Redisson(?:Client)?$/.test(type);
}

/** A map, a list or a number of Redisson knows its key: `map.expire(Duration.ofHours(1))` is about no lock. */
const isObject = (on: Syntax, file: JavaFile): boolean =>
  /^R(?!\w*Lock\b)[A-Z][a-z]\w+$/.test(typeNamed(on, file)) ||
  /redisson(?:Client)?(?:\(\))?\s*\.get(?!\w*Lock\b)[A-Z]\w+\([^]*\)$/i.test(on.text);

const isLock = (on: Syntax, file: JavaFile): boolean =>
  makerOf(on, file) !== null || /^(?:R\w*Lock|Lock|var)$/.test(typeNamed(on, file));

/** `tryLock(3, SECONDS)` says how long to wait, `tryLock(3, 8, SECONDS)` also how long the lock lasts. -1 leaves that to renewal. */
function leaseOf(name: string, args: readonly Syntax[], file: JavaFile): Node[] {
  const { tree } = file;
  const [lease, unit] = args.slice(name === 'tryLock' ? 1 : 0);
  if (!lease || !unit || /^-1L?$/i.test(lease.text)) return [];
  return [
    tree.object(lease, [
      ['lease', milliseconds(lease, unitIn(unit.text) ?? 1, file)],
      ['renew', tree.literal(lease, false)],
    ]),
  ];
}
