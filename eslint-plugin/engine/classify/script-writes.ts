/** Tells a script's acquire from its other writes. */
import { tracked } from '../caches.ts';
import { creationKind, readsKey } from '../explore/commands.ts';
import type { AnalysisContext } from '../explore/trace.ts';
import { runContended } from '../lock/contended-run.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import type { KeyState } from '../models/redis/server.ts';

export const isOtherWriteOfScript = (key: KeyOnPath): boolean => isWaiterNote(key) || updatesExistingKey(key);

/**
 * True if a script changes a key that has to exist already, as when an owner marks its lock as done. A run that starts there only guesses
 * what the key holds, so the write looks like its creation.
 */
function updatesExistingKey(path: KeyOnPath): boolean {
  const { keyState, baselineTrace } = path;
  if (creationKind(keyState) !== 'write' || !readsKey(keyState.acquire, keyState)) return false;
  const [answers, id] = [answersIn(baselineTrace.context), identifyWrite(keyState)];
  const answer = answers.get(id) ?? !createsMissingKey(path);
  answers.set(id, answer);
  return answer;
}

/** Many paths send one script in the same way, so one replay answers for all of them. */
const answersIn = tracked<AnalysisContext, Map<string, boolean>>(() => new Map());

/** The calls that lead to a script, its constant arguments, and the commands that it has run. */
const identifyWrite = ({ acquire: { callStack, written, effects }, pattern }: KeyState): string =>
  JSON.stringify([
    pattern,
    callStack.map(({ range }) => range),
    written.map((arg) => arg.kind === 'constant' && arg.id),
    effects.map(({ range }) => range),
  ]);

function createsMissingKey({ keyState: { acquire, key, symbolicKey }, replay }: KeyOnPath): boolean {
  return replay({ absent: { at: acquire.number, key } }).server.acquired.some(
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
