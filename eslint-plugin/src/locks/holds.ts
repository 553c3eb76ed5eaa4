/** How the requests that acquire a key in one file give it up, as plain data. */
import { keyNamesOf } from 'lockproof-engine';
import { findFile } from '../semantic/sources.js';
import type { Locks } from './index.js';

/** One acquire on one path. */
export interface Hold {
  readonly pattern: string | null;
  /** The files on the call stack of the release; null if the path ends with the key still held. */
  readonly releasedThrough: readonly string[] | null;
}

export const listHolds = ({ analysis: { traces } }: Locks): Hold[] =>
  traces
    .filter(({ stopped, plan }) => stopped === null && !plan.failingCall)
    .flatMap(({ server, commands }) =>
      server.acquired.map((held) => {
        const release = commands.find(({ effects }) =>
          effects.some(({ kind, keyState }) => kind === 'delete' && keyState === held),
        );
        return {
          pattern: keyNamesOf(held.acquire).pattern,
          releasedThrough: release?.callStack.flatMap((call) => findFile(call)?.path ?? []) ?? null,
        };
      }),
    );
