/** Pairs an acquire with a release by what both send, where their names say nothing. */
import type { Branch } from '../interpreter/run.ts';
import { patternOf } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { mayStandForAcquire, readsReply } from './candidates.ts';
import { comparesToken, creationKind } from './commands.ts';
import { readsValue } from './control-dependence.ts';
import { execute } from './execute.ts';
import { withLockBudget } from './path.ts';
import { flipBranch } from './plan.ts';
import type { Trace } from './trace.ts';

/** With more branches before it, a SET counts as that of a general wrapper. */
const MAX_BRANCHES = 4;

/** True if the acquire stores an owner with a TTL, and the partner only checks the owner and acts. */
export function checksOwnerOf(keyState: KeyState, { commands }: Trace): boolean {
  const expectsRefusal = creationKind(keyState) === 'acquire' || readsReply(keyState);
  if (!expectsRefusal || !keyState.expiry || keyState.value.kind === 'constant') return false;
  // A script may receive the whole key as a parameter, such as `handle.key`.
  const patterns = [keyState.pattern, ...(commands.every(comparesToken) ? ['*'] : [])];
  return (
    releasesOnly(patterns, commands) &&
    commands.some((command) => comparesToken(command) || readsValue(command))
  );
}

/**
 * True if the partner only sends a known script for the held key. That pairs even a SET which lacks NX or a TTL, unless the caller
 * chooses those, as with a general wrapper.
 */
export function isReleasedByScript(keyState: KeyState, acquirer: Trace, { commands }: Trace): boolean {
  const { expiry, pattern, value } = keyState;
  // Any key would also match a marker, which has no TTL.
  const patterns = expiry ? [pattern, '*'] : [pattern];
  return (
    value.kind !== 'constant' &&
    commands.every(({ script, library }) => script !== undefined || library !== null) &&
    releasesOnly(patterns, commands) &&
    (creationKind(keyState) === 'acquire' ? !expiry : mayStandForAcquire(acquirer, keyState)) &&
    !hasOptionalParts(keyState, acquirer)
  );
}

/** True if the commands try to delete a key, and touch no key outside the patterns. */
function releasesOnly(patterns: readonly string[], commands: readonly Command[]): boolean {
  const effects = commands.flatMap((command) => command.effects);
  return (
    effects.every(({ key }) => patterns.includes(patternOf(key))) &&
    effects.some(({ kind }) => kind === 'miss')
  );
}

/** True if the other side of a branch sets the key in another way. That of a guard clause does not set it at all. */
function hasOptionalParts(keyState: KeyState, acquirer: Trace): boolean {
  const branches = branchesBefore(keyState, acquirer);
  const setsOtherwise = (branch: Branch): boolean => {
    const other = execute(acquirer.context, flipBranch(acquirer.plan, branch));
    return other.server.acquired.some(
      (each) =>
        creationKind(each) !== creationKind(keyState) ||
        !each.expiry !== !keyState.expiry ||
        branchesBefore(each, other).length > branches.length,
    );
  };
  if (branches.length > MAX_BRANCHES) return true;
  return withLockBudget(acquirer.context, keyState, () => branches.some(setsOtherwise)) ?? true;
}

const branchesBefore = ({ acquire }: KeyState, { run }: Trace): Branch[] =>
  run.branches.filter(({ loading, eventIndex }) => !loading && eventIndex <= acquire.eventIndex);
