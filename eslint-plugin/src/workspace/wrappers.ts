/** `settings.lockproof.wrappers`: the acquire, release and renew functions of a project's own lock helper. */
import type { Wrapper } from 'lockproof-engine';
import { isObject } from './json.ts';

const KINDS: readonly Wrapper['kind'][] = ['acquire', 'release', 'renew'];

/** Reads `{ acquire: ['tryLock', { name: 'put', key: 1, token: 2 }], release: […], renew: […] }`. */
export function readWrappers(given: unknown): Wrapper[] {
  if (!isObject(given)) return [];
  return KINDS.flatMap((kind) => {
    const list = given[kind];
    return (Array.isArray(list) ? list : []).flatMap((entry) => readWrapper(kind, entry) ?? []);
  });
}

function readWrapper(kind: Wrapper['kind'], entry: unknown): Wrapper | null {
  if (typeof entry === 'string') return { kind, name: entry, key: 0, token: 1 };
  if (!isObject(entry)) return null;
  const { name, key, token } = entry;
  if (typeof name !== 'string') return null;
  const position = (value: unknown, otherwise: number): number =>
    typeof value === 'number' && Number.isInteger(value) && value >= 0 ? value : otherwise;
  return { kind, name, key: position(key, 0), token: position(token, 1) };
}

/** The wrapper that a callee's text names: `locks.tryLock`, `this.locks.tryLock` and `tryLock` are all `tryLock`. */
export const wrapperNamed = (wrappers: readonly Wrapper[], callee: string): Wrapper | null =>
  wrappers.find(({ name }) => callee === name || callee.endsWith(`.${name}`)) ?? null;
