/**
 * A file may receive its lock without importing it: from its importer, a context object or a container. Its text then only says
 * which methods to look for in the rest of the project. Whether the receiver is that helper is decided in `receivers.ts`.
 */
import type { Helper } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { isLockFunctionName, isWrapperAcquireName } from 'lockproof-engine/vocabulary';
import { untracked } from 'lockproof-engine/reads';
import { recursive } from '../../semantic/recursive.ts';
import { fileOf, type SourceFile } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { OPEN_CALL, SENDS_ACQUIRE } from '../../workspace/prefilter.ts';
import { stored } from '../../workspace/stored.ts';
import { firstFileOf } from '../cache/keys.ts';
import { readCallText, type CallText, type TextCall } from './call-text.ts';
import { listFlagHelpers } from './flag-helpers.ts';
import type { Model } from '../interfaces.ts';

export const mayImport = stored('imports', (model: Model, path: string, target: string) =>
  model.workspace.index.mayImport(path, target),
);

/**
 * The application files that mention a method, may send an acquire, and import the file. They may hand it any object, as in
 * `new Orders({ locks: { acquire(key) { … } } })`.
 */
export const listImportingProviders = (model: Model, path: string, method: string): string[] =>
  (model.settingsFor(path).imports ? model.files.search(path, [method], SENDS_ACQUIRE) : [])
    .filter(model.files.isApplicationCode)
    .filter((other) => other !== path && mayImport(model, other, path));

interface Caller {
  readonly path: string;
  readonly text: string;
  readonly imports: readonly string[];
}

/** True if a file may call a helper or a library that it imports or receives. */
export function mayCallHelper(model: Model, caller: Caller): boolean {
  if (model.helpers.isUsedIn(caller.text, caller.imports)) return true;
  const named = readLockMethods(caller.text);
  if (listReceivedHelpers(model, caller, named).length > 0) return true;
  const methods = named.called;
  return (
    methods.length > 0 &&
    (model.helpers.leadsToAcquire(caller.imports) ||
      methods.some((method) => listImportingProviders(model, caller.path, method).length > 0))
  );
}

const listReceivedBy = (model: Model, { path, sourceCode: { text } }: SourceFile): Helper[] =>
  listReceivedHelpers(model, { path, text, imports: model.workspace.index.importsIn(path, text) });

const askReceived = stored('received helpers', (model: Model, path: string) => {
  const file = model.parse(path);
  return file instanceof Error ? [] : listReceivedBy(model, file);
});

const readReceived = tracked((model: Model) =>
  recursive((program: Node): readonly Helper[] => listReceivedBy(model, fileOf(program)), []),
);

/** The helpers that a file may call without importing them at its top. */
export function helpersReceivedBy(model: Model, file: SourceFile | null): readonly Helper[] {
  if (!file?.settings.imports) return [];
  const { ast } = file.sourceCode;
  const saved = model.parse(file.path);
  // The verifier asks about a file with a fix in it.
  const isEdited = saved instanceof Error || saved.sourceCode.ast !== ast;
  return isEdited ? readReceived(model)(ast) : askReceived(model, file.path);
}

/** Empty unless one of them acquires. */
function listReceivedHelpers(
  model: Model,
  { path, text, imports }: Caller,
  { called, delegated } = readLockMethods(text),
): Helper[] {
  const calls = readCallText(text);
  const methods = new Set([...called, ...listPairedCalls(text, calls), ...delegated]);
  const helpers = [
    ...listFlagHelpers(model, calls, imports),
    ...model.helpers.calledIn(text, imports),
    ...[...methods].flatMap((method) => listHelpersBeside(model, path, method)),
  ];
  return helpers.some(({ role }) => role === 'acquire') ? helpers : [];
}

/** The helpers of each exported class, object or set of functions, anywhere in the project, that acquires through a name. */
const listHelpersBeside = (model: Model, path: string, method: string): Helper[] =>
  (model.settingsFor(path).imports ? askExporters(model, firstFileOf(model, path), method) : []).flatMap(
    (provider) => {
      const helpers = model.helpers.exportedBy(provider);
      const owners = helpers.filter(({ name, role }) => name === method && role === 'acquire').map(ownerOf);
      return helpers.filter((helper) => owners.includes(ownerOf(helper)));
    },
  );

/** The providers with a helper of this name. Nearly every lock file mentions `set`, so the answer must not depend on their texts. */
export const askExporters = stored('exporters', (model: Model, from: string, method: string) => {
  const lacksHelper = (other: string): boolean =>
    untracked(() => model.files.isApplicationCode(other)) && !model.helpers.hasHelper(other, method);
  return model.files
    .search(from, [method], SENDS_ACQUIRE)
    .filter((other) => !lacksHelper(other) && model.files.isApplicationCode(other));
});

/** Null for a function that the module exports by itself. */
const ownerOf = ({ name, holder }: Helper): string | null => (name === holder ? null : holder);

/** Every file is searched, so this pattern starts with a literal and looks behind only after a match. */
const LOCK_METHOD_CALL = new RegExp(String.raw`(?:ock|acquire)(?=${OPEN_CALL}(?!\)))(?<=\.(\w+))`, 'g');

/** Both lists need one of two words, so most files are searched once instead of twice. */
const readLockMethods = (text: string): Record<'called' | 'delegated', string[]> =>
  /ock|cquire/.test(text)
    ? { called: listLockMethods(text), delegated: listDelegatedCalls(text) }
    : { called: [], delegated: [] };

const listLockMethods = (text: string): string[] =>
  Array.from(text.matchAll(LOCK_METHOD_CALL), ([, name = '']) => name).filter(isLockMethod);

export const isLockMethod = (name: string): boolean => isWrapperAcquireName(name) || isLockFunctionName(name);

/** The start of a function with a name such as `acquire`, up to its first method call whose result is used and that has several arguments. */
const DELEGATES =
  /(?:ock|cquire)(?<=(?<![.\w])(\w+))(?=\s*[:=(][^]{0,200}?(?:=>|return|await) [\w.#]+\.(\w+)\([^,()]+,)/g;

/** The `add` of `acquire: (name) => store.add(name, '1', 30)`. */
const listDelegatedCalls = (text: string): string[] =>
  Array.from(text.matchAll(DELEGATES)).flatMap(([, name = '', method = '']) =>
    isLockMethod(name) ? method : [],
  );

/** The calls whose result is used and whose receiver or first argument appears again in a `finally`. */
function listPairedCalls(text: string, { awaited, inFinally }: CallText): string[] {
  const isPaired = ({ receiver, name, key }: TextCall): boolean =>
    NAMES_NO_OBJECT.has(receiver)
      ? // A name that the file declares or imports needs no search.
        !!key && inFinally.some((call) => call.key === key) && !declares(text, name, receiver !== '')
      : key !== '' && inFinally.some((call) => call.receiver === receiver && call.key !== '');
  return awaited.filter((call) => call.isResultUsed && isPaired(call)).map(({ name }) => name);
}

const NAMES_NO_OBJECT = new Set(['', 'this', '()']);

function declares(text: string, name: string, isMethod: boolean): boolean {
  const word = String.raw`(?<![\w$.])${RegExp.escape(name)}(?![\w$])`;
  const pattern = isMethod
    ? word
    : String.raw`(?:function|const|let|var|import) ${word}|${word}[^{}]{0,2000}\} (?:from|= require)`;
  return new RegExp(pattern).test(text);
}
