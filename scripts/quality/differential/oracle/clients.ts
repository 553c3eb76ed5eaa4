/**
 * The packages `ioredis` and `redis` as a program gets them. The real clients build each command and convert its reply, but hand it
 * to the oracle instead of a socket, so the order of commands is the same in every run.
 */
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import type { Command } from './store.ts';

export type Send = (command: Command) => Promise<unknown>;

/** @param url the oracle's server, whichever address the program passes */
export function createClientPackages(url: string, send: Send): Record<string, object> {
  class Ioredis extends Redis {
    constructor() {
      super(url, { lazyConnect: true });
    }

    override sendCommand(command: Parameters<Redis['sendCommand']>[0]): unknown {
      // A command from `defineCommand` chooses between EVAL and EVALSHA when it is encoded.
      command.toWritable(this);
      send([command.name, ...(command.args as string[])]).then(command.resolve, command.reject);
      return command.promise;
    }
  }

  async function sendCommand(command: Command): Promise<unknown> {
    // The encoder of node-redis refuses the same.
    if (!command.every((part) => typeof part === 'string' || Buffer.isBuffer(part)))
      throw new TypeError('each argument must be a string or a Buffer');
    return send(command);
  }
  // The object that `createClient` returns sends every command through its `_self`.
  const createNodeRedis = (): object =>
    Object.defineProperties((createClient({ url }) as unknown as { _self: object })._self, {
      connect: { value: () => Promise.resolve() },
      isOpen: { value: true },
      sendCommand: { value: sendCommand },
    });

  return { ioredis: { Redis: Ioredis }, redis: { createClient: createNodeRedis } };
}
