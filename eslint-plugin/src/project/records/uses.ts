/** Converts traced commands to the uses of a key. */
import {
  blameSite,
  comparesToken,
  isDeliberateRelease,
  keyNamesOf,
  localSite,
  roleOf,
  type Command,
} from 'lockproof-engine';
import { functionAround } from 'lockproof-engine/syntax';
import type { Locks, TracedCommand } from '../../locks/index.ts';
import { isSendCommand, mayHaveKeyPrefix } from '../../semantic/redis/key-prefix.ts';
import { findFile, locate, spanOf } from '../../semantic/sources.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import type { Node } from '../../support/types.ts';
import type { Acquirer, Role, Use } from './index.ts';
import { distinctByStack } from './written.ts';

export const patternOfKey = ({ command, effect }: TracedCommand): string | null =>
  keyNamesOf({ ...command, effects: [effect] }).pattern;

/** @param command the traced command, if a run has sent it */
export function createUse(site: Node, role: Role, command?: Command): Use | null {
  const location = locate(site);
  const callStack = (command?.callStack ?? [site]).flatMap((call) => locate(call) ?? []);
  const sent = command && findFile(command.site) ? command.site : site;
  const skipsPrefix =
    !!location && !!(command ? command.isVerbatim : isSendCommand(site)) && mayHaveKeyPrefix(sent);
  const within = placeOf(site).names[0] ?? null;
  return location && { ...location, role, within, callStack, ...(skipsPrefix && { skipsPrefix }) };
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
    const use = createUse(site, isForced ? 'forceRelease' : role, command);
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
