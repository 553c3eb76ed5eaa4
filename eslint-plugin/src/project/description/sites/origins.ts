/** Follows the commands of a lock up to the functions in which their call paths start. */
import { isAlikeOrUnread } from 'lockproof-engine';
import type { FileLock } from '../../../locks/index.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { findFile, SearchTooLarge } from '../../../semantic/sources.ts';
import { keyReadingOf } from '../../../semantic/strings/evaluate.ts';
import type { OpenFile } from '../../interfaces.ts';
import { descriptionOf } from '../lock.ts';
import { isAcquire, type Site } from './index.ts';
import { isRecursive, leavesLockHeld } from './requests.ts';
import { keyAt } from './same-key.ts';

/** The sites of a lock, or none if the project is too large to search for them. */
export function searchSites(file: OpenFile, lock: FileLock): readonly Site[] {
  try {
    const { all } = descriptionOf(file, lock, PROJECT);
    const home = all.some(isAcquire) ? null : findHelperLock(file, lock);
    return home ? descriptionOf(home.file, home.lock, PROJECT).all : all;
  } catch (error) {
    if (error instanceof SearchTooLarge) return [];
    throw error;
  }
}

/** A file that only calls a release helper need not spell the key, so the search starts from that helper. */
function findHelperLock(file: OpenFile, { commands }: FileLock): { file: OpenFile; lock: FileLock } | null {
  for (const call of new Set(commands.flatMap(({ command }) => command.callStack.toReversed()))) {
    const path = findFile(call)?.path ?? file.path;
    const other = path === file.path ? null : file.open(path);
    const lock = other?.locks().locks.find(({ releases }) => releases.some((one) => one.call === call));
    if (other && lock) return { file: other, lock };
  }
  return null;
}

/** Where each call path to a site starts: in its request, or else in a function without known callers. */
export function listOrigins(site: Site): Site[] {
  const callers = site.helper?.callers.filter((caller) => !isRecursive(caller)) ?? [];
  return callers.length === 0 || isInWholeRequest(site) ? [site] : callers.flatMap(listOrigins);
}

/** True if the function around a site both acquires the lock and, unless it fails, releases it. */
export const isInWholeRequest = (site: Site): boolean =>
  site.partners.some((partner) => !isAcquire(site) || !leavesLockHeld(partner));

export function mayShareKey(one: Site, other: Site): boolean {
  const [first, second] = [keyReadingOf(keyAt(one)), keyReadingOf(keyAt(other))];
  return isAlikeOrUnread(first, second) || isAlikeOrUnread(second, first);
}
