/** ESLint, and the editor on save, edit one file. They get a fix only if all of it lies there, so that no lock is left half fixed. */
import { compareKeys } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import { modelOf } from '../../project/cache/source-file.ts';
import { listRacingRuns } from '../../project/description/racing-runs.ts';
import { listCallerFiles } from '../../project/helpers/token-callers.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { fileOf, findFile, spanOf } from '../../semantic/sources.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { calledAs } from '../../semantic/syntax/place.ts';
import { overlaps } from '../../support/spans.ts';
import type { Node, Span } from '../../support/types.ts';
import { findMarkedInput } from '../javascript/token/tighten/marker.ts';
import type { FixRequest } from '../request.ts';
import type { Rewrite } from '../result.ts';
import { listLockRequests, type LockRequest } from './lock-requests.ts';

/** A place in another file that a fix edits, or that has to change after it. */
export function findForeignChange(request: FixRequest, fix: Rewrite): Span | undefined {
  const { file, node, cause } = request;
  const edited = fix.files.flatMap(({ path, edits }) => edits.map(({ range }) => ({ path, range })));
  const foreign = [...edited, ...(fix.otherRequests ?? [])].find(({ path }) => path !== file.path);
  if (foreign || fix.id !== 'passToken') return foreign;
  // The helper loses its fallback once the last of its callers has moved.
  if (cause && fileOf(cause).path !== file.path && functionsAround(cause).some(findMarkedInput))
    return spanOf(cause);
  // A helper that begins to take a token passes its finding on to the callers that have none.
  for (const run of listRacingRuns(file, node))
    if (run.file.path !== file.path) return { path: run.file.path, range: [0, 0] };
  return undefined;
}

/** The calls through which a lock sends its commands, in all files. */
export const listCallsOf = ({ commands }: FileLock): Node[] => [
  ...new Set(commands.flatMap(({ command }) => command.callStack).filter((call) => findFile(call))),
];

/** True if another file takes the lock through this file's helpers, or races on its key. It needs no plan. */
export function hasRequestsElsewhere(file: OpenFile, lock: FileLock): boolean {
  if (file.language || !file.settings.imports) return false;
  const calls = listCallsOf(lock).filter((call) => fileOf(call).path === file.path);
  const helpers = new Set(calls.flatMap(functionsAround).filter((fn) => calledAs(fn)));
  const paths = new Set([
    ...[...helpers].flatMap((helper) => listCallerFiles(file, lock, helper)),
    ...file.recordOf(lock).uses.map(({ path }) => path),
  ]);
  // The linter's tree of this file is not the one that the other file's runs go through, so places are compared.
  const usesHelper = ({ keyState }: LockRequest): boolean =>
    keyState.acquire.callStack.some(
      (call) => findFile(call) && calls.some((own) => overlaps(spanOf(own), spanOf(call))),
    );
  const racesOnKey = ({ races, keyState }: LockRequest): boolean =>
    races &&
    listLockRequests(file).some(
      (own) => own.lock === lock && compareKeys(own.keyState, keyState).value === 'same',
    );
  return [...paths].some((path) => {
    const isAsked =
      path !== file.path && modelOf(file).files.mayContainLock(path) && file.project.isChecked(path);
    const other = isAsked ? file.open(path) : null;
    return !!other && listLockRequests(other).some((request) => usesHelper(request) || racesOnKey(request));
  });
}
