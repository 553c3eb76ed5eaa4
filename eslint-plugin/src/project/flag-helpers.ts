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
import { escapeRegExp } from '../support/regexp.js';
import { maySetAndDelete } from '../workspace/prefilter.js';
import type { ProjectModel } from './model.js';

const ARGUMENT = String.raw`([\w$.]*|\x60[^\x60\n]{1,80}\x60)[,)]`;
const CALL = new RegExp(String.raw`([\w$]+)\(${ARGUMENT}`, 'g');
/** The first group is set if the result is used. */
const AWAITED_CALL = new RegExp(
  String.raw`await(?<=([=(!] ?)?await) (?:[\w$#]+[!?]?\.)*([\w$]+)\(${ARGUMENT}`,
  'g',
);

const SETS_AND_DELETES = { id: 'setsAndDeletes', test: maySetAndDelete };

/** @param cleanUp the text of the caller's `finally` blocks */
export function listFlagHelpers(
  model: ProjectModel,
  text: string,
  cleanUp: string,
  imports: readonly string[],
): Helper[] {
  if (cleanUp === '') return [];
  const { index } = model.workspace;
  const pairs = listSettersAndClearers(text, cleanUp);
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
  new RegExp(String.raw`(?:exports\.|(?<![\w$.]))${escapeRegExp(name)}\b[^]{0,300}?\.(?:${commands})\(`).test(
    store,
  );

/** A command has its role already. */
const isCommand = (name: string): boolean => new RegExp(`^${SET}$`).test(name);

/** A setter is the first call with a dropped result after one with a used result. Both have the clearer's first argument. */
function listSettersAndClearers(text: string, cleanUp: string): (readonly [string, string])[] {
  const clearers = [...cleanUp.matchAll(CALL)];
  const tested = new Set<string>();
  return (clearers.length > 0 ? [...text.matchAll(AWAITED_CALL)] : []).flatMap(
    ([, use, setter = '', key = '']) => {
      if (use) tested.add(key);
      if (use || !tested.delete(key)) return [];
      return clearers.flatMap(([, clearer = '', own]) =>
        own === key && clearer !== setter && !isCommand(setter) ? [[setter, clearer] as const] : [],
      );
    },
  );
}
