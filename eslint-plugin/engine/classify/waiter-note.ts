/** Tells the key in which a script notes a refused request, such as the next waiter, from the lock that it guards. */
import { runContended } from '../explore/contended-run.js';
import { creationKind } from '../explore/key-context.js';
import type { KeyOnPath } from './key-on-path.js';

/** True if a script tests another key first and leaves it alone, and writes this one even while another request holds both. */
export function isWaiterNote(key: KeyOnPath): boolean {
  const { keyState } = key;
  const { effects, name } = keyState.acquire;
  const [first] = effects;
  if (name !== 'eval' || creationKind(keyState) !== 'write' || first?.kind !== 'read') return false;
  return (
    effects.every(({ kind, key: { id } }) => id !== first.key.id || kind === 'read') &&
    runContended(key).overwrites
  );
}
