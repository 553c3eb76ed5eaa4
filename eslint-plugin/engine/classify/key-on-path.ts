/** The unit of classification: one key on one explored path. */
import { hasEffect, isPartOfAcquire, usesOf, type KeyContext, type KeyUse } from '../explore/key-context.js';
import { execute, type Trace } from '../explore/trace.js';
import type { KeyState } from '../models/redis/server.js';

export type KeyOnPath = Pick<KeyContext, 'baselineTrace' | 'keyState' | 'uses' | 'traces' | 'replay'>;

export const keyOnPath = (baselineTrace: Trace, keyState: KeyState, traces: readonly Trace[]): KeyOnPath => ({
  traces,
  baselineTrace,
  keyState,
  uses: usesOf(baselineTrace, keyState),
  replay: (change) => execute(baselineTrace.context, { ...baselineTrace.plan, ...change }),
});

/** The commands that delete or renew the key, or try to. */
export const mutationsOf = ({ uses, keyState }: Pick<KeyOnPath, 'uses' | 'keyState'>): KeyUse[] =>
  uses.filter(
    (use) => hasEffect(use, 'delete', 'extend', 'miss', 'missingMethod') && !isPartOfAcquire(use, keyState),
  );
