/** Fixes the locks of a shared helper one request at a time: describe, match, write. The planner then verifies each draft. */
import { TOKEN_DEFECTS } from 'lockproof-engine';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { listOtherUses } from '../../../project/description/other-uses.js';
import {
  describeRequest,
  listRacingRuns,
  type LockRequest,
  type RacingRun,
} from '../../../project/description/request.js';
import { chainOf, listRoutes, outlineSites, type Site } from '../../../project/description/sites/index.js';
import { leavesLockHeld } from '../../../project/description/sites/requests.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import { memoize } from '../../../semantic/memoize.js';
import { findTokenBranch } from '../../../semantic/optional-token.js';
import { fileOf, findFile, spanOf } from '../../../semantic/sources.js';
import type { Node, Span } from '../../../support/types.js';
import { weighUses } from '../../plan/concerns.js';
import { catchObstacle, Obstacle, type Candidate, type Draft, type MovedRequest } from '../../plan/draft.js';
import { publishStage } from '../../plan/stages.js';
import type { FixRequest } from '../../request.js';
import type { LockContext } from '../command/match/plain.js';
import { findTestDoubts } from '../tests/index.js';
import { TokenPlan, type TokenRef } from './plan.js';
import { releaseOnce } from './release-once.js';
import { writePlan, type Scope } from './write.js';
import { draftFirstStep } from './move/first-step.js';
import { matchOneRequest, type RequestMove } from './move/one-request.js';
import { writeMove } from './move/write.js';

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
  const commands = sites.filter(({ inner }) => !inner);
  const scope: Scope = { sites: commands, contextOf: (use, token) => contextOf(commands, use, token) };
  const plan = writeMove(new TokenPlan(), move, { leavesOldValue: true });
  const written = writePlan(plan, scope);
  const others = listOtherUses(request, { ...move, acquire: request.acquire });
  const moved = steps.flatMap((step) =>
    step.site.inner && step.from.kind !== 'widening'
      ? {
          call: step.site.call,
          position: step.kind === 'pass' && step.input.option === null ? step.input.index : null,
        }
      : [],
  );
  const draft: Draft = {
    ...written,
    caveats: [
      ...weighUses(others, plan.changesValue),
      ...plan.caveats,
      ...findTestDoubts({
        uses: [...new Set(sites.map(({ use }) => use))],
        changesValue: plan.changesValue,
        moved,
      }),
      ...(plan.names.mayImport() ? [] : [{ change: 'addsDependency' as const }]),
    ],
    title: 'passToken',
    ...(plan.changesValue && { tokenRoutes: listRoutes(request.sites) }),
    signatures: widenings.map(({ fn }) => spanOf(fn)),
    moved: asMoved(request),
    firstStep: (path) => draftFirstStep(move, scope, [], path),
  };
  return releaseOnce(draft, request.sites, plan.names);
}

/** The helper's other callers are unknown. So its errors stay, and a renewal can neither end their work nor change its result. */
function contextOf(commands: readonly Site[], use: JavaScriptUse, { isOptional }: TokenRef): LockContext {
  const own = isOptional && use.role !== 'release' ? [] : commands.filter((site) => site.use === use);
  return { all: own.flatMap((site) => [site, ...site.partners]), keepsRedisErrors: true };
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
