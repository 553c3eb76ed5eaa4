/** A file may receive its lock from the module that imports it: `new Orders({ locks: { acquire(key) { … } } })`. */
import { isLockFunctionName, isWrapperAcquireName } from 'lockproof-engine/vocabulary';
import { maySendAcquire } from '../workspace/prefilter.js';
import type { ProjectModel } from './model.js';

const SENDS_ACQUIRE = { id: 'sendsAcquire', test: maySendAcquire };

/** The application files that import a file, mention a method and may send an acquire. */
export const listProviders = (model: ProjectModel, path: string, method: string): string[] =>
  model.workspace
    .search(path, [method], SENDS_ACQUIRE)
    .filter(
      (other) =>
        other !== path && model.workspace.index.mayImport(other, path) && model.isApplicationCode(other),
    );

/** Every file is searched, so the pattern starts with a literal and looks behind only after a match. */
const LOCK_METHOD_CALL = /(?:ock|acquire)\((?<=\.(\w+)\()(?!\))/g;

/** True if a text calls a method that is named as an acquire, and that a provider may define. */
export const mayReceiveLock = (model: ProjectModel, path: string, text: string): boolean =>
  [...text.matchAll(LOCK_METHOD_CALL)].some(
    ([, name = '']) =>
      (isWrapperAcquireName(name) || isLockFunctionName(name)) && listProviders(model, path, name).length > 0,
  );
