/** It spares the next holder: two requests store different values, and a late one changes nothing in the other's key. */
import type { Section } from '../checkers/section/section.ts';
import { comparesWithOwnRead } from '../checkers/spares-successor/expired-lease.ts';
import { findTokenSite } from '../checkers/spares-successor/token-site.ts';
import { makerOf } from '../lock/token-sources.ts';
import { keepsTokenToItself } from '../checkers/spares-successor/two-requests/release-token.ts';
import { comparesToken, initialValue } from '../explore/commands.ts';
import { keyOfRequest } from '../explore/overlap.ts';
import { localSite } from '../explore/sites.ts';
import type { Trace } from '../explore/trace.ts';
import { hasFresh, type Value } from '../interpreter/values.ts';
import type { AssumptionName } from '../knowledge/basis.ts';
import { damageToCompetitor } from '../lock/competitor.ts';
import { replayExpiry } from '../lock/key-on-path.ts';
import { containsFreshRandom, isSpeltFrom } from '../lock/stored-value.ts';
import { hasEffect, isPartOfAcquire, type KeyUse } from '../lock/uses.ts';
import { isAcquiredElsewhere, type KeyState } from '../models/redis/server.ts';
import { isRepeated, type Invariant, type Outcome } from './invariant.ts';
import { compareTokens } from './token-samples.ts';

export const overlappingTokensDiffer: Invariant = ({ main, overlaps }) =>
  overlaps.flatMap((trace) => judgeOverlap(trace, main));

function judgeOverlap({ plan, server, run }: Trace, path: Section): Outcome[] {
  const [ofA, ofB] = (['A', 'B'] as const).map(
    (request) => plan.overlap && keyOfRequest(server, plan.overlap, request),
  );
  if (!ofA) return [];
  if (!ofB || ofB.acquire.eventIndex >= (run.secondRequest?.parkedAt ?? 0))
    return [{ basis: 'noOverlap', path }];
  // B was given another value than A for each input of the token, so only a generated part or an argument counts.
  const maker = makerOf(ofA);
  const differs =
    maker === 'process' ? hasFresh(initialValue(ofA)) : maker === 'request' || maker === 'caller';
  return differs ? [{ basis: 'twoRequests', path }] : [];
}

export const tokenStaysRandom: Invariant = ({ main }) => {
  const { baselineTrace, keyState, uses } = main;
  const token = initialValue(keyState);
  const isCompared = uses.some(({ command }) => comparesToken(command));
  if (keyState.acquire.library !== null || !isCompared || !hasRandomInput(token)) return [];
  const result = compareTokens(token);
  if (result === 'distinct') return [];
  const place = findTokenSite(keyState, baselineTrace.context.program);
  const report = result === 'constant' ? { defect: 'fixedValue' as const, ...place } : undefined;
  return [{ gap: 'tokensMayCollide', path: main, report }];
};

/** Unlike the leaves of a value, this includes what a property such as `length` is read from. */
const hasRandomInput = (token: Value): boolean => isSpeltFrom(token, containsFreshRandom);

const EXCUSES: readonly AssumptionName[] = ['forcedChange', 'otherKeys', 'releasedInTime'];

/** The lock expires before A's next command on it, and again before each command that does not compare the token itself. */
export const takeoverIsSpared: Invariant = (request) => {
  const { main, isOverlapped } = request;
  const { keyState, uses, release } = main;
  const later = isRepeated(request) ? [] : uses.filter((use) => mayComeLate(use, main));
  const points = later.filter(
    (use, index) =>
      index === 0 || (hasEffect(use, 'delete', 'extend', 'write') && !comparesToken(use.command)),
  );
  for (const { command } of points) {
    const harm = judgeSuccessor(replayExpiry(main, command.number), keyState, main, { from: command.number });
    if (harm.length > 0) return harm;
  }
  // Without a run of two requests, this one is enough for a token that no other request can get hold of.
  const isOwn = !!release && !keyState.acquire.library && keepsTokenToItself(main, release);
  return points.length > 0 && !isOverlapped && isOwn ? [{ basis: 'ownToken', path: main }] : [];
};

/** In a run in which B has taken the key, no command from `from` on changes it. */
export function judgeSuccessor(
  trace: Trace,
  keyState: KeyState,
  path: Section,
  { from = 0, mayBeForced = true } = {},
): Outcome[] {
  // A script that is sent the value just read carries out an owner check of the client, which the run has only guessed.
  const harm = damageToCompetitor(trace, from, keyState).find(
    (use) => !comparesWithOwnRead(use.command, trace),
  );
  const excuses = mayBeForced ? EXCUSES : [];
  return harm ? [{ gap: 'successorChanged', path, site: localSite(harm.command), excuses }] : [];
}

/** The key cannot expire between the acquire and a command that follows it at once. */
const mayComeLate = (use: KeyUse, { keyState, start }: Section): boolean =>
  !isPartOfAcquire(use, keyState) &&
  (isAcquiredElsewhere(keyState) || !hasEffect(use, 'extend') || use.command.eventIndex > start + 1);
