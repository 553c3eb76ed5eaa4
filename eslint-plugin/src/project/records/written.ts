/** Records where a lock's commands and their operands are written, so that a repair can find them without a run. */
import {
  argumentsOf,
  blameSite,
  comparesToken,
  roleOf,
  tokenOf,
  type Command,
  type KeyState,
} from 'lockproof-engine';
import type { TracedCommand } from '../../locks/index.ts';
import { calledOn, functionOf, stringValue } from '../../semantic/syntax/ast.ts';
import { findFile, locate } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import type { Location, StoredValue, WrittenCommand } from './index.ts';

const locateIfKnown = (node: Node | null | undefined): Location | null => (node ? locate(node) : null);

/** Many traces repeat a command; the first one with each call stack describes it. */
export const distinctByStack = (commands: readonly TracedCommand[]): TracedCommand[] =>
  distinct(commands, ({ command }) => command.callStack.map(({ range }) => range[1]).join());

/** The acquires, renewals and releases among some commands, each once. */
export const listWritten = (commands: readonly TracedCommand[]): WrittenCommand[] =>
  distinctByStack(commands).flatMap((traced) => describeWritten(traced) ?? []);

export function describeWritten({ command, effect }: TracedCommand): WrittenCommand | null {
  const { site } = command;
  const [role, location] = [roleOf(command, effect), locate(site)];
  const changesKey = role === 'acquire' || role === 'overwrite' || role === 'release' || role === 'renew';
  if (!changesKey || !location || site.type !== 'CallExpression') return null;
  const held = effect.keyState?.acquire === command ? effect.keyState : null;
  // The EXPIRE that completes an acquire is part of that.
  if (role === 'acquire' && !held && effect.kind === 'extend') return null;
  const blamed = blameSite(command, effect.key);
  const word = blamed.type === 'CallExpression' ? findWord(blamed, command.name) : undefined;
  const call = word ? (blamed as CallExpression) : site;
  const { key, value } = argumentsOf(command, call);
  // A lock library's object is no client, and it may lock a list of keys at once.
  const isOfLibrary = command.library !== null;
  const client = isOfLibrary ? null : calledOn(call);
  const keys = isOfLibrary && key?.parent?.type === 'ArrayExpression' ? key.parent : key;
  const expiry = held?.expiry === command ? null : held?.expiry;
  const expiryCall = expiry && blameSite(expiry, effect.key);
  return {
    ...(locate(call) ?? location),
    role: role === 'overwrite' ? 'renew' : role,
    name: isOfLibrary ? null : (command.onField ?? command.name),
    wrapperCall: blamed === call ? null : locate(blamed),
    operands: {
      scope: locateIfKnown(functionOf(call)),
      client: locateIfKnown(client),
      key: locateIfKnown(keys),
      value: locateIfKnown(value),
      passed: locateIfKnown(argumentsOf(command, blamed).value),
      ttl: locateTtl(expiry ?? command, expiryCall ?? call),
    },
    expiry: locateIfKnown(expiryCall),
    stored: held && describeStored(held),
    isCompared: comparesToken(command),
    isScript: effect.range !== null,
  };
}

/** The command's name in `send('DEL', key)` and `sendCommand(['DEL', key])`. */
export const findWord = (call: CallExpression, name: string | null): Node | undefined =>
  findFile(call)?.traits.language
    ? undefined
    : call.arguments
        .flatMap((argument) =>
          argument.type === 'ArrayExpression' ? (argument.elements[0] ?? []) : argument,
        )
        .find((argument) => stringValue(argument)?.toLowerCase() === name);

function locateTtl(command: Command, call: Node): WrittenCommand['operands']['ttl'] {
  const unit = command.effects.find((effect) => effect.ttl)?.ttl?.unit;
  const place = locateIfKnown(argumentsOf(command, call).ttl);
  return place && (unit === 'EX' || unit === 'PX') ? { ...place, unit: unit === 'EX' ? 's' : 'ms' } : null;
}

/** Heuristic, best first: the names of a record's field that says who owns the lock. */
const OWNER_FIELDS = [/token/i, /lock_?id|owner|holder/i, /id$/i];

function describeStored(keyState: KeyState): StoredValue {
  const { followsFromKey, isUnique, isOwn } = tokenOf(keyState);
  const { value } = keyState;
  const record = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from[0] : value;
  const fields = record?.kind === 'object' ? [...record.properties.keys()] : null;
  const [ownerField = null] = OWNER_FIELDS.flatMap((name) => fields?.find((field) => name.test(field)) ?? []);
  return {
    kind: followsFromKey ? 'constant' : isUnique ? 'random' : isOwn ? 'given' : 'id',
    isRecord: !!fields,
    ownerField,
  };
}
