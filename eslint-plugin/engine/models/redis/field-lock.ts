/** Models a lock in one field of a hash as a key of its own: HSETNX is a SETNX on that key, HSETEX an MSETEX, and HDEL a DEL. */
import { hasIdentifierLike } from '../../interpreter/facts.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { concat, constant, type Value } from '../../interpreter/values.ts';
import { FIELD_COMMANDS } from '../../knowledge/command-aliases.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { parseOptions } from '../../knowledge/options.ts';
import { hasLockWord } from '../../knowledge/vocabulary.ts';
import { wordOf, type RawCommand } from './arguments.ts';
import { patternOf } from './keys.ts';

export interface KeyCommand extends RawCommand {
  /** The command on the field, if it is not the one named. */
  readonly onField?: string | undefined;
  readonly hasUnknownOption?: boolean;
}

const keyOfField = (hash: Value, field: Value): Value => concat([hash, constant(' field '), field]);

export class FieldLocks {
  /** By the id of each hash, the field that this run last passed to HSETNX, or to HSETEX with FNX. */
  private readonly fields = new Map<string, Value>();

  /** By the id of each hash that is a lock as a whole, the field that this run has tested. */
  private readonly flags = new Map<string, Value>();

  /** The ids of the hashes in which HSETEX has taken a field. HSETNX more often fills a record, so its field is followed less far. */
  private readonly leased = new Set<string>();

  /** For the method of a client. Null for other commands, and for other fields. */
  asKeyCommand(name: string, args: readonly Value[], caller: Activation): KeyCommand | null {
    const command = this.asCommandOnLease(name, args, caller) ?? this.translate(name, args, caller);
    return command && { onField: FIELD_COMMANDS.has(name) ? name : undefined, ...command };
  }

  /** For the words of a command, as a script or a raw call sends them. Null unless it is HSETEX, or meets a field that HSETEX has taken. */
  asCommandOnLease(name: string, args: readonly Value[], caller: Activation): KeyCommand | null {
    if (name === 'hsetex') return this.translateHsetex(args);
    const [hash, another] = args;
    const field = hash && this.leased.has(hash.id) && this.fields.get(hash.id);
    if (!field) return null;
    if (!another && (name === 'del' || name === 'unlink'))
      return { name, args: [keyOfField(hash, field)], onField: 'hdel' };
    const command = this.translate(name, args, caller);
    return command && { ...command, onField: FIELD_COMMANDS.has(name) ? name : undefined };
  }

  private translateHsetex(args: readonly Value[]): KeyCommand | null {
    const { operands, condition, expiry, unread, rest } = parseOptions('hsetex', args, wordOf);
    const [[hash], [count, field, value, ...others]] = [operands, rest];
    if (!hash || !field || !value) return null;
    if (condition?.keyword === 'FNX') {
      this.fields.set(hash.id, field);
      this.leased.add(hash.id);
    } else if (this.fields.get(hash.id)?.id !== field.id) return null;
    const options = [
      ...(condition ? [constant(condition.keyword === 'FNX' ? 'NX' : 'XX')] : []),
      ...(expiry ? [constant(expiry.keyword), ...(expiry.operand ? [expiry.operand] : [])] : []),
    ];
    return {
      name: 'msetex',
      args: [constant(1), keyOfField(hash, field), value, ...options],
      onField: 'hsetex',
      // The model follows only one field of a hash.
      hasUnknownOption: unread.length > 0 || others.length > 0 || wordOf(count) !== '1',
    };
  }

  private translate(
    name: string,
    [hash, field, ...rest]: readonly Value[],
    caller: Activation,
  ): RawCommand | null {
    if (!hash || !field) return null;
    const plain = FIELD_COMMANDS.get(name);
    if (plain === 'setnx') this.fields.set(hash.id, field);
    const locked = this.fields.get(hash.id);
    if (!locked) return plain ? this.asFlagCommand(plain, hash, [field, ...rest], caller) : null;
    const key = keyOfField(hash, locked);
    // A TTL of the whole hash also ends the field. Clients order the arguments of HEXPIRE differently.
    if (commandSpec(plain ?? name)?.kind === 'expire') {
      const ttl = [field, ...rest].find(({ kind, id }) => kind !== 'list' && id !== locked.id);
      return { name: plain ?? name, args: [key, ttl ?? field] };
    }
    // GLIDE's HDEL takes a list.
    const fields = plain === 'del' && field.kind === 'list' ? field.items : [field];
    if (!plain || fields.every(({ id }) => id !== locked.id)) return null;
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
