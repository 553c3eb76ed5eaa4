/** Maps connection addresses to the names that clients give themselves. */
import { BoundedMap } from '../../testing/bounded-map.ts';

export const MAX_CONNECTIONS = 50_000;

export class Clients {
  readonly #names = new BoundedMap<string, string>(MAX_CONNECTIONS);

  /** @param list the reply to CLIENT LIST */
  addList(list: string): void {
    for (const [, address = '', name = ''] of list.matchAll(/\baddr=(\S+).*? name=(\S*)/g))
      this.rename(address, name);
  }

  rename(address: string, name: string): void {
    if (name === '') this.#names.delete(address);
    else this.#names.set(address, name);
  }

  nameOf(address: string): string {
    return this.#names.get(address) ?? address;
  }

  /** Connections from one host may belong to one pool, unless they have different names. */
  areDifferentPrograms(one: string, other: string): boolean {
    if (hostOf(one) !== hostOf(other)) return true;
    const [a, b] = [this.#names.get(one), this.#names.get(other)];
    return a !== undefined && b !== undefined && a !== b;
  }
}

const hostOf = (address: string): string => address.slice(0, address.lastIndexOf(':'));
