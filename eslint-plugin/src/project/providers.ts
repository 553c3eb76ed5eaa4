/**
 * A file may receive its lock without importing it: from its importer, a context object or a container. Its text then only says
 * which methods to look for in the rest of the project. Whether the receiver is that helper is decided in `receivers.ts`.
 */
import type { Helper } from 'lockproof-engine';
import { isLockFunctionName, isWrapperAcquireName } from 'lockproof-engine/vocabulary';
import { distinct } from '../support/groups.js';
import { SENDS_ACQUIRE } from '../workspace/prefilter.js';
import type { ProjectModel } from './model.js';

/** The application files that mention a method and may send an acquire. */
export const listProviders = (model: ProjectModel, path: string, method: string): string[] =>
  model.settingsFor(path).imports
    ? model.workspace.search(path, [method], SENDS_ACQUIRE).filter((other) => model.isApplicationCode(other))
    : [];

/** Those that import the file, and so may hand it any object: `new Orders({ locks: { acquire(key) { … } } })`. */
export const listImportingProviders = (model: ProjectModel, path: string, method: string): string[] =>
  listProviders(model, path, method).filter(
    (other) => other !== path && model.workspace.index.mayImport(other, path),
  );

/** The helpers of each exported class or object that acquires through a method which a text seems to take a lock with. */
export const listReceivedHelpers = (model: ProjectModel, path: string, text: string): Helper[] =>
  listTakingMethods(text).flatMap((method) =>
    listProviders(model, path, method).flatMap((provider) => {
      const methods = model.helpers.exportedBy(provider).filter(({ name, holder }) => name !== holder);
      const holders = methods.flatMap(({ name, role, holder }) =>
        name === method && role === 'acquire' ? holder : [],
      );
      return methods.filter(({ holder }) => holders.includes(holder));
    }),
  );

export const mayReceiveLock = (model: ProjectModel, path: string, text: string): boolean =>
  listReceivedHelpers(model, path, text).length > 0 ||
  listLockMethods(text).some((method) => listImportingProviders(model, path, method).length > 0);

/** Every file is searched, so these patterns start with a literal and look behind only after a match. */
const LOCK_METHOD_CALL = /(?:ock|acquire)\((?<=\.(\w+)\()(?!\))/g;
const FINALLY_BLOCK = /finally\s*\{([^}]{0,300})/g;
const METHOD_CALL = /([\w$]+)[!?]?\.\w+\((?!\))/g;
const USED_RESULT = /await(?<=[=(!] ?await) [\w$.#!?]*?([\w$]+)[!?]?\.(\w+)\((?!\))/g;

const listLockMethods = (text: string): string[] =>
  Array.from(text.matchAll(LOCK_METHOD_CALL), ([, name = '']) => name).filter(
    (name) => isWrapperAcquireName(name) || isLockFunctionName(name),
  );

/** Methods with a lock's name, and those whose result is used and whose receiver is called again in a `finally`. */
function listTakingMethods(text: string): string[] {
  const cleanedUp = [...text.matchAll(FINALLY_BLOCK)].flatMap(([, block = '']) =>
    Array.from(block.matchAll(METHOD_CALL), ([, receiver]) => receiver),
  );
  const paired = (cleanedUp.length > 0 ? [...text.matchAll(USED_RESULT)] : []).flatMap(
    ([, receiver, method = '']) => (receiver !== 'this' && cleanedUp.includes(receiver) ? method : []),
  );
  return distinct([...listLockMethods(text), ...paired], (name) => name);
}
