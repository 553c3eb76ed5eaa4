/** A release is checked without its acquire only if that lies outside the file. A request that makes the token holds the acquire too. */
import { comparesToken, valueArgument } from '../explore/commands.ts';
import { localSite } from '../explore/sites.ts';
import { derivesFrom } from '../interpreter/values.ts';
import { commandSpec } from '../knowledge/commands.ts';
import { containsFreshRandom } from '../lock/stored-value.ts';
import { causes, type Command } from '../models/redis/server.ts';
import type { Invariant } from './invariant.ts';

export const acquireIsElsewhere: Invariant = ({ main }) => {
  const { baselineTrace, traces, uses } = main;
  const offered = uses.flatMap(({ command }) => (comparesToken(command) ? command.args : []));
  const storesOffered = ({ effects, args }: Command): boolean =>
    effects.some(
      ({ kind, keyState }) =>
        keyState?.symbolicKey !== main.keyState.symbolicKey && (kind === 'acquire' || kind === 'write'),
    ) && args.some((arg) => containsFreshRandom(arg) && offered.some((token) => derivesFrom(token, arg)));
  const acquire =
    baselineTrace.commands.find(storesOffered) ??
    traces.flatMap(({ commands }) => commands).find(neverStores);
  return acquire ? [{ gap: 'acquireMissesKey', path: main, site: localSite(acquire) }] : [];
};

/** No other code can have stored a value that the request has just made, so a SET that needs the key to exist is a failed acquire. */
function neverStores(command: Command): boolean {
  const value = commandSpec(command.name)?.kind === 'write' ? valueArgument(command) : undefined;
  return !!value && containsFreshRandom(value) && causes(command, 'miss');
}
