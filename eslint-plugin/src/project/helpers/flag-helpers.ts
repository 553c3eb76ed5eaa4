/**
 * A lock without NX may be split over three imported functions, of which none shows an acquire:
 *
 *     if (await isBusy(id)) return;
 *     await setBusy(id);
 *     try { … } finally { await clearBusy(id); }
 *
 * The caller's text only selects it for a run. Whether the key is a lock is decided from that run.
 */
import type { Helper } from 'lockproof-engine';
import { maySetAndDelete } from '../../workspace/prefilter.ts';
import { defineFact } from '../../workspace/text-facts.ts';
import type { CallText } from './call-text.ts';
import type { Model } from '../interfaces.ts';

const SETS_AND_DELETES = defineFact('setsAndDeletes', maySetAndDelete);

export function listFlagHelpers(model: Model, calls: CallText, imports: readonly string[]): Helper[] {
  const { index } = model.workspace;
  const pairs = listSettersAndClearers(calls);
  const stores = (pairs.length > 0 ? imports : [])
    .flatMap((path) => [...index.modulesBehind(path)])
    .filter((path) => index.passes(path, SETS_AND_DELETES))
    .map((path) => model.readCode(path));
  return pairs
    .filter(([setter, clearer]) =>
      stores.some((store) => defines(store, setter, SET) && defines(store, clearer, 'del|delete|unlink')),
    )
    .flatMap(([setter, clearer]): Helper[] => [
      { name: setter, role: 'acquire', holder: setter },
      { name: clearer, role: 'release', holder: clearer },
    ]);
}

const SET = 'p?set(?:[eE]x)?';

/** True if a module declares a name, and sends one of the commands soon after. */
const defines = (store: string, name: string, commands: string): boolean =>
  new RegExp(
    String.raw`(?:exports\.|(?<![\w$.]))${RegExp.escape(name)}\b[^]{0,300}?\.(?:${commands})\(`,
  ).test(store);

/** A command has its role already. */
const isCommand = (name: string): boolean => new RegExp(`^${SET}$`).test(name);

/** A setter is the first call with a dropped result after one with a used result. Both have the clearer's first argument. */
function listSettersAndClearers({ awaited, inFinally }: CallText): (readonly [string, string])[] {
  const tested = new Set<string>();
  return awaited.flatMap(({ name: setter, key, isResultUsed }) => {
    if (key === null) return [];
    if (isResultUsed) tested.add(key);
    if (isResultUsed || !tested.delete(key) || isCommand(setter)) return [];
    return inFinally
      .filter((clearer) => clearer.key === key && clearer.name !== setter)
      .map(({ name }) => [setter, name] as const);
  });
}
