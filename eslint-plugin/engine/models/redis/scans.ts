/** Models what KEYS and SCAN list, and the stream that ioredis's `scanStream` returns. */
import { fillText } from '../../interpreter/built-in/substrings.ts';
import { callValue } from '../../interpreter/calls.ts';
import { ASYNC_ITERATOR, ITERATOR } from '../../interpreter/keys.ts';
import { fulfilled } from '../../interpreter/promises.ts';
import {
  concat,
  constant,
  listOf,
  nativeFunction,
  plainObject,
  UNDEFINED,
  unknown,
  type Value,
} from '../../interpreter/values.ts';
import { wordOf } from './arguments.ts';
import type { CommandContext } from './commands.ts';
import { isListedByGlob } from './keys.ts';

/** A stream with one batch of keys, which `for await`, `toArray` or a `data` listener reads. */
export function streamOf(keys: Value): Value {
  const stream = plainObject(`stream of ${keys.id}`, [['0', keys]]);
  const on = nativeFunction(`listener on ${stream.id}`, ([event, listener], site, _, scope) => {
    if (listener && event?.kind === 'constant' && (event.value === 'data' || event.value === 'end'))
      scope.run.scheduler.enqueue(
        () => void callValue(listener, null, event.value === 'data' ? [keys] : [], site, scope),
      );
    return stream;
  });
  const id = `batches of ${keys.id}`;
  const toArray = nativeFunction(id, () => fulfilled(id, listOf(id, [keys])));
  stream.properties.set('on', on).set('once', on).set('toArray', toArray);
  // An open object would seem to have iterators of its own, whose items are unknown.
  stream.properties.set(ITERATOR, UNDEFINED).set(ASYNC_ITERATOR, UNDEFINED);
  stream.open = true;
  return stream;
}

/** The value that follows a keyword of SCAN. */
const scanOption = (args: readonly Value[], keyword: string): Value | undefined =>
  args.find((_, index) => wordOf(args[index - 1]) === keyword);

/** The pattern of a SCAN. */
export const globOf = (args: readonly Value[]): Value => scanOption(args, 'MATCH') ?? constant('*');

/** False for a SCAN that lists only keys of another type than a lock's. */
export const listsStrings = (args: readonly Value[]): boolean =>
  ['', 'STRING'].includes(wordOf(scanOption(args, 'TYPE')));

/** A list with one key that represents all matches of a pattern: a lock that B has just taken over, or else an invented key. */
export const keysLike = (pattern: Value, { server, command }: CommandContext, mayListLock = true): Value => {
  const { number } = command;
  if (mayListLock) command.globs = [...(command.globs ?? []), pattern];
  const taken = server.takenOverAt(command).find(({ key }) => mayListLock && isListedByGlob(pattern, key));
  const any = unknown(`key#${number}`, 'parameter', { name: 'key' });
  const key = concat(fillText(pattern, '*', () => any));
  return listOf(`keys#${number}`, [taken?.key ?? key], true);
};
