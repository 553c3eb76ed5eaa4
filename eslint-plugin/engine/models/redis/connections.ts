/** Tells clients apart that see different keys. The server model itself has a single key space. */
import { isUndefined, propertyIn, truth, type Value } from '../../interpreter/values.ts';
import { packageOf } from './begin.ts';
import type { Command } from './records.ts';

/** The options that select a server, a database or a part of one. */
const ADDRESS_OPTIONS = ['url', 'host', 'port', 'db', 'database', 'keyPrefix'];

/** False if both clients were visibly created, and with different addresses. */
export function mayShareKeys(a: Value | null, b: Value | null): boolean {
  const [first, second] = [addressOf(a), addressOf(b)];
  return first === null || second === null || first === second;
}

/** Null unless the value comes straight from a client's constructor or `createClient`. */
function addressOf(client: Value | null): string | null {
  if (client?.kind !== 'unknown' || packageOf(client) === null) return null;
  if (client.path.at(-1) !== 'new' && client.name !== 'createClient') return null;
  return client.from
    .flatMap((arg) => {
      if (arg.kind !== 'object') return packageOf(arg) === null ? arg.id : [];
      return ADDRESS_OPTIONS.flatMap((name) => {
        const value = arg.properties.get(name);
        return value && !isUndefined(value) && value.id !== '0' ? `${name}=${value.id}` : [];
      });
    })
    .join();
}

/** True if a client adds its `keyPrefix` for only one of two commands. The model's keys leave that prefix out. */
export const differInKeyPrefix = (a: Command, b: Command): boolean =>
  a.isVerbatim !== b.isVerbatim && clientOf(a)?.id === clientOf(b)?.id && hasKeyPrefix(clientOf(a));

/** A function of the runtime gets its client as the first argument. */
const clientOf = ({ library, receiver, written }: Command): Value | undefined =>
  receiver ?? (library === 'lockproof' ? written[0] : undefined);

/** Looks through calls such as `connect()` for the options of the client. */
function hasKeyPrefix(client: Value | undefined): boolean {
  if (client?.kind !== 'unknown' || packageOf(client) === null) return false;
  const prefix = client.from.map((arg) => propertyIn(arg, 'keyPrefix')).find(Boolean);
  return prefix ? truth(prefix) === true : hasKeyPrefix(client.from[0]);
}
