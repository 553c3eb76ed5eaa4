/** What the client adapters of `observe` have in common. */
import type { CallStack } from './call-stack.ts';

export type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Commands that a client has just sent together. */
export interface Batch {
  /** Each is a command name and its arguments. */
  readonly commands: readonly (readonly unknown[])[];
  readonly result: Promise<unknown>;
  /** Extracts one reply per command from the result. Anything but an array means that the transaction was aborted. */
  readonly toReplies: (result: unknown) => unknown;
  /** Called synchronously, and only for commands on lock keys. */
  readonly captureStack: () => CallStack;
  /** Called after the reply, when a Cluster or Sentinel client knows its server. */
  readonly identifyServer: () => string;
}

/** Returns the promise that the caller gets in place of `batch.result`. */
export type BatchListener = (batch: Batch) => Promise<unknown>;

export const hasMethod = (target: object, name: string): boolean =>
  typeof Reflect.get(target, name) === 'function';

/** Old clients use promise libraries, so `instanceof` does not work. */
export const isPromise = (value: unknown): value is Promise<unknown> =>
  typeof value === 'object' && value !== null && 'then' in value;

export interface Endpoint {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
}

export function formatServer(
  { host = 'localhost', port = 6379, path }: Endpoint,
  db: number | string = 0,
): string {
  return `${path ?? `${host.replace(/^(?:127\.0\.0\.1|::1)$/, 'localhost')}:${port}`}/${db}`;
}

/** `proceed` calls the original method. The user's call stack starts below `wrapper`. */
type Interception = (args: unknown[], proceed: (args: unknown[]) => unknown, wrapper: Method) => unknown;

/** Replaces methods on objects, reversibly. */
export class Patches {
  readonly #undo: (() => void)[] = [];

  /** Sends the calls of a method through `intercept`. Does nothing if the target has no such method. */
  wrap(target: object, name: string, intercept: Interception): void {
    if (!hasMethod(target, name)) return;
    const original = Reflect.get(target, name) as Method;
    const wasOwn = Object.hasOwn(target, name);
    function wrapper(this: unknown, ...args: unknown[]): unknown {
      return intercept(args, (given) => original.apply(this, given), wrapper);
    }
    Reflect.set(target, name, wrapper);
    this.#undo.unshift(() => {
      // Other code has wrapped the method since, and would lose its wrapper.
      if (Reflect.get(target, name) !== wrapper) return;
      if (wasOwn) Reflect.set(target, name, original);
      else Reflect.deleteProperty(target, name);
    });
  }

  readonly restore = (): void => {
    for (const undo of this.#undo.splice(0)) undo();
  };
}
