/**
 * Finds the releases that are only a precaution. If each holder releases its lock itself, any other request usually finds the key gone,
 * and that is no loss:
 *
 *     if (job.isOver) await unlock(key, job.token); // in case its process has died
 */
import {
  isAcquiredElsewhere,
  isSameRequest,
  type Command,
  type KeyState,
  type LockOnPath,
  type Trace,
} from 'lockproof-engine';
import type { FileLock } from '../../../locks/index.ts';
import { fileOf } from '../../../semantic/sources.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { argumentFor, inputOf } from '../../../semantic/syntax/inputs.ts';
import type { Node } from '../../../support/types.ts';
import type { OpenFile } from '../../interfaces.ts';
import type { LockDescription } from '../lock.ts';
import { isAcquire, isPaired, withCallers, type Site } from './index.ts';
import { isInWholeRequest, listOrigins, mayShareKey, searchSites } from './origins.ts';
import { keyAt } from './same-key.ts';

/** The outermost calls that lead to a release as a precaution. */
export function listPrecautions(release: Site, { file, all }: Pick<LockDescription, 'all' | 'file'>): Site[] {
  if (release.use.role !== 'release') return [];
  return listOrigins(release).filter((origin) => {
    if (origin.partners.length > 0 || isUncalledHelper(origin) || tokenAt(origin) === 'omitted') return false;
    const acquires = all
      .filter(isAcquire)
      .flatMap(listOrigins)
      .filter((acquire) => mayShareKey(acquire, origin));
    return (
      acquires.length > 0 &&
      acquires.every(isInWholeRequest) &&
      acquires.every((acquire) => endsWithout(origin, listRunsOf(acquire, file)))
    );
  });
}

/** True if no holder makes this call of a release, so that its reply tells of no loss. */
export function isOnlyPrecaution(call: Node, file: OpenFile, lock: FileLock): boolean {
  // A run that shows the holder there saves the search.
  const isOfHolder = lock.commands.some(
    ({ command, effect: { keyState }, trace }) =>
      !!keyState && isSentByHolder(call, command, keyState, trace),
  );
  const all = isOfHolder ? [] : searchSites(file, lock);
  const sites = all.flatMap(withCallers).filter((site) => site.call === call);
  const servesNoHolder = (site: Site): boolean =>
    !isPaired(site) && listPrecautions(site, { file, all }).length === listOrigins(site).length;
  return sites.length > 0 && sites.every(servesNoHolder);
}

/** What a site passes down as the token. A call without one forces the release, and gets to no comparison. */
function tokenAt({ call, inner, use }: Site): Node | 'hidden' | 'omitted' {
  if (!inner) return use.value ?? 'hidden';
  const below = tokenAt(inner);
  const input = typeof below === 'string' ? null : inputOf(below);
  return input && input.fn === inner.helper?.fn ? argumentFor(input, call) : below;
}

/** Its future callers may hold any key. */
const isUncalledHelper = (site: Site): boolean =>
  keyAt(site).every((part) => 'hole' in part && asParameter(part.node));

function listRunsOf({ call }: Site, file: OpenFile): LockOnPath[] {
  const { path } = fileOf(call);
  const runs = (path === file.path ? file : file.open(path))?.locks().analysis.locks ?? [];
  return runs.filter(
    ({ keyState }) => !isAcquiredElsewhere(keyState) && keyState.acquire.callStack.includes(call),
  );
}

/** True if these runs of a request leave the key to no later request, and do not send the release themselves. */
const endsWithout = ({ call }: Site, runs: readonly LockOnPath[]): boolean =>
  runs.length > 0 &&
  runs.every(
    ({ lifetime, isKept, uses, keyState, baselineTrace }) =>
      lifetime === 'section' &&
      !isKept &&
      !uses.some(({ command }) => isSentByHolder(call, command, keyState, baselineTrace)),
  );

const isSentByHolder = (call: Node, command: Command, keyState: KeyState, trace: Trace): boolean =>
  command.callStack.includes(call) &&
  !isAcquiredElsewhere(keyState) &&
  isSameRequest(command, keyState.acquire, trace);
