/** Models the stream that ioredis's `scanStream` returns. */
import { callValue } from '../../interpreter/calls.js';
import { ASYNC_ITERATOR, ITERATOR } from '../../interpreter/keys.js';
import { fulfilled } from '../../interpreter/promises.js';
import { listOf, nativeFunction, plainObject, UNDEFINED, type Value } from '../../interpreter/values.js';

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
