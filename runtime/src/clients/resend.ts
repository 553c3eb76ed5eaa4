/** For clients that reject pending commands on a disconnect instead of resending them. */
import type { ClientAdapter } from './adapter.ts';
import { kindOf } from './error-kinds.ts';

/** Resends an interrupted command once. The token makes every command safe to repeat. */
export function resendOnce(): Pick<ClientAdapter, 'connection' | 'resend'> {
  let resends = 0;
  return {
    connection: () => resends,
    resend(error, send) {
      const kind = kindOf(error);
      // `runWithFallback` resends after the second kind.
      if (kind === 'interrupted' || kind === 'slowOrMigrating') resends += 1;
      if (kind !== 'interrupted') return null;
      return send().catch((second: unknown) => {
        // The outcome of the first command is still unknown, so its error is the one to report.
        throw kindOf(second) === 'noScript' ? second : error;
      });
    },
  };
}
