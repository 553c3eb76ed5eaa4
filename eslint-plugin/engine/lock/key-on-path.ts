/** One key on one explored path, which is what this stage describes and the later ones judge. */
import { execute } from '../explore/execute.ts';
import type { Plan } from '../explore/plan.ts';
import { isSameRequest } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { tracesWithKey } from './trace-index.ts';
import { hasEffect, isCompareAndSet, isPartOfAcquire, listKeyUses, type KeyUse } from './uses.ts';

export interface KeyOnPath {
  readonly baselineTrace: Trace;
  readonly keyState: KeyState;
  /** The effects on the key after its acquire. */
  readonly uses: readonly KeyUse[];
  /** All single-entry traces of the file. */
  readonly traces: readonly Trace[];
  /** The runs, of one entry or of two, in which a release of the key was looked for in vain. */
  readonly runsWithoutRelease?: readonly Trace[];
  readonly replay: (change: Partial<Plan>) => Trace;
}

export const keyOnPath = (baselineTrace: Trace, keyState: KeyState, traces: readonly Trace[]): KeyOnPath => ({
  traces,
  baselineTrace,
  keyState,
  uses: listKeyUses(baselineTrace, keyState),
  replay: (change) => execute(baselineTrace.context, { ...baselineTrace.plan, ...change }),
});

/** The commands that delete or renew the key, or try to, and those by which its owner replaces the token. */
export const mutationsOf = ({ uses, keyState }: Pick<KeyOnPath, 'uses' | 'keyState'>): KeyUse[] =>
  uses.filter(
    (use) =>
      (hasEffect(use, 'delete', 'extend', 'miss', 'missingMethod') || isCompareAndSet(use)) &&
      !isPartOfAcquire(use, keyState),
  );

/** The acquire, and the later commands on its key. */
export function commandsOn({ keyState, uses }: Pick<KeyOnPath, 'keyState' | 'uses'>): Command[] {
  return [keyState.acquire, ...uses.map(({ command }) => command)];
}

/** The acquisitions on the explored paths that have a key's pattern. */
export const listAcquisitions = ({ traces, keyState: { pattern } }: KeyOnPath): KeyOnPath[] =>
  tracesWithKey(traces, pattern).flatMap((trace) =>
    trace.server.acquired
      .filter((held) => held.pattern === pattern)
      .map((held) => keyOnPath(trace, held, traces)),
  );

/** The run in which the key expires just before a command, and B acquires it. */
export const replayExpiry = ({ replay }: KeyOnPath, at: number): Trace =>
  replay({ interleaving: { at, when: 'expiredAndTaken' } });

/** True if the request that has acquired the key also sends this command. */
export const isOfHolder = (command: Command, { keyState, baselineTrace }: KeyOnPath): boolean =>
  isSameRequest(command, keyState.acquire, baselineTrace);
