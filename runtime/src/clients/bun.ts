/** Bun's built-in client. Every version has `send`. */
import { systemClock } from '../clock.ts';
import { byCommand, type ClientAdapter, type ScriptArgument } from './adapter.ts';
import { resendOnce } from './resend.ts';
import { detectStandIn } from './stand-ins.ts';

/** The methods that identify this client. */
export interface BunClient {
  send(...args: never[]): unknown;
  getBuffer(...args: never[]): unknown;
  setnx(...args: never[]): unknown;
}

interface Callable {
  send(command: string, args: ScriptArgument[]): Promise<unknown>;
}

export function bun(client: BunClient): ClientAdapter {
  const callable = client as unknown as Callable;
  return {
    library: 'Bun',
    clock: systemClock,
    keyPrefix: '',
    // The client connects lazily, so `connected: false` does not mean closed.
    isClosed: () => false,
    ...detectStandIn(client, ['send'], 'bufferedAmount'),
    mixesReplies: true,
    ...byCommand((command, args) => callable.send(command, args)),
    ...resendOnce(),
  };
}
