/** Its own release succeeds: without faults it removes the key that the acquire has set, also while other requests run. */
import { listGuardedReleases, offersStoredValue } from '../checkers/releases/other-value.js';
import type { Section } from '../checkers/section/section.js';
import { findRepeatedCall } from '../checkers/spares-successor/two-requests/repeated-call.js';
import { isOfHolder, isSameRequest, runsAtExit } from '../classify/behaviour.js';
import { containsFreshRandom } from '../classify/stored-value.js';
import { failsToDelete, stepOf } from '../classify/trace-queries.js';
import { hasEffect, initialValue } from '../explore/key-context.js';
import { keyOfRequest } from '../explore/overlap.js';
import { localSite } from '../explore/sites.js';
import { execute, flipBranch, type Trace } from '../explore/trace.js';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command } from '../models/redis/server.js';
import { isRepeated, type Invariant, type Outcome } from './invariant.js';

export const releaseRemovesKey: Invariant = ({ main, paths }) => {
  const failed = main.release && !runsAtExit(main.release) ? undefined : findFailedRelease(main);
  const outcomes = paths.flatMap(judgeRelease);
  return failed ? [...outcomes, { gap: 'releaseFailed', path: main, site: localSite(failed) }] : outcomes;
};

function judgeRelease(path: Section): Outcome[] {
  const { baselineTrace, keyState, uses } = path;
  const release = uses.find((use) => hasEffect(use, 'delete'));
  if (!release) return [];
  const { command, effect } = release;
  const site = localSite(command);
  // The run lets a comparison with an unknown value succeed, so the values are compared as text.
  const guarded = listGuardedReleases(path).find((each) => each.command === command);
  const isSameValue = !guarded || offersStoredValue(guarded, baselineTrace);
  if (isSameValue && symbolicKeyOf(effect.key) === keyState.symbolicKey)
    return [{ basis: 'released', path, site }];
  return isOfHolder(command, path)
    ? [{ gap: 'releaseNotFollowed', path, site }]
    : [{ basis: 'callerReleases', path, site }];
}

/** A release by the lock's library, or a delete or script that is sent the holder's token, which changes nothing. */
export function findFailedRelease({ baselineTrace, keyState }: Section): Command | undefined {
  const { acquire } = keyState;
  const token = initialValue(keyState);
  if (!containsFreshRandom(token)) return undefined;
  return baselineTrace.commands.find(
    (command) =>
      command.number > acquire.number &&
      isSameRequest(command, acquire, baselineTrace) &&
      (command.script !== undefined || failsToDelete(command)) &&
      command.effects.every(({ kind }) => kind === 'read' || kind === 'miss') &&
      ((acquire.library !== null && command.library === acquire.library) ||
        command.args.some((arg) => derivesFrom(arg, token))),
  );
}

/**
 * A request that keeps its key or a flag in a shared variable or field may find another request's there when it releases. So B arrives during the
 * work, once for the same key, which it is refused, and once for another.
 */
export const releaseSurvivesNeighbour: Invariant = (request) => {
  const { main } = request;
  const { baselineTrace, keyState, release, end, replay } = main;
  const { acquire, key } = keyState;
  const first = stepOf(baselineTrace, acquire)?.events[0];
  const writesState = baselineTrace.events
    .slice(first, end)
    .some(({ kind, name }) => kind === 'write' && name !== '');
  const repeated = release && writesState && !isRepeated(request) && findRepeatedCall(main, release);
  if (!repeated || !('depth' in repeated.repeats)) return [];
  const inputs = leavesOf(key).filter(({ kind }) => kind === 'unknown');
  const staysHeld = (distinct: readonly Value[]): boolean => {
    const arrival = { after: acquire.eventIndex + 1, expires: false, finishes: true };
    const overlap = {
      acquire: acquire.number,
      repeats: { ...repeated.repeats, arrival },
      distinct: new Set(distinct.map(({ id }) => id)),
    };
    const { server, stopped } = followSameBranches(replay({ overlap }), main);
    const held = keyOfRequest(server, overlap, 'A');
    return !stopped && !!held && server.keyStates.includes(held);
  };
  const isDisturbed = staysHeld([]) || (inputs.length > 0 && staysHeld(inputs));
  const excuses = ['objectPerRequest', 'overlapNotFollowed', 'singleHolder'] as const;
  return isDisturbed ? [{ gap: 'releaseDisturbed', path: main, site: localSite(release), excuses }] : [];
};

/** With another id, B's conditions are new guesses. One that goes the other way, such as a cache hit, would keep B from its lock. */
function followSameBranches(trace: Trace, path: Section, flipsLeft = 3): Trace {
  const { baselineTrace, start } = path;
  const ofA = baselineTrace.run.branches;
  const strayed = trace.run.branches.find(
    ({ id, site, value }) =>
      ofA.every((own) => own.id !== id) &&
      ofA.some((own) => own.eventIndex <= start && own.site === site && own.value !== value),
  );
  return strayed && flipsLeft > 0
    ? followSameBranches(execute(trace.context, flipBranch(trace.plan, strayed)), path, flipsLeft - 1)
    : trace;
}
