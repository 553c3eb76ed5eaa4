/** Queries on one executed command. */
import type { Value } from '../interpreter/values.ts';
import { commandSpec } from '../knowledge/commands.ts';
import { symbolicKeyOf } from '../models/redis/keys.ts';
import { readOptions } from '../models/redis/options.ts';
import { causes, type Command, type Effect, type EffectKind, type KeyState } from '../models/redis/server.ts';

/** A DELEX without IFEQ is a plain delete. */
export const comparesToken = ({ name, library, args }: Command): boolean =>
  library !== null ||
  name === 'eval' ||
  (name === 'delex' ? !!readOptions(name, args).expected : commandSpec(name)?.condition === 'equal');

/** True if a command compared the token and left the key unchanged. */
export const wasRefused = (command: Command): boolean =>
  comparesToken(command) && !causes(command, 'delete', 'extend');

export const scansKeys = ({ name }: Command): boolean => commandSpec(name)?.kind === 'scan';

export const valueArgument = ({ args, name }: Command): Value | undefined =>
  args[commandSpec(name)?.valueAt ?? 1];

/** The value that the acquire stored. `KeyState.value` may have changed since. */
export const initialValue = ({ acquire, token }: KeyState): Value =>
  (acquire.name.startsWith('set') ? valueArgument(acquire) : undefined) ?? token;

/** The kind of effect that created the key. */
export const creationKind = (keyState: KeyState): EffectKind | undefined =>
  keyState.acquire.effects.find((effect) => effect.keyState === keyState)?.kind;

/** True for a delete that has not found its key, or whose comparison has failed. */
export const failsToDelete = ({ effects }: Command): boolean =>
  effects.some(({ attempted }) => attempted === 'delete');

type Key = Pick<KeyState, 'symbolicKey'>;

const effectsOf = ({ effects }: Command, kinds: readonly EffectKind[]): readonly Effect[] =>
  kinds.length > 0 ? effects.filter(({ kind }) => kinds.includes(kind)) : effects;

/** True if a command is given this very key, whether or not the key exists. `kinds` limits the effects that count. */
export const namesKey = (command: Command, { symbolicKey }: Key, ...kinds: EffectKind[]): boolean =>
  effectsOf(command, kinds).some(({ key }) => symbolicKeyOf(key) === symbolicKey);

/** True if a command creates or finds this key, whoever holds it and however the command spells it. */
export const meetsKey = (command: Command, { symbolicKey }: Key, ...kinds: EffectKind[]): boolean =>
  effectsOf(command, kinds).some(({ keyState }) => keyState?.symbolicKey === symbolicKey);

export const readsKey = (command: Command, key: Key): boolean => namesKey(command, key, 'read');

/** True if two commands are given one key. */
export const shareKey = (command: Command, { effects }: Command, ...kinds: EffectKind[]): boolean =>
  effects.some(({ key }) => namesKey(command, { symbolicKey: symbolicKeyOf(key) }, ...kinds));

/** True if a command creates or finds this very acquisition of a key. */
export const actsOn = (command: Command, held: KeyState, ...kinds: EffectKind[]): boolean =>
  effectsOf(command, kinds).some(({ keyState }) => keyState === held);

export const meetsCompetitor = ({ effects }: Command): boolean =>
  effects.some(({ holder }) => holder === 'B');
