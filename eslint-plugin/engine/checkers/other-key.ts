/** Reports a release whose key is a misspelling of the acquired one, such as `id` for `order:${id}`. The lock then stays held. */
import { isSameRequest } from '../classify/behaviour.js';
import type { ClassifiedKey } from '../classify/index.js';
import { keyOnPath } from '../classify/key-on-path.js';
import { annotationOf, matchesSetting } from '../explore/candidates.js';
import { comparesToken, creationKind, type KeyContext } from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { localSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom, type Value } from '../interpreter/values.js';
import { hasLockWord, isReleaseName, namesLockKey } from '../knowledge/vocabulary.js';
import { isSuffixOf, patternOf, symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { isInFinally, receiverName, type Node } from '../syntax.js';
import { commonCall, siteIn } from './ordering/section.js';

/**
 * No command pairs with such an acquire, so the classifier has not confirmed it.
 * @returns the locks that have a finding
 */
export function checkOtherKeys(
  traces: readonly Trace[],
  contextFor: (key: ClassifiedKey) => KeyContext,
): ClassifiedKey[] {
  const locks = new Map<Node, ClassifiedKey>();
  for (const trace of traces.filter(({ context, stopped }) => !context.hasThreads && !stopped))
    for (const keyState of trace.server.keyStates.filter((held) => mayBeLeftLocked(held, trace))) {
      const release = trace.commands.find((command) => isMeantFor(keyState, command, trace));
      if (!release) continue;
      const owner = commonCall(keyState.acquire, release);
      const site = siteIn(owner, release);
      // A wrapper in another file is reported there.
      if (locks.has(site) || (owner?.fn && owner.module.tag !== '')) continue;
      const lock: ClassifiedKey = {
        ...keyOnPath(trace, keyState, traces),
        verdict: 'confirmed',
        evidence: [{ name: 'conditionalAcquire', site: localSite(keyState.acquire) }],
      };
      locks.set(site, lock);
      contextFor(lock).report({
        defect: 'otherKeyReleased',
        site,
        details: { acquire: siteIn(owner, keyState.acquire), release: site },
      });
    }
  return [...locks.values()];
}

const mayBeLeftLocked = (held: KeyState, trace: Trace): boolean =>
  creationKind(held) === 'acquire' &&
  held.acquire.library === null &&
  annotationOf(held.acquire, trace) !== 'not-a-lock' &&
  !matchesSetting(held.key, 'ignoreKeys', trace);

function isMeantFor(held: KeyState, command: Command, trace: Trace): boolean {
  const { acquire, key, value } = held;
  const [effect] = command.effects;
  if (!effect || command.number < acquire.number || command.effects.some(({ keyState }) => keyState))
    return false;
  // Another receiver may be a wrapper that adds the missing prefix.
  if (receiverOf(command) !== receiverOf(acquire) || !differsInSpelling(key, effect.key)) return false;
  if (!command.effects.some(({ attempted }) => attempted === 'delete')) return false;
  if (comparesToken(command))
    return value.kind !== 'constant' && command.args.some(({ id }) => id === value.id);
  // A plain DEL of a similar key may also clear the cache entry that the lock protects.
  return (
    isSameRequest(command, acquire, trace) &&
    (isSuffixOf(effect.key, key) || isSuffixOf(key, effect.key) || namesLockKey(patternOf(effect.key))) &&
    hasLockWord([held.pattern, ...callerNames(acquire)].join(' ')) &&
    (callerNames(command).some(isReleaseName) || command.callStack.some(isInFinally)) &&
    trace.commands.at(-1)?.site === command.site &&
    !trace.events
      .slice(acquire.eventIndex)
      .some(({ kind, values }) => kind === 'call' && values.some((given) => derivesFrom(given, key)))
  );
}

const receiverOf = ({ site }: Command): string => (site.type === 'CallExpression' ? receiverName(site) : '');

/** True if one key is made of the other's inputs, and their literal texts differ. An unknown part cannot make up for that. */
function differsInSpelling(a: Value, b: Value): boolean {
  const partsOf = (key: Value): readonly Value[] => (key.kind === 'template' ? key.parts : [key]);
  const literalOf = (key: Value): string =>
    partsOf(key)
      .map((part) => (part.kind === 'constant' ? String(part.value) : ''))
      .join('');
  const inputsOf = (key: Value): string[] =>
    partsOf(key).flatMap((part) => (part.kind === 'constant' ? [] : symbolicKeyOf(part)));
  const isShortened = (short: Value, long: Value): boolean =>
    inputsOf(short).every((id) => inputsOf(long).includes(id)) &&
    (inputsOf(short).length === inputsOf(long).length || literalOf(short).length < literalOf(long).length);
  return literalOf(a) !== literalOf(b) && (isShortened(a, b) || isShortened(b, a));
}
