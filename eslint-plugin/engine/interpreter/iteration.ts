/** Iteration over lists, iterators and unknown values. */
import type { Node } from '../syntax.ts';
import { itemsOfCollection } from './built-in/collections.ts';
import { typeError } from './built-in/errors.ts';
import { callMethod } from './calls.ts';
import { raise, type Flow } from './flow.ts';
import { ASYNC_ITERATOR, ITERATOR } from './keys.ts';
import { propertyOf } from './members.ts';
import type { Scope } from './scope.ts';
import { constant, NULL, plainObject, unknown, type Instance, type Value } from './values.ts';

/** The number of items that represent an unknown list. The second one sees the effects of the first. */
export const ITEMS_OF_MANY = 2;

/** Yields items lazily, because the loop body may change the rest. */
export function* eachItem(
  value: Value,
  site: Node,
  scope: Scope,
  many = ITEMS_OF_MANY,
): Generator<Value, void> {
  switch (value.kind) {
    case 'list':
      for (const item of value.items) yield item;
      return;
    case 'reply':
      // `const [error, reply] = await to(redis.set(…))`
      yield* [NULL, value];
      return;
    case 'collection':
      yield* itemsOfCollection(value);
      return;
    case 'object':
      if (has(value, ITERATOR, scope)) {
        yield* itemsOfIterator(callMethod(value, ITERATOR, [], site, scope), site, scope);
        return;
      }
      // The model of SCAN's reply serves both as a pair and as an object.
      if (value.properties.has('0')) {
        for (let index = 0; value.properties.has(String(index)); index++)
          yield propertyOf(value, String(index), scope);
        return;
      }
      if (!value.open && value.proto === null) raise(typeError('object is not iterable', scope));
      break;
    case 'constant':
      if (typeof value.value !== 'string')
        return raise(typeError(`${String(value.value)} is not iterable`, scope));
      for (const letter of value.value) yield constant(letter);
      return;
    default:
  }
  // The bytes of a generated value are as random as the whole.
  const origin = value.kind === 'fresh' ? 'computed' : 'member';
  for (let index = 0; index < many; index++)
    yield unknown(`${value.id}[${index}]`, origin, {
      from: [value],
      name: value.kind === 'unknown' ? value.name : '',
    });
}

export const itemsOf = (value: Value, site: Node, scope: Scope): Value[] => [...eachItem(value, site, scope)];

export const has = (value: Value, name: string, scope: Scope): boolean =>
  value.kind === 'object' && propertyOf(value, name, scope).kind !== 'constant';

function* itemsOfIterator(iterator: Value, site: Node, scope: Scope): Generator<Value, void> {
  let done = false;
  try {
    for (;;) {
      scope.run.step();
      const result = callMethod(iterator, 'next', [], site, scope);
      done = scope.run.decide(propertyOf(result, 'done', scope), true);
      if (done) return;
      yield propertyOf(result, 'value', scope);
    }
  } finally {
    if (!done && has(iterator, 'return', scope)) callMethod(iterator, 'return', [], site, scope);
  }
}

export const iteratorResult = (id: string, value: Value, done: boolean): Instance =>
  plainObject(`result:${id}`, [
    ['value', value],
    ['done', constant(done)],
  ]);

/** Implements `for await`, until the callback returns anything but `next`. */
export function* eachAwaited<End>(
  value: Value,
  site: Node,
  scope: Scope,
  take: (item: Value) => Flow<End | 'next'>,
): Flow<End | null> {
  if (!has(value, ASYNC_ITERATOR, scope)) {
    for (const item of eachItem(value, site, scope)) {
      const end = yield* take(item.kind === 'promise' ? yield item : item);
      if (end !== 'next') return end;
    }
    return null;
  }
  const iterator = callMethod(value, ASYNC_ITERATOR, [], site, scope);
  for (;;) {
    scope.run.step();
    const result = yield callMethod(iterator, 'next', [], site, scope);
    if (scope.run.decide(propertyOf(result, 'done', scope), true)) return null;
    let end: End | 'next' | null = null;
    try {
      end = yield* take(propertyOf(result, 'value', scope));
    } finally {
      if (end !== 'next' && has(iterator, 'return', scope))
        yield callMethod(iterator, 'return', [], site, scope);
    }
    if (end !== 'next') return end;
  }
}
