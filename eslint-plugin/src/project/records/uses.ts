/** Converts traced commands to the uses of a key. */
import {
  blameSite,
  comparesToken,
  isDeliberateRelease,
  keyNamesOf,
  localSite,
  roleOf,
} from 'lockproof-engine';
import { functionAround } from 'lockproof-engine/syntax';
import type { Locks, TracedCommand } from '../../locks/index.js';
import { findFile, locate, spanOf } from '../../semantic/sources.js';
import { placeOf } from '../../semantic/syntax/place.js';
import type { Node } from '../../support/types.js';
import type { Acquirer, Role, Use } from './index.js';
import { distinctByStack } from './written.js';

export const patternOfKey = ({ command, effect }: TracedCommand): string | null =>
  keyNamesOf({ ...command, effects: [effect] }).pattern;

export function createUse(site: Node, role: Role, calls: readonly Node[] = [site]): Use | null {
  const location = locate(site);
  const callStack = calls.flatMap((call) => locate(call) ?? []);
  return location && { ...location, role, within: placeOf(site).names[0] ?? null, callStack };
}

export function describeUses(
  file: { readonly path: string; readonly locks: () => Locks },
  commands: readonly TracedCommand[],
): Use[] {
  const { traces } = file.locks().analysis;
  return distinctByStack(commands).flatMap(({ command, effect, trace }) => {
    const blamed = blameSite(command, effect.key);
    const checkedIn = findFile(blamed)?.path ?? '';
    const site = checkedIn === file.path ? blamed : localSite(command);
    const role = roleOf(command, effect);
    const isForced =
      role === 'release' && !comparesToken(command) && isDeliberateRelease(command, trace, traces);
    const use = createUse(site, isForced ? 'forceRelease' : role, command.callStack);
    const isLeftToHelper =
      site !== blamed && (role === 'release' || role === 'renew') && !comparesToken(command);
    return use && isLeftToHelper ? { ...use, checkedIn } : (use ?? []);
  });
}

export const listAcquirers = (commands: readonly TracedCommand[]): Acquirer[] =>
  distinctByStack(commands.filter(({ command, effect }) => roleOf(command, effect) === 'acquire')).flatMap(
    (traced) => {
      const keyPattern = patternOfKey(traced);
      return traced.command.callStack
        .filter((call) => findFile(call))
        .map((call) => ({ ...spanOf(functionAround(call) ?? call), keyPattern }));
    },
  );
