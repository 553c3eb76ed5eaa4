/** Selects the unguarded effects of a script that surely hit a lock. It serves both JavaScript strings and `.lua` files. */
import { commandSpec } from '../../knowledge/commands.ts';
import { hasLockWord } from '../../knowledge/vocabulary.ts';
import type { Range } from '../ast.ts';
import { analyzeScript, type ScriptEffect } from './analyze.ts';

interface ScriptContext {
  /** True if the file, the function or the keys around the script are named as a lock. */
  readonly hasLockName: boolean;
  /** True if the script is known or named as a release or renewal. */
  readonly isReleaseOrRenewal: boolean;
  /** The commands that damaged a competitor's lock in a replay of the calling program. */
  readonly hits?: readonly { readonly range: Range | null; readonly passesGuard?: boolean }[];
}

export function findUnguardedLockEffects(
  text: string,
  { hasLockName, isReleaseOrRenewal, hits = [] }: ScriptContext,
): ScriptEffect[] {
  const isAboutLock = hasLockName || isReleaseOrRenewal;
  if (!isAboutLock && hits.length === 0 && !text.match(/\w+/g)?.some(hasLockWord)) return [];
  const { effects, acquisitions } = analyzeScript(text);
  const acquired = new Set(acquisitions.map(({ key }) => JSON.stringify(key)));
  const namesSomeKey = effects.some(isNamedAsLock);
  return effects.filter((effect) => {
    const own = hits.filter(({ range }) => range?.[0] === effect.range[0]);
    if (effect.guard !== 'unguarded') return own.some(({ passesGuard }) => passesGuard);
    if (own.length > 0) return true;
    if (acquired.has(JSON.stringify(effect.key))) return isAboutLock || isNamedAsLock(effect);
    // `'lock:' .. id` is a lock, whereas `job .. ':lock'` may be removed on purpose together with its record.
    if (hasLockWord(effect.prefix)) return true;
    // A write to a key called "lock" may just as well lock an account out.
    if (effectName(effect) === 'overwrites' || !isAboutLock) return false;
    return namesSomeKey ? isNamedAsLock(effect) : hasLockName && isReleaseOrRenewal && isMainKey(effect);
  });
}

const isNamedAsLock = (effect: ScriptEffect): boolean => hasLockWord(`${effect.words} ${builtText(effect)}`);

/** In a script that does not name its keys: the first key, each key of a loop, or one that the caller interpolates. */
function isMainKey({ key, words, isPassedBesideKeys }: ScriptEffect): boolean {
  if (!/^_?(?:k|key|name|resource)?\s*$/i.test(words)) return false;
  if (key.kind === 'KEYS') return key.index === null || key.index === 1;
  return isPassedBesideKeys;
}

const builtText = ({ key }: ScriptEffect): string => (key.kind === 'built' ? key.text : '');

/** A key that is built inside the script may live on another Cluster node than the one that runs it. */
export const isBuilt = (effect: ScriptEffect): boolean => effect.key.kind === 'built';

/** The key as a message shows it. */
export function keyName({ key }: ScriptEffect): string {
  if (key.kind === 'KEYS') return `KEYS[${key.index ?? 'i'}]`;
  return key.kind === 'built' ? key.text : 'its key';
}

export function effectName({ command }: ScriptEffect): 'deletes' | 'extends' | 'overwrites' {
  const kind = commandSpec(command.toLowerCase())?.kind;
  return kind === 'delete' ? 'deletes' : kind === 'expire' ? 'extends' : 'overwrites';
}
