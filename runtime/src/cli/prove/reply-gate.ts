/**
 * Withholds replies from the functions under test, to pause a release between two commands. This happens inside the process:
 * a TCP proxy would be bypassed by Cluster redirects and by hard-coded addresses, and would fail TLS host name checks.
 */
import { Socket } from 'node:net';
import { ADAPTER } from '../../clients/adapter.ts';
import type { ReplyControl } from '../../testing/fault-proxy.ts';
import { cliSockets } from '../redis/connection.ts';

export class ReplyGate implements ReplyControl {
  #withheld: (() => void)[] | null = null;
  #onReply: (() => void) | null = null;

  holdReplies(): void {
    this.#withheld ??= [];
  }

  nextReply(): Promise<void> {
    return new Promise((resolve) => (this.#onReply = resolve));
  }

  flow(): void {
    const withheld = this.#withheld ?? [];
    this.#withheld = null;
    for (const deliver of withheld) deliver();
  }

  /** Returns false if the gate is open, and the caller should deliver the reply itself. */
  withhold(deliver: () => void): boolean {
    this.#onReply?.();
    this.#withheld?.push(deliver);
    return this.#withheld !== null;
  }
}

/**
 * Gates what the user's sockets receive from these ports, after TLS decryption.
 *
 * @param ports `undefined` stands for Unix sockets
 * @returns a function that removes the gate
 */
export function gateSockets(gate: ReplyGate, ports: readonly (number | undefined)[]): () => void {
  const push = Reflect.get(Socket.prototype, 'push');
  Socket.prototype.push = function (this: Socket, ...args) {
    const deliver = (): boolean => push.apply(this, args);
    const isGated = !cliSockets.has(this) && ports.includes(this.remotePort);
    return (isGated && gate.withhold(deliver)) || deliver();
  };
  return () => {
    Socket.prototype.push = push;
  };
}

/** Gates the asynchronous methods of the in-memory client and of its runtime adapter. */
export function gateMethods(gate: ReplyGate, client: object): object {
  const passGate = (): Promise<void> =>
    new Promise((resolve) => {
      if (!gate.withhold(resolve)) resolve();
    });
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (name === ADAPTER) return gateMethods(gate, member as object);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const result: unknown = Reflect.apply(member, target, args);
        return result instanceof Promise ? result.finally(passGate) : result;
      };
    },
  });
}
