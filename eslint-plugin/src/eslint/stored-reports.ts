/** Keeps the reports of unchanged files between ESLint processes. Unlike `eslint --cache`, it notices changes in other files. */
import { isAbsolute } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { markRead } from 'lockproof-engine/reads';
import type { Model } from '../project/interfaces.ts';
import { isWorthSaving, restoreSnapshot, takeSnapshot } from '../project/cache/snapshot.ts';
import { CacheFile, findCacheFolder } from '../workspace/cache-file.ts';
import type { Workspace } from '../workspace/workspace.ts';
import { isComponent } from '../frontends/parse/components.ts';

interface Storage {
  readonly workspace: Workspace;
  readonly file: CacheFile;
  readonly restore: (model: Model) => void;
  /** By id. */
  readonly models: Map<string, Model>;
}

/** A long-lived process may see any number of settings. */
const MAX_MODELS = 4;

let storage: Storage | undefined;

/** ESLint tells a plugin nothing of the end of a run. */
const saveAtExit = tracked(() =>
  process.once('exit', () => {
    const models = [...(storage?.models.values() ?? [])];
    const bytes =
      storage && isWorthSaving(storage.workspace, models) && takeSnapshot(storage.workspace, models);
    if (bytes) storage?.file.write(bytes);
  }),
);

/** Gives a new model the results of earlier processes, and stores its own. Its id must name its parser and settings. */
export function connectToCache(model: Model): void {
  const { workspace } = model;
  if (storage?.workspace !== workspace) storage = openStorage(workspace);
  if (!storage || storage.models.size >= MAX_MODELS) return;
  storage.models.set(model.id, model);
  storage.restore(model);
  saveAtExit();
}

function openStorage(workspace: Workspace): Storage | undefined {
  const folder = findCacheFolder([workspace.root]);
  if (folder === undefined) return undefined;
  const file = new CacheFile(folder, ['eslint', workspace.root]);
  return { workspace, file, restore: restoreSnapshot(workspace, file.read()), models: new Map() };
}

const isConnected = (model: Model): boolean => storage?.models.get(model.id) === model;

/** The prefilter's answer for a linted text, which may differ from the file on disk. */
export function isRelevantText(model: Model, path: string, text: string): boolean {
  const { index, store } = model.workspace;
  // A component's text has its markup, which the linter's parser reads too.
  return isConnected(model) && isAbsolute(path) && !isComponent(path) && store.hasText(path, text)
    ? model.files.mayContainLock(path)
    : model.files.isRelevant(path, text, () => index.importsIn(path, text));
}

/**
 * The reports of the linted file, whose text the store must have. Null if they are not to be stored, or cannot be.
 * @param variant what they depend on beside the project and the model's settings: the rules and their options
 */
export function recallReports<Reports>(
  model: Model,
  path: string,
  variant: unknown,
  compute: () => Reports | null,
): Reports | null {
  if (!isConnected(model)) return null;
  return model.store('fixed', `reports ${JSON.stringify(variant)}`, path, () => {
    markRead(path);
    return compute();
  });
}
