/** Models `trackLease` and `keepLease` of our runtime, which renew a lock that other code acquires and releases. */
import { tracked } from '../../caches.ts';
import { raise } from '../../interpreter/flow.ts';
import type { ExternalCall, Run } from '../../interpreter/run.ts';
import { NULL, UNDEFINED, type Value } from '../../interpreter/values.ts';
import type { LockLibrary } from '../../knowledge/libraries.ts';
import type { Command, KeyState, Server } from '../redis/server.ts';
import { errorAt, Lease } from './lease.ts';

interface KeptLeases {
  /** The ids of the tracked tokens. */
  readonly tracked: Set<string>;
  /** The calls that started a renewal. The key is null if the request has not stored that token. */
  readonly started: (Pick<Command, 'activation' | 'eventIndex' | 'site'> & {
    readonly keyState: KeyState | null;
  })[];
}

export const keptLeasesOf = tracked<Run, KeptLeases>(() => ({ tracked: new Set(), started: [] }));

export function trackLease({ args: [, , token = NULL], scope }: ExternalCall): Value {
  keptLeasesOf(scope.run).tracked.add(token.id);
  return UNDEFINED;
}

export function keepLease(server: Server, library: LockLibrary, call: ExternalCall): Lease | null {
  const { run, activation } = call.scope;
  const { tracked, started } = keptLeasesOf(run);
  const [token = NULL, key = UNDEFINED] = call.args;
  // A helper that was refused may return neither.
  if (run.isMissing(token)) return null;
  if (key.id === UNDEFINED.id) raise(errorAt(call.site));
  const isKnown =
    tracked.has(token.id) ||
    server.acquired.some(({ acquire, value }) => acquire.library === library.name && value.id === token.id);
  if (!isKnown) return null;
  const found = server.find(key);
  const keyState = found?.value.id === token.id ? found : null;
  started.push({ site: call.site, activation, keyState, eventIndex: run.events.length });
  if (!keyState) return null;
  keyState.renews = true;
  return new Lease(server, library, keyState, call, undefined);
}
