/** valkey-glide 2, single and cluster. It routes a script by its first key, and rejects when the connection is lost. */
import { systemClock } from '../clock.ts';
import { byCommand, type ClientAdapter, type ScriptArgument } from './adapter.ts';
import { resendOnce } from './resend.ts';
import { detectStandIn } from './stand-ins.ts';

/** The methods that identify this client. */
export interface GlideClient {
  invokeScript(...args: never[]): unknown;
  customCommand(...args: never[]): unknown;
}

interface Callable {
  isClosed?: boolean;
  /** Present only on a Cluster client. */
  invokeScriptWithRoute?: unknown;
  customCommand(command: ScriptArgument[]): Promise<unknown>;
}

export function glide(client: GlideClient): ClientAdapter {
  const callable = client as unknown as Callable;
  return {
    library: 'valkey-glide',
    clock: systemClock,
    keyPrefix: '',
    isCluster: callable.invokeScriptWithRoute !== undefined,
    isClosed: () => callable.isClosed === true,
    // The library converts the arguments of all commands alike.
    toArgument: (token) => token ?? (token === null ? 'null' : 'undefined'),
    ...detectStandIn(client, ['customCommand'], 'configRewrite'),
    ...byCommand((command, args) => callable.customCommand([command, ...args])),
    ...resendOnce(),
  };
}
