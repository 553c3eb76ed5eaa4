/** Which files with a lock may take anything from a module: also a key, a TTL or a script, which have no calls for `uses.ts` to find. */
import { tracked } from 'lockproof-engine/caches';
import { addTo } from '../../support/groups.ts';
import { isScript } from '../../workspace/languages.ts';
import { mayContainLock, SENDS_ACQUIRE } from '../../workspace/prefilter.ts';
import { defineFact } from '../../workspace/text-facts.ts';
import type { Model } from '../interfaces.ts';

const SHOWS_LOCK = defineFact('showsLock', (text: string) => mayContainLock(text));

/** The files that may hold a lock and import a module, directly or through one other. Modules that only re-export do not count. */
export function listLockImporters(model: Model, path: string): readonly string[] {
  const { workspace } = model;
  const { index } = workspace;
  const repository = workspace.list(path).sources[0] ?? '';
  const importers = model.store('fixed', 'lock importers', repository, () => {
    const byModule = new Map<string, string[]>();
    // Most files import the same few modules, and a barrel stands for hundreds.
    const importsOf = tracked((file: string) => index.modulesUsedBy(file));
    for (const file of model.store('fixed', 'lock files', repository, () => listLockFiles(model, path))) {
      const direct = importsOf(file);
      for (const module of new Set([...direct, ...direct.flatMap(importsOf)]))
        if (module !== file) addTo(byModule, module, file);
    }
    return byModule;
  });
  return importers.get(path) ?? [];
}

/** The files that show a lock themselves, and then the callers of their helpers. */
function listLockFiles(model: Model, from: string): string[] {
  const files = new Set(
    [SENDS_ACQUIRE, SHOWS_LOCK].flatMap((filter) => model.files.search(from, [], filter)).filter(isScript),
  );
  for (const file of files)
    for (const { name, role } of model.helpers.exportedBy(file))
      for (const caller of role === 'acquire' ? model.files.search(from, [name]) : [])
        if (isScript(caller) && model.files.mayContainLock(caller)) files.add(caller);
  return [...files].filter((file) => model.files.mayContainLock(file) && model.files.isApplicationCode(file));
}
