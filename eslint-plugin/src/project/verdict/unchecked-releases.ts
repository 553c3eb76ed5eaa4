/**
 * A hold may ignore the reply of its release, and by themselves `acquire(key, id)` and `release(key, id)` look like one. A caller that
 * acquires, works and releases in one request shows that the reply matters.
 */
import { comparesToken, isSameRequest, type Sighting } from 'lockproof-engine';
import type { FileLock, TracedCommand } from '../../locks/index.ts';
import { mayDropReply } from '../../semantic/flow/replies.ts';
import { findFile } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { locksOfCallers } from '../helpers/token-callers.ts';
import type { OpenFile } from '../interfaces.ts';
import { findCommand, idOfNode } from './caller-runs.ts';

/** The calls that drop the reply of a caller's section, although this file takes their lock for a hold or a leadership. */
export function findUncheckedInSections(file: OpenFile): Set<Node> {
  if (file.language || !file.settings.imports) return new Set();
  const listUnchecked = (lock: FileLock): Node[] =>
    [...new Set(lock.commands.filter(isGuardedRelease).flatMap(({ command }) => command.callStack))].filter(
      (call) =>
        findFile(call)?.path === file.path && mayDropReply(call) && isUncheckedInSection(file, lock, call),
    );
  return new Set(
    file.localLocks().locks.flatMap((lock) => (lock.lifetime === 'section' ? [] : listUnchecked(lock))),
  );
}

const isGuardedRelease = ({ command, effect }: TracedCommand): boolean =>
  effect.kind === 'delete' && comparesToken(command);

/** True if the run of a section, in this file or a caller's, loses the reply of its release at this call. */
export function isUncheckedInSection(file: OpenFile, lock: FileLock, call: Node): boolean {
  const dropsReply = ({ sightings }: FileLock): boolean =>
    sightings.some((sighting) => dropsOwnReplyAt(sighting, call));
  if (lock.acquire && dropsReply(lock)) return true;
  for (const caller of locksOfCallers(file, lock, { isDeep: true })) if (dropsReply(caller)) return true;
  return false;
}

function dropsOwnReplyAt(sighting: Sighting, call: Node): boolean {
  const { defect, confidence, site, keyState, baselineTrace } = sighting;
  if (defect !== 'uncheckedRelease' || confidence !== 'confirmed' || idOfNode(site) !== idOfNode(call))
    return false;
  const release = findCommand(sighting);
  return !!release && isSameRequest(release, keyState.acquire, baselineTrace);
}
