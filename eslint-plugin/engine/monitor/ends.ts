/** It ends if its holder dies: after every command, a key that is held has a TTL which Redis accepts. */
import { findPathWithTtl } from '../checkers/ends/optional-ttl.ts';
import type { Section } from '../checkers/section/section.ts';
import { blameSite, localSite } from '../explore/sites.ts';
import { isSameRequest } from '../explore/trace-queries.ts';
import { TTL_OPTIONS } from '../knowledge/commands.ts';
import { commandsOn, type KeyOnPath } from '../lock/key-on-path.ts';
import { hasEffect } from '../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import type { Command, Ttl } from '../models/redis/server.ts';
import type { Invariant, Violation } from './invariant.ts';

export const heldKeyHasTtl: Invariant = ({ main, paths }) => {
  if (main.keyState.acquire.library === OPAQUE_WRAPPER) return [];
  const violation = paths.flatMap((path) => findMissingTtl(path, path === main) ?? [])[0];
  if (violation) return [violation];
  const refused = paths.map(findRefusedTtl);
  return refused[0] && refused.every(Boolean)
    ? [{ gap: 'ttlNotAccepted', path: main, site: localSite(refused[0]) }]
    : [{ basis: 'expires', path: main }];
};

/** @param isMain false on a path that may have guessed an optional TTL to be missing */
function findMissingTtl(path: Section, isMain: boolean): Violation | null {
  const judged = (isMain ? findPathWithTtl(path) : undefined) ?? path;
  const { baselineTrace, keyState } = judged;
  const { acquire, key } = keyState;
  const command = findCommandThatLeavesNoTtl(judged);
  const isOfAcquire = !keyState.expiry || (!!command && command.number < keyState.expiry.number);
  if (!command || (isOfAcquire && !isMain)) return null;
  const isCertain = !isOfAcquire && isSameRequest(command, acquire, baselineTrace);
  return {
    gap: 'heldWithoutTtl',
    path,
    site: localSite(command),
    excuses: ['reapedByAge', 'recoveredByNext'],
    report: isCertain ? { defect: 'clearedExpiry', site: blameSite(command, key) } : undefined,
  };
}

/** A script or a transaction counts as one command. A value that replaces the token for good, such as a result, ends the lock. */
function findCommandThatLeavesNoTtl({ baselineTrace, keyState, uses }: KeyOnPath): Command | undefined {
  const { acquire } = keyState;
  const isReleased = uses.some((use) => hasEffect(use, 'delete'));
  let [isHeld, expires] = [true, keyState.expiry === acquire];
  return baselineTrace.commands.slice(acquire.number).find((command, index, commands) => {
    // The model takes any `set(key, value)` for a command, although its receiver may be a Map.
    const isSent =
      command.client !== null || command.library !== null || command.receiver?.id === acquire.receiver?.id;
    const isForKey = command !== acquire && (isSent || command === keyState.expiry);
    for (const { kind, keyState: changed, ttl } of isForKey ? command.effects : []) {
      if (changed !== keyState) continue;
      if (kind === 'delete' || (kind === 'write' && !isReleased)) isHeld = false;
      if ((kind === 'write' || kind === 'extend') && ttl?.unit !== 'KEEPTTL')
        expires = ttl !== null || command.library !== null || command === keyState.expiry;
    }
    const goesOn = command.transaction !== null && commands[index + 1]?.transaction === command.transaction;
    return isHeld && !expires && !goesOn;
  });
}

/** Libraries give other values a meaning of their own. */
const findRefusedTtl = (path: Section): Command | undefined =>
  commandsOn(path).find(
    ({ library, effects }) => library === null && effects.some(({ ttl }) => ttl && isRefused(ttl)),
  );

const isRefused = ({ unit, value }: Ttl): boolean =>
  TTL_OPTIONS.has(unit) && value.kind === 'constant' && !/^[1-9]\d*$/.test(String(value.value));
