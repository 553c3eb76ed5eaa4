/** Tells a script's acquire from its other writes. */
import { creationKind, readsKey } from '../explore/commands.js';
import { runContended } from '../lock/contended-run.js';
import type { KeyOnPath } from '../lock/key-on-path.js';

export const isOtherWriteOfScript = (key: KeyOnPath): boolean => isWaiterNote(key) || updatesExistingKey(key);

/**
 * True if a script changes a key that has to exist already, as when an owner marks its lock as done. A run that starts there only guesses
 * what the key holds, so the write looks like its creation.
 */
function updatesExistingKey({ keyState, replay }: KeyOnPath): boolean {
  const { acquire, key, symbolicKey } = keyState;
  if (creationKind(keyState) !== 'write' || !readsKey(acquire, keyState)) return false;
  const { server } = replay({ absent: { at: acquire.number, key } });
  return !server.acquired.some(
    (other) => other.acquire.number === acquire.number && other.symbolicKey === symbolicKey,
  );
}

/** True for a note of a refused request: the script tests another key first and leaves it alone, and writes this one even while B holds both. */
function isWaiterNote(key: KeyOnPath): boolean {
  const { keyState } = key;
  const { effects, name } = keyState.acquire;
  const [first] = effects;
  if (name !== 'eval' || creationKind(keyState) !== 'write' || first?.kind !== 'read') return false;
  return (
    effects.every(({ kind, key: { id } }) => id !== first.key.id || kind === 'read') &&
    runContended(key).overwrites
  );
}
