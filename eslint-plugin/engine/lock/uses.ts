/** Which commands acquire, renew and release a key. */
import { entryOf } from '../explore/call-stack.ts';
import { actsOn, comparesToken, creationKind, initialValue, valueArgument } from '../explore/commands.ts';
import { listCommandsAfterAcquire } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { derivesFrom, leavesOf } from '../interpreter/values.ts';
import type { Command, Effect, EffectKind, KeyState } from '../models/redis/server.ts';

/** One effect of a command on the key. */
export interface KeyUse {
  readonly command: Command;
  readonly effect: Effect;
}

export const listUses = (command: Command): KeyUse[] =>
  command.effects.map((effect) => ({ command, effect }));

/** Once a result has replaced the token, a compare-and-delete has nothing left to release. */
export function listKeyUses(trace: Trace, keyState: KeyState): KeyUse[] {
  const uses = listCommandsAfterAcquire(trace, keyState)
    .flatMap(listUses)
    .filter(({ effect }) => effect.keyState === keyState);
  const end = uses.find((use) => recordsResult(use, keyState, trace))?.command.number ?? Infinity;
  return uses.filter(({ command }) => command.number <= end || !comparesToken(command));
}

/** True for the SET by which the holder of an idempotency key replaces its claim with the result of its work. That ends the lock. */
export function recordsResult({ command, effect }: KeyUse, keyState: KeyState, trace: Trace): boolean {
  const { acquire } = keyState;
  if (marksAsDone({ command, effect }, keyState)) return true;
  const value = effect.kind === 'write' && !effect.range && valueArgument(command);
  if (!value || !effect.ttl || creationKind(keyState) !== 'acquire' || command.activation.background)
    return false;
  const claim = leavesOf(initialValue(keyState)).filter(({ kind }) => kind === 'fresh');
  const isDeletedLater = trace.commands.some(
    (other) => other.number > command.number && !comparesToken(other) && actsOn(other, keyState, 'delete'),
  );
  return (
    !isDeletedLater &&
    !claim.some((part) => derivesFrom(value, part)) &&
    trace.events
      .slice(acquire.eventIndex, command.eventIndex)
      .some(({ kind, result }) => kind === 'call' && !!result && derivesFrom(value, result))
  );
}

/** True if a script checks the owner, and replaces the token by a word such as `'sent'`. */
export const marksAsDone = (use: KeyUse, { token, value }: KeyState): boolean =>
  isCompareAndSet(use) &&
  !!use.effect.ttl &&
  !use.command.activation.background &&
  token.kind !== 'constant' &&
  value.kind === 'constant' &&
  Number.isNaN(Number(value.value));

export const hasEffect = ({ effect }: KeyUse, ...kinds: readonly EffectKind[]): boolean =>
  kinds.includes(effect.kind);

export const isCompareAndDelete = (use: KeyUse): boolean =>
  hasEffect(use, 'delete') && use.command.ownerChecks.length > 0;

export const isCompareAndSet = (use: KeyUse): boolean =>
  hasEffect(use, 'write') && use.command.ownerChecks.length > 0;

/** True for a release, whether or not it has removed the key. */
export const triesToRelease = ({ effect }: KeyUse): boolean =>
  effect.kind === 'delete' || effect.attempted === 'delete';

/** The command that first sets the TTL, in the same entry, is part of the acquire. */
export const isPartOfAcquire = ({ command }: KeyUse, { expiry, acquire }: KeyState): boolean =>
  (expiry === command && entryOf(command) === entryOf(acquire)) || isCopyOf(command, acquire);

/** `local.set(key, value); remote.set(key, value)`: a cache with two levels. */
const isCopyOf = (command: Command, acquire: Command): boolean =>
  command.eventIndex === acquire.eventIndex + 1 &&
  acquire.effects.every(({ kind }) => kind === 'write') &&
  command.activation === acquire.activation &&
  command.site !== acquire.site &&
  command.name === 'set' &&
  acquire.name === 'set';

export const commandsWith = (uses: readonly KeyUse[], ...kinds: readonly EffectKind[]): Command[] =>
  uses.flatMap((use) => (hasEffect(use, ...kinds) ? use.command : []));
