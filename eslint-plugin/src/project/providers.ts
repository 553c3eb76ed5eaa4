/**
 * A file may receive its lock without importing it: from its importer, a context object or a container. Its text then only says
 * which methods to look for in the rest of the project. Whether the receiver is that helper is decided in `receivers.ts`.
 */
import type { Helper } from 'lockproof-engine';
import { isLockFunctionName, isWrapperAcquireName } from 'lockproof-engine/vocabulary';
import { memoize } from '../semantic/memoize.js';
import { fileOf, type SourceFile } from '../semantic/sources.js';
import { distinct } from '../support/groups.js';
import { once } from '../support/once.js';
import type { Node } from '../support/types.js';
import { SENDS_ACQUIRE } from '../workspace/prefilter.js';
import type { ProjectModel } from './model.js';

/** The application files that mention a method and may send an acquire. */
export const listProviders = (model: ProjectModel, path: string, method: string): string[] =>
  model.settingsFor(path).imports
    ? model.search(path, [method], SENDS_ACQUIRE).filter((other) => model.isApplicationCode(other))
    : [];

/** Those that import the file, and so may hand it any object: `new Orders({ locks: { acquire(key) { … } } })`. */
export const listImportingProviders = (model: ProjectModel, path: string, method: string): string[] =>
  listProviders(model, path, method).filter(
    (other) => other !== path && model.workspace.index.mayImport(other, path),
  );

interface Caller {
  readonly path: string;
  readonly text: string;
  readonly imports: readonly string[];
}

/** True if a file may call a helper or a library that it imports or receives. */
export function mayCallHelper(model: ProjectModel, caller: Caller): boolean {
  if (model.helpers.isUsedIn(caller.text, caller.imports) || listReceivedHelpers(model, caller).length > 0)
    return true;
  const methods = listLockMethods(caller.text);
  return (
    methods.length > 0 &&
    (model.helpers.leadsToAcquire(caller.imports) ||
      methods.some((method) => listImportingProviders(model, caller.path, method).length > 0))
  );
}

const queryOf = once((model: ProjectModel) =>
  memoize((program: Node): readonly Helper[] => {
    const {
      path,
      sourceCode: { text },
    } = fileOf(program);
    const helpers = listReceivedHelpers(model, {
      path,
      text,
      imports: model.workspace.index.importsIn(path, text),
    });
    // A file's summary scans it without these helpers, which must not happen in the middle of its analysis.
    if (helpers.length > 0) model.helpers.exportedBy(path);
    return helpers;
  }, []),
);

/** The helpers that a file may call without importing them at its top. */
export const helpersReceivedBy = (model: ProjectModel, file: SourceFile | null): readonly Helper[] =>
  file?.settings.imports ? queryOf(model)(file.sourceCode.ast) : [];

/** Empty unless one of them acquires. */
function listReceivedHelpers(model: ProjectModel, { path, text, imports }: Caller): Helper[] {
  const helpers = [
    ...model.helpers.calledIn(text, imports),
    ...listTakingMethods(text).flatMap((method) => listHelpersBeside(model, path, method)),
  ];
  return helpers.some(({ role }) => role === 'acquire') ? helpers : [];
}

/** The helpers of each exported class or object, anywhere in the project, that acquires through a method. */
const listHelpersBeside = (model: ProjectModel, path: string, method: string): Helper[] =>
  listProviders(model, path, method).flatMap((provider) => {
    const methods = model.helpers.exportedBy(provider).filter(({ name, holder }) => name !== holder);
    const holders = methods.flatMap(({ name, role, holder }) =>
      name === method && role === 'acquire' ? holder : [],
    );
    return methods.filter(({ holder }) => holders.includes(holder));
  });

/** Every file is searched, so these patterns start with a literal and look behind only after a match. */
const LOCK_METHOD_CALL = /(?:ock|acquire)\((?<=\.(\w+)\()(?!\))/g;
const FINALLY_BLOCK = /finally\s*\{((?:[^{}]|\{[^{}]{0,200}\}){0,300})/g;
const METHOD_CALL = /([\w$]+)[!?]?\s*\.\w+\((?!\))/g;
const USED_RESULT = /await(?<=[=(!] ?await) [\w$.#!?]*?([\w$]+)[!?]?\s*\.(\w+)\((?!\))/g;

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
