/** For clients that reject pending commands on a disconnect instead of resending them. */
import type { ClientAdapter, Scripting } from './adapter.js';

const DISCONNECTED = /socket closed unexpectedly|ECONNRESET|EPIPE|connection (?:error|lost|closed)/i;

/** Resends an interrupted script once. The token makes every script safe to repeat. */
export function withResend(client: Scripting): Scripting & Pick<ClientAdapter, 'connection'> {
  let resends = 0;
  const resendOnce =
    (send: Scripting['eval']): Scripting['eval'] =>
    (...call) =>
      send(...call).catch((error: unknown) => {
        if (!DISCONNECTED.test(String(error))) throw error;
        resends += 1;
        return send(...call).catch((second: unknown) => {
          // The outcome of the first command is still unknown, so its error is the one to report.
          throw String(second).includes('NOSCRIPT') ? second : error;
        });
      });
  return {
    connection: () => resends,
    eval: resendOnce((...call) => client.eval(...call)),
    evalSha: resendOnce((...call) => client.evalSha(...call)),
  };
}
