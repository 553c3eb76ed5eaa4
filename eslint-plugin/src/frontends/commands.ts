/** What the client tables take from the engine's command table. */
import { commandSpec, type ModelledCommand } from 'lockproof-engine/commands';

/** `delete` is DEL only if the engine finds the receiver to be a client. */
export type LoweredName = ModelledCommand | 'delete' | 'eval' | 'scriptLoad';

/** The argument indexes of a method that takes the key, value and TTL in Redis's own order. */
export function nativeArguments(name: LoweredName): number[] {
  const spec = commandSpec(name);
  return Array.from({ length: Math.max(spec?.valueAt ?? 0, spec?.ttl?.at ?? 0) + 1 }, (_, index) => index);
}
