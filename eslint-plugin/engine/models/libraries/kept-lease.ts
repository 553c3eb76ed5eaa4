/** Models `trackLease` and `keepLease` of our runtime, which renew a lock that other code acquires and releases. */
import type { ExternalCall, Run } from '../../interpreter/run.js';
import { NULL, UNDEFINED, type Value } from '../../interpreter/values.js';
import type { LockLibrary } from '../../knowledge/libraries.js';
import { once } from '../../memoize.js';
import type { Command, KeyState, Server } from '../redis/server.js';
import { Lease } from './lease.js';

interface KeptLeases {
  /** The latest key of each tracked token, by the token's id. */
  readonly tracked: Map<string, Value>;
  /** The calls that started a renewal. The key is null if the request has not stored that token. */
  readonly started: (Pick<Command, 'activation' | 'eventIndex' | 'site'> & {
    readonly keyState: KeyState | null;
  })[];
}

export const keptLeasesOf = once<Run, KeptLeases>(() => ({ tracked: new Map(), started: [] }));

export function trackLease({ args: [, key = NULL, token = NULL], scope }: ExternalCall): Value {
  keptLeasesOf(scope.run).tracked.set(token.id, key);
  return UNDEFINED;
}

export function keepLease(server: Server, library: LockLibrary, call: ExternalCall): Lease | null {
  const { run, activation } = call.scope;
  const { tracked, started } = keptLeasesOf(run);
  const [token = NULL, given = UNDEFINED] = call.args;
  const named = given.id === UNDEFINED.id ? undefined : given;
  const key =
    tracked.get(token.id) ??
    server.acquired.find(({ acquire, value }) => acquire.library === library.name && value.id === token.id)
      ?.key;
  if (!key) return null;
  if (!named) tracked.delete(token.id);
  const found = server.find(named ?? key);
  const keyState = found?.value.id === token.id ? found : null;
  started.push({ site: call.site, activation, keyState, eventIndex: run.events.length });
  if (!keyState) return null;
  keyState.renews = true;
  return new Lease(server, library, keyState, call, undefined);
}
