/**
 * The unit of a fix is a lock: all requests that take one key. A draft may give only some of them a token, because the others send
 * their own commands, or share a helper with further keys. Such a draft is safe only if each of the others has a safe fix too.
 */
import { compareKeys } from 'lockproof-engine';
import { listRacingRuns } from '../../project/description/racing-runs.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { fileOf, findFile, spanOf } from '../../semantic/sources.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { distinct } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Text } from '../../support/text.ts';
import type { Node } from '../../support/types.ts';
import { basename } from '../../workspace/files.ts';
import { describeChange, type Change } from '../texts/changes.ts';
import type { FixRequest } from '../request.ts';
import type { Rewrite } from '../result.ts';
import { withLocation, type Assessment } from './assess.ts';
import type { Draft } from '../draft/index.ts';
import { listLockRequests, requestOfRun, type LockRequest } from './lock-requests.ts';

/** @param movesAlone true rules out a fix of all callers of the request's helper */
export type HasSafeFix = (other: LockRequest, movesAlone: boolean) => boolean;

/** A helper may have hundreds of callers, and each costs a plan. Only a note depends on those with other keys. */
const MAX_OTHER_KEYS = 8;

export function assessWholeLock(
  request: FixRequest,
  draft: Draft,
  own: Assessment,
  hasSafeFix: HasSafeFix,
): Assessment {
  if (!draft.tokenRoutes) return own;
  const others = listOtherRequests(request, draft);
  const otherRequests = others.map(({ call }) => spanOf(call));
  const fix = others.length === 0 ? own.fix : { ...own.fix, footprint: undefined, otherRequests };
  if (fix.kind === 'unsafe') return { ...own, fix };
  const sharesHelper = ({ keyState }: LockRequest): boolean =>
    !!draft.moved?.lock.commands.some(({ command }) => command.site === keyState.acquire.site);
  const left = others.find((other) => !hasSafeFix(other, sharesHelper(other)));
  if (left) {
    const inTheWay = describeRequest('otherRequest', left.call, request.file);
    return { fix: addChange(fix, inTheWay), isFaithful: false, isVerified: false, inTheWay };
  }
  const kept = draft.moved && findKeptCaller(request, hasSafeFix);
  return {
    ...own,
    fix: kept ? { ...fix, notes: [...fix.notes, describeRequest('otherCaller', kept, request.file)] } : fix,
  };
}

export const addChange = (fix: Rewrite, change: Text): Rewrite => ({
  ...fix,
  kind: 'unsafe',
  changes: distinct([...fix.changes, change], ({ en }) => en),
});

const describeRequest = (change: Change, call: Node, reported: OpenFile): Text =>
  withLocation(
    describeChange({ change, name: placeOf(call).names[0] ?? basename(fileOf(call).path) }),
    reported,
    spanOf(call),
  );

/** The racing requests on the keys of a draft that it leaves as they are. */
function listOtherRequests({ file }: FixRequest, draft: Draft): LockRequest[] {
  const { moved, tokenRoutes = [], listKeyFiles } = draft;
  const changed = moved?.calls ?? draft.edits.map(({ path = file.path, range }) => ({ path, range }));
  const isChanged = ({ keyState }: LockRequest): boolean =>
    keyState.acquire.callStack.some(
      (call) => findFile(call) && changed.some((span) => overlaps(span, spanOf(call))),
    );
  const listIn = (paths: readonly string[]): LockRequest[] =>
    [...new Set(paths)]
      .sort()
      .flatMap((path) => (path === file.path ? file : (file.open(path) ?? [])))
      .flatMap(listLockRequests);
  const others = listIn(listKeyFiles?.() ?? []).filter((other) => other.races && !isChanged(other));
  const own = listIn(others.length > 0 ? tokenRoutes.map(({ call }) => fileOf(call).path) : []).filter(
    isChanged,
  );
  return others.filter((other) =>
    own.some(({ keyState }) => compareKeys(keyState, other.keyState).value === 'same'),
  );
}

/** For the fix that is announced at a helper: a caller that will keep the helper's finding. */
function findKeptCaller({ file, node, cause, caller }: FixRequest, hasSafeFix: HasSafeFix): Node | undefined {
  if (cause ?? caller) return undefined;
  let asked = 0;
  for (const run of listRacingRuns(file, node)) {
    const other = requestOfRun(run);
    if (other && !hasSafeFix(other, true)) return other.call;
    // A key that a later request releases cannot move.
    if (!other && run.file.path !== file.path && run.lock.isKept) return run.lock.acquire?.call;
    if (++asked === MAX_OTHER_KEYS) break;
  }
  return undefined;
}
