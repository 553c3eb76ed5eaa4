/** Models a lock in one field of a hash as a key of its own: HSETNX is a SETNX on that key, and HDEL a DEL. */
import { hasIdentifierLike } from '../../interpreter/facts.js';
import type { Activation } from '../../interpreter/scope.js';
import { concat, constant, type Value } from '../../interpreter/values.js';
import { FIELD_COMMANDS } from '../../knowledge/command-aliases.js';
import { commandSpec } from '../../knowledge/commands.js';
import { hasLockWord } from '../../knowledge/vocabulary.js';
import type { RawCommand } from './arguments.js';
import { patternOf } from './keys.js';

export class FieldLocks {
  /** By the id of each hash, the field that this run last passed to HSETNX. */
  private readonly fields = new Map<string, Value>();

  /** By the id of each hash that is a lock as a whole, the field that this run has tested. */
  private readonly flags = new Map<string, Value>();

  /** Null for other commands, and for other fields. */
  asKeyCommand(
    name: string,
    [hash, field, ...rest]: readonly Value[],
    caller: Activation,
  ): RawCommand | null {
    if (!hash || !field) return null;
    const plain = FIELD_COMMANDS.get(name);
    if (plain === 'setnx') this.fields.set(hash.id, field);
    const locked = this.fields.get(hash.id);
    if (!locked) return plain ? this.asFlagCommand(plain, hash, [field, ...rest], caller) : null;
    const key = concat([hash, constant(' field '), locked]);
    // A TTL of the whole hash also ends the field. Clients order the arguments of HEXPIRE differently.
    if (commandSpec(plain ?? name)?.kind === 'expire') {
      const ttl = [field, ...rest].find(({ kind, id }) => kind !== 'list' && id !== locked.id);
      return { name: plain ?? name, args: [key, ttl ?? field] };
    }
    if (!plain || field.id !== locked.id) return null;
    return { name: plain, args: commandSpec(plain)?.kind === 'write' ? [key, ...rest] : [key] };
  }

  /** A hash that one request tests, fills and deletes stands for a plain key: its HGET is a GET, and its HSET a SET. */
  private asFlagCommand(
    name: string,
    hash: Value,
    [field, value]: readonly [Value, ...Value[]],
    caller: Activation,
  ): RawCommand | null {
    const isTest = (name === 'get' || name === 'exists') && field.kind === 'constant';
    if (isTest && hasLockWord(patternOf(hash)) && isFilledAndDeleted(caller)) this.flags.set(hash.id, field);
    const flag = this.flags.get(hash.id);
    if (flag?.kind !== 'constant') return null;
    if (name !== 'set') return field.id === flag.id ? { name, args: [hash] } : null;
    const stored =
      field.kind === 'object' ? field.properties.get(String(flag.value)) : field.id === flag.id && value;
    return stored ? { name, args: [hash, stored] } : null;
  }
}

/** True if the file writes hashes, and a running function goes on to delete or release something. */
function isFilledAndDeleted(caller: Activation): boolean {
  if (!hasIdentifierLike(caller.module.program, /^hset$/)) return false;
  for (let call: Activation | null = caller; call?.fn; call = call.caller)
    if (hasIdentifierLike(call.fn.body, /^(?:h?del$|unlink$|release|unlock)/)) return true;
  return false;
}
