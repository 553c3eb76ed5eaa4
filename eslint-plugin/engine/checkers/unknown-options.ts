/** A command with an option that the model does not know may do anything to its key. It supports neither a pass nor a finding. */
import { localSite } from '../explore/sites.ts';
import type { Basis } from '../knowledge/basis.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import { listUses } from '../lock/uses.ts';
import type { Effect } from '../models/redis/server.ts';
import type { KeyContext, Report } from './context.ts';

export function checkUnknownOptions({ baselineTrace, keyState, uses, restOn }: KeyContext): void {
  // The frontends of Go, Java and Python read a client's options themselves.
  if (baselineTrace.context.hasThreads) return;
  const ofAcquire = listUses(keyState.acquire).filter(({ effect }) => effect.keyState === keyState);
  for (const { command, effect } of [...ofAcquire, ...uses]) {
    if (!effect.hasUnknownOption) continue;
    const mayLackNxOrTtl = command === keyState.acquire && (effect.kind !== 'acquire' || !effect.ttl);
    restOn(mayLackNxOrTtl ? 'optionsNotRead' : 'optionUnknown', localSite(command));
  }
}

/** The gap that replaces a report about such a renewal or release. Reports about an acquire rest on the fact `optionsRead` instead. */
export function findUnknownOption(
  { site, faultTrace }: Report,
  { baselineTrace, keyState: { acquire } }: KeyOnPath,
): (Basis & { readonly name: 'optionUnknown' }) | null {
  if (baselineTrace.context.hasThreads) return null;
  const isUnknownChange = ({ kind, hasUnknownOption }: Effect): boolean =>
    !!hasUnknownOption && kind !== 'acquire' && kind !== 'refused';
  const command = [...baselineTrace.commands, ...(faultTrace?.commands ?? [])].find(
    ({ number, callStack, effects }) =>
      number !== acquire.number && effects.some(isUnknownChange) && callStack.includes(site),
  );
  return command ? { name: 'optionUnknown', site: localSite(command) } : null;
}
