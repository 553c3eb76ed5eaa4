/** The kinds of fix for JavaScript and TypeScript, in the order in which they are tried. `explain-fix` prints their names. */
import { hasTrait, type Defect } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import type { FileLock } from '../../locks/index.ts';
import { unguardedEffects } from '../../locks/scripts.ts';
import { findFallbackUser } from '../../project/helpers/fallback-users.ts';
import { lifetimeOf } from '../../project/helpers/token-callers.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { fileOf, spanOf } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { catchObstacle, isDraft, mayBreakCallers, Obstacle, type Candidate } from '../draft/index.ts';
import type { FixRequest } from '../request.ts';
import type { Check } from './atomic/checked-value.ts';
import { findCheck, listCheckFixes, parsesValue } from './atomic/index.ts';
import { fixerOf, locateFinding } from './fixers.ts';
import { listLoneAcquireFixes } from './half/lone-acquire.ts';
import { listRuntimeReleases } from './half/runtime-release.ts';
import { listOwnerComparisons } from './owner/index.ts';
import { listRenewals } from './renewal/index.ts';
import { noteBrokenTests } from './tests/index.ts';
import { fixEachRequest, fixOwnership } from './token/index.ts';
import { tightenPublished, tightenToken } from './token/tighten/index.ts';
import { noteUncheckedChanges } from './token/unchecked-changes.ts';

/** What the strategies that rewrite a lock share. */
interface LockAttempt {
  readonly request: FixRequest & { readonly lock: FileLock };
  /** The client-side check in front of the reported command. */
  readonly check: () => Check | null;
  /** A call that passes no token to a helper that takes an optional one. */
  readonly fallbackUser: () => Node | null;
}

type Strategy = (request: FixRequest, lock: LockAttempt | null) => Iterable<Candidate>;

const onLock =
  (list: (attempt: LockAttempt) => Iterable<Candidate>): Strategy =>
  (_, lock) =>
    lock ? list(lock) : [];

const forMessage =
  (id: Defect, list: (file: OpenFile, lock: FileLock, reported: Node) => Iterable<Candidate>): Strategy =>
  ({ messageId, file, lock, node }) =>
    messageId === id && lock ? list(file, lock, node) : [];

const STRATEGIES = [
  // Renews a lease that already has a token.
  ['renewal', listRenewals],
  // Removes the fallback of a helper whose token is optional, or waits for the caller that still needs it.
  ['tighten', listTightenings],
  // Makes a check atomic that has to stay, because it parses the value.
  ['parsedCheck', onLock(({ check }) => listChecks(check(), true))],
  // Lets the requests of a hold compare the owner that it stores. A new token would not reach the later ones.
  ['ownerOfHold', onLock((attempt) => (isUncheckedHold(attempt) ? listStoredOwners(attempt) : []))],
  // Gives all requests a token at once: one that they have, a lease, a field or a parameter. See `CARRIERS`.
  ['wholeLock', onLock(listWholeRewrites)],
  // Makes any other check atomic, and leaves the stored value as it is.
  ['atomicCheck', onLock(({ check }) => listChecks(check(), false))],
  // Moves the requests to a token one by one. It stays optional until the last has moved.
  ['oneRequest', onLock(({ request }) => fixEachRequest(request))],
  // Lets any other command compare the value that is stored already, such as a leader's id.
  ['storedOwner', onLock((attempt) => (isUncheckedHold(attempt) ? [] : listStoredOwners(attempt)))],
  // Gives a token to an acquire that has no release.
  ['loneAcquire', forMessage('acquireWithoutToken', listLoneAcquireFixes)],
  // Lets the runtime send a compare-and-delete whose reply is dropped.
  ['runtimeRelease', forMessage('uncheckedRelease', listRuntimeReleases)],
  // Edits only the code around the finding. See `fixers.ts`.
  ['local', listLocalFixes],
] as const satisfies readonly (readonly [string, Strategy])[];

export type StrategyName = (typeof STRATEGIES)[number][0];

export function* tryStrategies(request: FixRequest): Generator<[StrategyName, Candidate]> {
  const { lock } = request;
  const attempt = lock && fixerOf(request).rewritesLock ? startAttempt({ ...request, lock }) : null;
  for (const [name, list] of STRATEGIES as readonly (readonly [StrategyName, Strategy])[])
    for (const candidate of list(request, attempt)) yield [name, candidate];
}

function startAttempt(request: LockAttempt['request']): LockAttempt {
  const { file, lock, node, finding, messageId, caller } = request;
  const check = tracked(() => {
    const located = messageId.startsWith('compare') && !caller ? locateFinding(request) : null;
    return located?.relatedCall
      ? findCheck(file, lock, node, located.relatedCall.call, located.finding)
      : null;
  });
  const fallbackUser = tracked(() => (finding && !caller ? findFallbackUser(file, finding) : null));
  return { request, check, fallbackUser };
}

function listTightenings(request: FixRequest, attempt: LockAttempt | null): Candidate[] {
  if (request.messageId === 'unusedFallback') return [catchObstacle(() => tightenToken(request))].flat();
  const user = attempt?.fallbackUser();
  if (user && fileOf(user).path !== request.file.path) return [new Obstacle('callersToken', spanOf(user))];
  return user ? [catchObstacle(() => tightenPublished(request))] : [];
}

const listChecks = (check: Check | null, isParsed: boolean): Iterable<Candidate> =>
  check && parsesValue(check) === isParsed ? listCheckFixes(check) : [];

function* listWholeRewrites(attempt: LockAttempt): Generator<Candidate> {
  const { file, messageId, node, lock, cause, caller } = attempt.request;
  if (cause ?? caller) return;
  const script =
    messageId === 'unguardedScript'
      ? unguardedEffects(file.facts(), file.locks()).find((one) => one.node === node)
      : null;
  for (const found of fixOwnership(file, lock, script?.command.call ?? node)) {
    if (!isDraft(found)) yield found;
    // Once a helper takes an optional token, nothing is gained by breaking a call that may pass none.
    else if (!attempt.fallbackUser() || !mayBreakCallers(found))
      yield noteUncheckedChanges(file, lock, found);
  }
}

const isUncheckedHold = ({ request: { file, lock }, check }: LockAttempt): boolean =>
  lifetimeOf(file, lock) === 'hold' && !check();

function* listStoredOwners({ request, check }: LockAttempt): Generator<Candidate> {
  if (hasTrait(request.messageId, 'ofCommand'))
    yield* listOwnerComparisons(request.file, request.lock, request.node, { isChecked: !!check() });
}

function listLocalFixes(request: FixRequest): Candidate[] {
  const { write } = fixerOf(request);
  return write ? [catchObstacle(() => noteBrokenTests(request.file, write(request)))] : [];
}
