/** Fixes the locks of a shared helper one request at a time: describe, match, write. The planner then verifies each draft. */
import { TOKEN_DEFECTS } from 'lockproof-engine';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { inputOf } from '../../../../semantic/inputs.js';
import { memoize } from '../../../../semantic/memoize.js';
import { findTokenBranch } from '../../../../semantic/optional-token.js';
import { fileOf, findFile, spanOf } from '../../../../semantic/sources.js';
import type { Node, Span } from '../../../../support/types.js';
import { weighUses } from '../../../plan/concerns.js';
import {
  catchObstacle,
  Obstacle,
  selectFile,
  type Candidate,
  type Caveat,
  type Draft,
  type DraftEdit,
  type MovedRequest,
} from '../../../plan/draft.js';
import { publishStage } from '../../../plan/stages.js';
import type { FixRequest } from '../../../request.js';
import { findTestDoubts } from '../../tests/index.js';
import { doubtsOf } from '../../command/match/command.js';
import { chainOf, listRoutes, outlineSites } from '../../../../project/description/sites/index.js';
import { leavesLockHeld } from '../../../../project/description/sites/requests.js';
import { releaseOnce } from '../release-once.js';
import { stringRef, TokenPlan } from '../plan.js';
import { matchHandle, writeHandle, type HandleRoute } from './handle.js';
import type { Step } from './match.js';
import { matchOneRequest, type RequestMove } from './one-request.js';
import { writeCommand } from '../../command/write/command.js';
import { addTokenBranch } from './token-branch.js';
import { skipRefusedCallers } from '../../command/write/held.js';
import { listOtherUses } from '../../../../project/description/other-uses.js';
import {
  describeRequest,
  listRacingRuns,
  type LockRequest,
  type RacingRun,
} from '../../../../project/description/request.js';
import { mayWidenAlone, worksInOneFile } from './first-step.js';
import { writeMove } from './write.js';

/** Lazily, a draft for each request that reaches the finding without a token. */
export function* listMoves(reported: FixRequest): Generator<Candidate> {
  const { file, cause, caller } = reported;
  for (const request of listRequests(reported))
    yield request instanceof Obstacle
      ? request
      : catchObstacle(() => {
          const move = matchOneRequest(request);
          const editsFile = move.steps.some(({ site }) => fileOf(site.call).path === file.path);
          return editsFile || cause || caller || !hasOwnFinding(request)
            ? draftOnce(request.acquire.call, move)
            : null;
        });
}

export const servesSeveralLocks = (reported: FixRequest): boolean =>
  new Set(
    [...listRequests(reported)].flatMap((one) =>
      one instanceof Obstacle ? [] : one.sighting.keyState.pattern,
    ),
  ).size > 1;

/** Null unless the lock's helpers pass a handle from the acquire to the release. */
export function carryInHandle(reported: FixRequest): Candidate {
  if (!reported.lock?.releases.some(({ keyNode }) => keyNode && inputOf(keyNode)?.option)) return null;
  return catchObstacle(() => {
    for (const request of listRequests({ ...reported, caller: undefined })) {
      if (request instanceof Obstacle) continue;
      const route = matchHandle(request);
      if (route) return draftHandle(request, route);
    }
    return null;
  });
}

function* listRequests({ file, node, cause, caller }: FixRequest): Generator<LockRequest | Obstacle> {
  const listed = new Map<Node, LockRequest>();
  for (const run of listRacingRuns(file, node, caller?.path)) {
    if (
      caller &&
      !run.lock.commands.some(({ command }) => command.callStack.some((call) => isAt(call, caller)))
    )
      continue;
    if ([...listed.values()].some((earlier) => repeatsRequest(run, earlier))) continue;
    const request = catchObstacle(() => describeRequest(run));
    if (request instanceof Obstacle) yield request;
    else if (request && !listed.has(request.acquire.call) && request.sites.some(({ inner }) => inner)) {
      listed.set(request.acquire.call, request);
      publishStage('describe', () => ({ sites: outlineSites(request.sites), isUnique: request.isUnique }));
      yield request;
    }
  }
  if (cause ?? caller) yield new Obstacle('noRequest');
}

/** True if a run only reaches a complete request from another caller. A recursive function has hundreds of such runs. */
const repeatsRequest = ({ sighting }: RacingRun, { acquire }: LockRequest): boolean =>
  !acquire.partners.every(leavesLockHeld) &&
  chainOf(acquire).every(({ call }) => sighting.keyState.acquire.callStack.includes(call));

const isAt = (call: Node, { path, range }: Span): boolean =>
  findFile(call)?.path === path && call.range[0] === range[0];

const hasOwnFinding = ({ file, lock }: LockRequest): boolean =>
  file
    .locks()
    .findingsOf('blindDelete', 'blindRenew', ...TOKEN_DEFECTS)
    .some((one) => one.lock === lock && one.cause);

/** The acquire and each release of a request have a finding, and share one draft. */
const draftOnce = memoize(
  (_acquire: Node, move: RequestMove): Candidate => catchObstacle(() => draftMove(move)),
  null,
);

function draftMove(move: RequestMove): Draft {
  const { request, sites, steps, widenings } = move;
  publishStage('match', () => ({ ...move, request: undefined }));
  const plan = new TokenPlan();
  writeMove(plan, move, { leavesOldValue: true });
  const commands = steps.map((step) => ({ use: step.site.use, edits: writeStep(plan, step, move) }));
  const edits = [...skipRefusedCallers(move.refused, plan.names), ...commands.flatMap((one) => one.edits)];
  const others = listOtherUses(request, { ...move, acquire: request.acquire });
  const moved = steps.flatMap((step) =>
    step.site.inner && step.from.kind !== 'widening'
      ? {
          call: step.site.call,
          position: step.kind === 'pass' && step.input.option === null ? step.input.index : null,
        }
      : [],
  );
  const written: Draft = {
    ...finish(plan, edits, [
      ...weighUses(others, plan.changesValue),
      ...move.doubts,
      ...findTestDoubts({
        uses: [...new Set(sites.map(({ use }) => use))],
        changesValue: plan.changesValue,
        moved,
      }),
    ]),
    title: 'passToken',
    ...(plan.changesValue && { tokenRoutes: listRoutes(request.sites) }),
    signatures: widenings.map(({ fn }) => spanOf(fn)),
    moved: asMoved(request),
  };
  const draft = releaseOnce(written, request.sites, plan.names);
  const firstStep = (path: string): Draft | null =>
    mayWidenAlone(steps, widenings, path) && commands.every((one) => worksInOneFile(one.use, one.edits, move))
      ? selectFile({ ...draft, title: 'acceptToken' }, path)
      : null;
  return { ...draft, firstStep };
}

function writeStep({ names, refs }: TokenPlan, step: Step, { storesJson }: RequestMove): DraftEdit[] {
  const { use } = step.site;
  const token = refs.get(use);
  if (step.kind !== 'compare' || !token) return [];
  const stored = storesJson ? `JSON.stringify(${token.text})` : token.text;
  return token.isOptional
    ? addTokenBranch(names, use, step.form, token.text, stored)
    : writeCommand(step.form, { names, use, token: stringRef(stored) });
}

function draftHandle(request: LockRequest, route: HandleRoute): Draft {
  const { acquire, commands, doubts } = route;
  const plan = new TokenPlan();
  const edits = writeHandle(plan, route);
  const sites = [acquire, ...commands.map(({ site }) => site)];
  const others = listOtherUses(request, { sites, acquire, extendsRecord: plan.extendsRecord });
  return {
    ...finish(plan, edits, [
      ...weighUses(others, plan.changesValue),
      ...commands.flatMap(({ form }) => doubtsOf(form)),
      ...doubts,
      ...findTestDoubts({ uses: sites.map(({ use }) => use), changesValue: plan.changesValue }),
    ]),
    title: 'ownToken',
    moved: asMoved(request),
  };
}

const asMoved = ({ file, lock, sites }: LockRequest): MovedRequest => ({
  file,
  lock,
  calls: sites.map(({ call }) => spanOf(call)),
  branches: sites.flatMap(({ use: { call } }) =>
    (findTokenBranch(call)?.calls ?? [])
      .flatMap((twin) => [call, ancestorsOf(twin).findLast((node) => !contains(node, call)) ?? twin])
      .map(spanOf),
  ),
});

function finish(
  plan: TokenPlan,
  written: readonly DraftEdit[],
  doubts: readonly Caveat[],
): Omit<Draft, 'title'> {
  const { edits: imports, importsRuntime } = plan.names.finish();
  return {
    edits: [...imports, ...plan.edits, ...written],
    caveats: [
      ...plan.caveats,
      ...doubts,
      ...(plan.names.mayImport() ? [] : [{ change: 'addsDependency' as const }]),
    ],
    importsRuntime,
  };
}
