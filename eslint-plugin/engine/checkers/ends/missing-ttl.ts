/** Reports a call of our runtime that gets no TTL. The runtime has no default, so that call throws. */
import { localSite } from '../../explore/sites.ts';
import type { Run } from '../../interpreter/run.ts';
import { isUndefined, type Value } from '../../interpreter/values.ts';
import type { Command } from '../../models/redis/server.ts';
import { reportOrder, type Section } from '../section/section.ts';

export function checkMissingTtl(section: Section): void {
  const { keyState, uses, traces } = section;
  const renewals = uses.flatMap(({ command }) => (command.name === 'renewLease' ? command : []));
  for (const command of [keyState.acquire, ...renewals].filter(lacksTtl)) {
    // A single path may have guessed that an optional setting is missing.
    const isAlways = traces
      .flatMap(({ commands }) => commands)
      .filter((other) => other.name === command.name)
      .filter((other) => command.callStack.every((call, depth) => call === other.callStack[depth]))
      .every(lacksTtl);
    if (isAlways) reportOrder(section, { defect: 'missingTtl', site: localSite(command), related: command });
  }
}

function lacksTtl({ library, name, receiver, written, site, activation: { run } }: Command): boolean {
  if (library !== 'lockproof' || run.openSpreads.has(site)) return false;
  // `renewLease(lease)` repeats the TTL of its acquire.
  if (name === 'renewLease') return written.length > 2 && omitsTtl(written[3], run);
  const isOfFactory = receiver?.kind === 'unknown' && receiver.name === library;
  if (receiver && !isOfFactory) return false;
  const [own] = written.slice(receiver ? 1 : 2, name === 'withLock' ? -1 : undefined);
  return omitsTtl(own, run) && (!isOfFactory || omitsTtl(receiver.from[1], run));
}

function omitsTtl(options: Value | undefined, { events }: Run): boolean {
  if (options?.kind !== 'object') return !options || isUndefined(options);
  const ttl = options.properties.get('ttlMs');
  // Unread code may complete an object that it is given.
  const isHandedOn = events.some(({ kind, values }) => kind === 'call' && values.includes(options));
  return !options.open && !isHandedOn && (!ttl || isUndefined(ttl));
}
