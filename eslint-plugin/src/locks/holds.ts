/** How the requests that acquire a key in one file give it up, as plain data. */
import { keyNamesOf, type Command, type KeyState, type Trace } from 'lockproof-engine';
import { findFile } from '../semantic/sources.ts';
import type { Locks } from './index.ts';

/** One acquire on one path. */
export interface Hold {
  readonly pattern: string | null;
  /** The files on the call stack of the release; null if the path ends with the key still held. */
  readonly releasedThrough: readonly string[] | null;
}

/** The command of a run that deletes a key which the run has acquired. */
export const findRelease = ({ commands }: Trace, held: KeyState): Command | undefined =>
  commands.find(({ effects }) =>
    effects.some(({ kind, keyState }) => kind === 'delete' && keyState === held),
  );

export const listHolds = ({ analysis: { traces } }: Locks): Hold[] =>
  traces
    .filter(({ stopped, plan }) => stopped === null && !plan.failingCall)
    .flatMap((trace) =>
      trace.server.acquired.map((held) => ({
        pattern: keyNamesOf(held.acquire).pattern,
        releasedThrough:
          findRelease(trace, held)?.callStack.flatMap((call) => findFile(call)?.path ?? []) ?? null,
      })),
    );
