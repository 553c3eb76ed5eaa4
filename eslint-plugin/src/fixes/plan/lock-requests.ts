/** Lists the requests of a file from its runs, and finds the finding that stands for each. */
import {
  callsBelow,
  commonCall,
  isBlindDefect,
  isTokenDefect,
  TOKEN_DEFECTS,
  type KeyState,
} from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import type { FileLock } from '../../locks/index.ts';
import type { RacingRun } from '../../project/description/racing-runs.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { findFile, spanOf } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Node, Span } from '../../support/types.ts';
import type { FixRequest } from '../request.ts';
import { listFixRequests } from './token-first.ts';

/** A function of a file that acquires a key and releases it. */
export interface LockRequest {
  readonly file: OpenFile;
  readonly lock: FileLock;
  readonly keyState: KeyState;
  /** Its call that acquires. */
  readonly call: Node;
  /** True while it stores no token of its own, or does not compare one. */
  readonly races: boolean;
}

export const listLockRequests = tracked((file: OpenFile): LockRequest[] => {
  const requests = file.locks().locks.flatMap((lock) =>
    lock.commands.flatMap(({ command, effect: { kind, keyState } }) => {
      const holder = kind === 'delete' && keyState && commonCall(keyState.acquire, command);
      if (!holder || !holder.fn || keyState.acquire.library) return [];
      const call = callsBelow(holder, keyState.acquire).at(-1)?.site ?? keyState.acquire.site;
      const races = lock.sightings.some(
        ({ defect, keyState: { acquire } }) =>
          (isTokenDefect(defect) || isBlindDefect(defect)) && acquire.callStack.includes(call),
      );
      return findFile(call)?.path === file.path ? { file, lock, keyState, call, races } : [];
    }),
  );
  return distinct(requests, ({ call, keyState }) => `${call.range.join()} ${keyState.pattern}`);
});

/** The request that acquires at this place, if it still races. */
export const findRacingRequest = (file: OpenFile, acquire: Span): LockRequest | undefined =>
  listLockRequests(file).find(({ call, races }) => races && overlaps(acquire, spanOf(call)));

/** Undefined for a helper's own run, and for a key that a later request releases. */
export const requestOfRun = ({ file, sighting: { keyState } }: RacingRun): LockRequest | undefined =>
  listLockRequests(file).find(({ call }) => keyState.acquire.callStack.includes(call));

/** The finding whose fix gives a request its token. It is in the request's own file, or else in that of a helper. */
export function findTokenFinding({ file, lock, call }: LockRequest): FixRequest | undefined {
  const calls = lock.commands
    .filter(({ effect }) => effect.keyState?.acquire.callStack.includes(call))
    .flatMap(({ command }) => command.callStack);
  const [first] = listFixRequests(file, calls, [...TOKEN_DEFECTS, 'blindDelete', 'blindRenew']);
  return first;
}
