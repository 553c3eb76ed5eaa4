/** ESLint cannot edit other files. Of a fix that has to, it gets a first step, and the findings that follow have the rest. */
import { TOKEN_DEFECTS } from 'lockproof-engine';
import { listRacingRuns, type RacingRun } from '../../project/description/racing-runs.ts';
import type { Span } from '../../support/types.ts';
import { isBetweenSteps } from '../javascript/token/tighten/marker.ts';
import type { FixRequest } from '../request.ts';
import type { Rewrite } from '../result.ts';
import { assessDraft, type Assessment } from './assess.ts';
import { isDraft, type Draft } from './draft.ts';
import { requestOfRun } from './lock-requests.ts';
import { createVerifiers } from './verify.ts';
import type { HasSafeFix } from './whole-lock.ts';

const MAX_COMPARED_CALLERS = 2;

const RACES = [...TOKEN_DEFECTS, 'blindDelete', 'blindRenew', 'compareInClient', 'compareThenRenew'] as const;

/** The runs that reach a helper's finding from other files. Each gets findings of its own once the helper takes a token. */
const listOutsideRuns = ({ file, node }: FixRequest): RacingRun[] =>
  [...listRacingRuns(file, node)].filter((run) => run.file.path !== file.path);

/** A place in another file that a draft edits, or that it gives a finding. */
export function findForeignChange(
  request: FixRequest,
  { edits, moved, signatures }: Draft,
  stepIn: string,
): Span | undefined {
  const { file } = request;
  const edit = edits.find(({ path = file.path }) => path !== stepIn);
  if (edit) return { path: edit.path ?? file.path, range: edit.range };
  const [run] = moved && signatures?.length ? listOutsideRuns(request) : [];
  return run && { path: run.file.path, range: [0, 0] };
}

/**
 * A step need not remove the finding. Null unless the whole fix is safe, ESLint can finish it, and the callers that have yet to move
 * notice nothing of the step.
 * @throws {Obstacle} if the whole fix fails
 */
export function assessFirstStep(
  request: FixRequest,
  whole: Draft,
  stepIn: string,
  verify: boolean,
  hasSafeFix: HasSafeFix,
): Assessment | null {
  const { file, node, cause } = request;
  // The move of a single request may have to leave the fallback, so it only continues what a whole move has begun.
  const isBegun = !!cause && isBetweenSteps(cause);
  const step =
    whole.caveats?.length || (whole.moved && !isBegun) ? null : (whole.firstStep?.(stepIn) ?? null);
  if (!isDraft(step)) return null;
  const acquires = (whole.tokenRoutes ?? []).flatMap(({ site }) => site.partners.map(({ use }) => use.call));
  const runs = [...new Set([node, ...acquires])].flatMap((call) => [...listRacingRuns(file, call)]);
  const home = stepIn === file.path ? file : file.open(stepIn);
  if (!home || (!isBegun && !canFinish({ ...request, file: home }, whole, runs))) return null;
  if (assessDraft(request, whole, verify, false).fix.kind !== 'safe') return null;
  const requests = isBegun ? [] : runs.flatMap((run) => requestOfRun(run) ?? []);
  if (!requests.every((other) => other.file.path === file.path || hasSafeFix(other, true))) return null;
  const own = assessDraft({ ...request, finding: undefined }, step, verify, false);
  return own.fix.kind === 'safe' && !(verify && changesCallers(request, whole, own.fix)) ? own : null;
}

/** Each further file of the fix needs a report to carry its step. In between it gets one, and that must not be more than the helper has now. */
function canFinish({ file, whenFixed }: FixRequest, { edits }: Draft, runs: readonly RacingRun[]): boolean {
  const others = new Set(runs.map((run) => run.file.path).filter((path) => path !== file.path));
  const edited = new Set(edits.flatMap(({ path = file.path }) => (path === file.path ? [] : path)));
  if (others.size !== edited.size || ![...edited].every((path) => others.has(path))) return false;
  const calls = new Set(
    runs.flatMap(({ lock }) => lock.commands.flatMap(({ command }) => command.callStack)),
  );
  const own = file
    .locks()
    .findingsOf(...RACES)
    .filter(({ reportedCall }) => calls.has(reportedCall.call));
  const times = [...others].map((path) => whenFixed?.(path));
  return !times.includes('never') && times.filter((time) => time !== 'inThisRun').length <= own.length;
}

function changesCallers({ file }: FixRequest, { edits }: Draft, { files }: Rewrite): boolean {
  const verifiers = createVerifiers(file, files, []);
  return [...new Set(edits.flatMap(({ path }) => path ?? []))]
    .filter((path) => files.every((change) => change.path !== path) && !file.project.isTest(path))
    .slice(0, MAX_COMPARED_CALLERS)
    .flatMap((path) => file.open(path) ?? [])
    .some((caller) => verifiers.forCaller(caller).findDifferences().length > 0);
}
