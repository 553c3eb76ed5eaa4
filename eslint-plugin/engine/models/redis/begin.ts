/** Registers a command with the server model and records it in the trace. */
import type { ExternalCall } from '../../interpreter/run.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { FALSE, propertyIn, truth, unknown, type Value } from '../../interpreter/values.ts';
import { isClientPackage } from '../../knowledge/clients.ts';
import type { Command, Server } from './server.ts';

/** The client package that a value derives from. */
export function packageOf(client: Value | null | undefined, depth = 5): string | null {
  // `class Store extends Redis`
  if (client?.kind === 'object') return packageOf(client.proto, depth - 1);
  if (client?.kind !== 'unknown' || depth <= 0) return null;
  return client.module !== null && isClientPackage(client.module)
    ? client.module
    : packageOf(client.from[0], depth - 1);
}

/** @param library the lock library that sends it; null for a client */
export function beginCommand(
  server: Server,
  library: { readonly name: string } | null,
  { scope, site, name, args, written = [], self }: ExternalCall,
): Command {
  const { run, activation } = scope;
  // A client that has sent a command exists, whatever the path has guessed before.
  if (self) run.assume(self);
  const callStack = [site];
  for (let at: Activation | null = activation; at; at = at.caller)
    if (at.site && 'callee' in at.site && at.site !== callStack.at(-1)) callStack.push(at.site);
  const command = server.begin({
    callStack,
    written,
    name,
    site,
    activation,
    args,
    eventIndex: run.events.length,
    library: library?.name ?? null,
    client: packageOf(self),
    receiver: self,
    isAborted: hasSignalFlag(written, 'aborted'),
    isCancellable: hasSignalFlag(written, 'cancellable'),
  });
  scope.record('command', site, name, `${name}@${site.range[0]}`, args);
  return command;
}

/** The error that clients reject with during an outage. */
export const UNREACHABLE = unknown('unreachable', 'member', { name: 'Error' });

/** Reads a flag of a trailing abort signal. The Go frontend lowers a context to one. */
const hasSignalFlag = (args: readonly Value[], flag: string): boolean =>
  truth(propertyIn(args.at(-1), flag) ?? FALSE) === true;
