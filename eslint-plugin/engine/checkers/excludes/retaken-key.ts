/**
 * Reports a section's renewal that takes the key if it is free. Request B may have held the lock meanwhile, so what A has read under it
 * is stale. A leader may take a free key again, and so may the owner of a hold.
 */
import { hasCall } from '../../classify/behaviour.ts';
import { hasSameCalls } from '../../explore/call-stack.ts';
import { initialValue } from '../../explore/commands.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { commandsWith } from '../../lock/uses.ts';
import { outlineScript } from '../../lua/standalone/outline.ts';
import type { KeyContext } from '../context.ts';
import { listScriptBranches } from '../releases/scripts.ts';
import { describeOrder, findReleaseInStep, openSection } from '../section/section.ts';

export function checkRetakenKey(lock: KeyContext): void {
  const { baselineTrace, keyState, uses, lifetime, replay, report } = lock;
  if (lifetime !== 'section' || baselineTrace.context.hasThreads) return;
  const release = findReleaseInStep(baselineTrace, keyState, uses);
  const renewal = commandsWith(uses, 'extend', 'write').find(
    ({ script, number }) => release && number < release.number && script !== undefined && maySet(script),
  );
  if (
    !renewal ||
    hasSameCalls(renewal, keyState.acquire) ||
    !hasCall(baselineTrace.events.slice(keyState.acquire.eventIndex, renewal.eventIndex))
  )
    return;
  const faultTrace = replay({ interleaving: { at: renewal.number, when: 'expiredAndFreed' } });
  const isRetaken = faultTrace.server.acquired.some(
    ({ acquire, symbolicKey, value }) =>
      acquire.number === renewal.number &&
      listScriptBranches(acquire, faultTrace.run).length === 0 &&
      symbolicKey === keyState.symbolicKey &&
      value.id === initialValue(keyState).id,
  );
  if (isRetaken && eventIds(faultTrace.events).join() === eventIds(baselineTrace.events).join())
    report(
      describeOrder(openSection(lock), {
        defect: 'retakenKey',
        site: renewal.site,
        home: renewal.site,
        faultTrace,
      }),
    );
}

/** Spares the replay for a script that names no command which creates a key. */
const maySet = (script: string): boolean =>
  !!outlineScript(script)?.strings.some((text) => commandSpec(text.toLowerCase())?.valueAt !== undefined);
