/** Shares one listener per signal, because Node warns of a leak above ten. */
import { Bag } from './bag.ts';

/** Polyfills have no `reason`. */
export const reasonOf = (signal: AbortSignal): unknown =>
  signal.reason === undefined ? new DOMException('This operation was aborted', 'AbortError') : signal.reason;

const listenersBySignal = new WeakMap<AbortSignal, Bag<() => void>>();

/** Calls `listener` when the signal aborts. Returns a function that removes it. */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const listeners = listenersBySignal.get(signal) ?? listenTo(signal);
  const entry = listeners.add(listener);
  return () => {
    listeners.remove(entry);
  };
}

function listenTo(signal: AbortSignal): Bag<() => void> {
  const listeners = new Bag<() => void>();
  listenersBySignal.set(signal, listeners);
  const abort = (): void => {
    for (const listener of listeners.takeAll()) listener();
  };
  signal.addEventListener('abort', abort, { once: true });
  return listeners;
}
