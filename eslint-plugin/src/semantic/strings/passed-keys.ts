/**
 * A function such as `save(key, value)` has no key of its own: it acts on those that its callers pass. So two parameters that are both
 * called `key` need not be one key.
 */
import { compareKeys, type KeyReading } from 'lockproof-engine';
import { isPublished } from '../../workspace/manifests.js';
import type { Node } from '../../support/types.js';
import { asParameter, parametersOf } from '../syntax/functions.js';
import type { Input } from '../syntax/inputs.js';
import { callersOf } from '../resolution/references.js';
import { fileOf, findFile, trySearch } from '../sources.js';
import { evaluateString, keyPatternOf } from './evaluate.js';

type KeyParameter = Omit<Input, 'option'>;

const MAX_LEVELS = 3;

/** The patterns of the keys that reach a parameter. Null if a caller, or a key that one passes, is not known. */
function listPassedKeys({ fn, index }: KeyParameter, levels = MAX_LEVELS): KeyReading[] | null {
  if (levels === 0 || !findFile(fn) || !parametersOf(fn)[index]) return null;
  const { calls, escape, isExported } = callersOf(fn);
  if (escape || calls.length === 0 || (isExported && isPublished(fileOf(fn).path))) return null;
  const patternsOf = (argument: Node | undefined): KeyReading[] | null => {
    const outer = argument && asParameter(argument);
    if (outer) return listPassedKeys(outer, levels - 1);
    const pattern = argument ? keyPatternOf(evaluateString(argument)) : '';
    return /\w/.test(pattern) ? [{ pattern }] : null;
  };
  const passed = calls.map((call) => patternsOf(call.arguments[index]));
  return passed.every((patterns) => patterns !== null) ? passed.flat() : null;
}

/** True if two keys are never the same. Each is a pattern, or a parameter whose callers then have to be known. */
export function areDifferentKeys(one: KeyParameter | string, other: KeyParameter | string): boolean {
  if (typeof one !== 'string' && typeof other !== 'string' && one.fn === other.fn) return false;
  const patternsOf = (key: KeyParameter | string): KeyReading[] | null =>
    typeof key === 'string' ? [{ pattern: key }] : listPassedKeys(key);
  const first = trySearch(() => patternsOf(one));
  const second = first && trySearch(() => patternsOf(other));
  return !!second && first.every((a) => second.every((b) => compareKeys(a, b).value === 'different'));
}
