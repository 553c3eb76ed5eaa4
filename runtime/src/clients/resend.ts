/** For clients that reject pending commands on a disconnect instead of resending them. */
import type { ClientAdapter, Scripting } from './adapter.ts';
import { kindOf } from './error-kinds.ts';

/** Resends an interrupted command once. The token makes every command safe to repeat. */
export function withResend(client: Scripting): Scripting & Pick<ClientAdapter, 'connection' | 'evalOnce'> {
  let resends = 0;
  const resendOnce =
    <Call extends unknown[]>(send: (...call: Call) => Promise<unknown>) =>
    (...call: Call): Promise<unknown> =>
      send(...call).catch((error: unknown) => {
        const kind = kindOf(error);
        // `runWithFallback` resends after the second kind.
        if (kind === 'interrupted' || kind === 'slowOrMigrating') resends += 1;
        if (kind !== 'interrupted') throw error;
        return send(...call).catch((second: unknown) => {
          // The outcome of the first command is still unknown, so its error is the one to report.
          throw kindOf(second) === 'noScript' ? second : error;
        });
      });
  return {
    connection: () => resends,
    eval: resendOnce(client.eval),
    evalOnce: client.eval,
    evalSha: resendOnce(client.evalSha),
  };
}
