/** An AbortSignal that checks the deadline on each read, so `aborted` is correct before any timer has run. */
import { captureContext } from './node.ts';

export interface LeaseSignal {
  readonly signal: AbortSignal;
  /** Runs the listeners in the async context in which the signal was created. */
  abort(reason: Error | null): void;
}

export function createLeaseSignal(checkDeadline: () => void): LeaseSignal {
  const controller = new AbortController();
  const inContext = captureContext();
  const { signal } = controller;
  const { get } = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(signal), 'aborted') as {
    get: () => boolean;
  };
  const throwIfAborted = signal.throwIfAborted.bind(signal);
  Object.defineProperty(signal, 'aborted', {
    configurable: true,
    get: () => {
      checkDeadline();
      return get.call(signal);
    },
  });
  Object.defineProperty(signal, 'throwIfAborted', {
    configurable: true,
    value: () => {
      checkDeadline();
      throwIfAborted();
    },
  });
  return {
    signal,
    abort: (reason) => {
      inContext(() => {
        controller.abort(reason);
      });
    },
  };
}
