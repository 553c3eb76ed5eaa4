/** Models a lock in one field of a hash as a key of its own: HSETNX is a SETNX on that key, and HDEL a DEL. */
import { concat, constant, type Value } from '../../interpreter/values.js';
import { FIELD_COMMANDS } from '../../knowledge/command-aliases.js';
import { commandSpec } from '../../knowledge/commands.js';
import type { RawCommand } from './arguments.js';

export class FieldLocks {
  /** By the id of each hash, the field that this run last passed to HSETNX. */
  private readonly fields = new Map<string, Value>();

  /** Null for other commands, and for other fields. */
  asKeyCommand(name: string, [hash, field, ...rest]: readonly Value[]): RawCommand | null {
    if (!hash || !field) return null;
    const plain = FIELD_COMMANDS.get(name);
    if (plain === 'setnx') this.fields.set(hash.id, field);
    const locked = this.fields.get(hash.id);
    if (!locked) return null;
    const key = concat([hash, constant(' field '), locked]);
    // A TTL of the whole hash also ends the field. Clients order the arguments of HEXPIRE differently.
    if (commandSpec(plain ?? name)?.kind === 'expire') {
      const ttl = [field, ...rest].find(({ kind, id }) => kind !== 'list' && id !== locked.id);
      return { name: plain ?? name, args: [key, ttl ?? field] };
    }
    if (!plain || field.id !== locked.id) return null;
    return { name: plain, args: commandSpec(plain)?.kind === 'write' ? [key, ...rest] : [key] };
  }
}
