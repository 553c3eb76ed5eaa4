/** The unit of classification: one key on one explored path. */
import {
  hasEffect,
  isCompareAndSet,
  isPartOfAcquire,
  usesOf,
  type KeyContext,
  type KeyUse,
} from '../explore/key-context.js';
import { execute, type Trace } from '../explore/trace.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { tracesWithKey } from './trace-index.js';

export type KeyOnPath = Pick<KeyContext, 'baselineTrace' | 'keyState' | 'uses' | 'traces' | 'replay'>;

export const keyOnPath = (baselineTrace: Trace, keyState: KeyState, traces: readonly Trace[]): KeyOnPath => ({
  traces,
  baselineTrace,
  keyState,
  uses: usesOf(baselineTrace, keyState),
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
