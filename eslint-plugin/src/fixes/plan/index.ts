/** Chooses among the candidates for a finding: the first safe one, else the first unsafe one, else the best reason. */
import { tracked } from 'lockproof-engine/caches';
import { countAsPlan } from '../../project/cache/work.ts';
import { spanOf } from '../../semantic/sources.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Text } from '../../support/text.ts';
import type { Node, Span } from '../../support/types.ts';
import { CHANGES } from '../texts/changes.ts';
import { fixerOf } from '../javascript/fixers.ts';
import { listAlternatives, listCandidates } from '../javascript/index.ts';
import type { StrategyName } from '../javascript/strategies.ts';
import { REASONS } from '../texts/reasons.ts';
import type { FixingLanguage, FixRequest } from '../request.ts';
import type { Declined, Fix, Rewrite } from '../result.ts';
import { isRuntimeOffered, withRuntimeOffered } from '../runtime-offer.ts';
import { assessDraft, declineFix, type Assessment } from './assess.ts';
import { withOwnPlanBudget, withPlanBudget } from '../draft/budget.ts';
import {
  catchObstacle,
  isDraft,
  mayBreakCallers,
  Obstacle,
  type Candidate,
  type Draft,
} from '../draft/index.ts';
import { expects } from './kinds.ts';
import { findTokenFinding } from './lock-requests.ts';
import { findForeignChange } from './one-file.ts';
import { findExceededLimit } from './size-limits.ts';
import { publishStage } from '../draft/stages.ts';
import { planTokenFirst } from './token-first.ts';
import { addChange, assessWholeLock, type HasSafeFix } from './whole-lock.ts';

export interface PlanOptions {
  /** False skips the verifier: the result then predicts a fix, and must not be applied. */
  readonly verify?: boolean | undefined;
  /** Declines a fix that does not lie wholly in the reported file. It implies `keepsTests`. */
  readonly singleFile?: boolean | undefined;
  /** For a helper's finding: fixes only the lock that makes this call. */
  readonly caller?: Span | undefined;
  /** For a helper's finding: fixes all of its locks if that is possible, and otherwise the one that makes this call. */
  readonly fallbackCaller?: Span | undefined;
  /** Names the tests that the fix would break, instead of updating them. */
  readonly keepsTests?: boolean | undefined;
  /** Judges the fix of one request, whatever becomes of the others on its key. */
  readonly ignoresOthers?: boolean | undefined;
}

/** The answer for a finding that has gone, or whose planning has thrown. */
export function declineUnplanned(error?: Error): Declined {
  const reason = error ? 'planFailed' : 'notReported';
  const { en, zh } = REASONS[reason];
  const message = error ? { en: `${en} (${error.message})`, zh: `${zh}（${error.message}）` } : { en, zh };
  return { kind: 'declined', reason, message, blockedAt: null };
}

function runPlan<T>({ file, node, messageId }: FixRequest, plan: () => T): T {
  return countAsPlan(`${file.path}:${node.loc.start.line} ${messageId}`, () => withPlanBudget(plan));
}

export function planFix(request: FixRequest, options: PlanOptions = {}): Fix {
  const plan = (): Fix => planTokenFirst(request, (one) => chooseFix(one, options).fix);
  return runPlan(request, () => keepToFile(request, plan(), options));
}

function keepToFile(request: FixRequest, fix: Fix, { singleFile }: PlanOptions): Fix {
  const foreign = singleFile && fix.kind !== 'declined' && findForeignChange(request, fix);
  return foreign ? declineFix(request, new Obstacle('otherFiles', foreign)) : fix;
}

/** The best fix, then other ways to write the lock, such as `withLock`. */
export function planFixes(request: FixRequest, options: PlanOptions = {}): Fix[] {
  const best = planFix(request, options);
  if (best.kind === 'declined' || request.file.language) return [best];
  const others = runPlan(request, () =>
    listAlternatives(request).map((candidate) => assess(request, candidate, options)),
  );
  const fixes = others.flatMap((one) => (one && !(one instanceof Obstacle) ? one.fix : []));
  return [best, ...fixes.filter((fix) => keepToFile(request, fix, options) === fix)];
}

/** For a package that lacks the runtime: the best fix that imports it all the same. It edits only the reported file. */
export function planWithRuntime(request: FixRequest): Fix {
  const options = { keepsTests: true, ignoresOthers: true };
  const { fix } = runPlan(request, () => withRuntimeOffered(() => chooseFix(request, options)));
  return fix.kind === 'declined'
    ? fix
    : { ...fix, kind: 'unsafe', changes: [CHANGES.addsDependency, ...fix.changes] };
}

export function chooseFix(request: FixRequest, options: PlanOptions): { fix: Fix; draft: Draft | null } {
  let unsafe: { fix: Rewrite; draft: Draft } | undefined;
  let hasFaithful = false;
  let inTheWay: Text | undefined;
  const refusalsByRank: (Obstacle | undefined)[] = [];
  const { caller, fallbackCaller, singleFile } = options;
  for (const [strategy, draft] of candidatesFor({ ...request, caller, fallbackCaller })) {
    if (draft instanceof Obstacle)
      publishStage('match', () => ({ strategy, reason: draft.reason, at: draft.at }));
    else if (draft)
      publishStage('write', () => ({
        strategy,
        ...draft,
        moved: undefined,
        edits: draft.edits.map(({ tags, ...edit }) => ({
          kinds: tags.map(({ kind }) => kind).join(', '),
          ...edit,
        })),
      }));
    if (isRuntimeOffered() && isDraft(draft) && !suitsOffer(request, draft)) continue;
    // A rewrite may add a finding by dropping a check, which a draft that only narrows the command keeps.
    if (hasFaithful && !(isDraft(draft) && expects(draft, 'narrows'))) continue;
    if (unsafe && !mayImprove(request, draft, unsafe.draft)) continue;
    const result = assess({ ...request, singleFile, caller: caller ?? fallbackCaller }, draft, options);
    if (result && result !== draft)
      publishStage('verify', () =>
        result instanceof Obstacle ? result : [result.fix.kind, ...result.fix.changes.map(({ en }) => en)],
      );
    if (result instanceof Obstacle && result.reason === 'tooManySteps')
      return unsafe ?? { fix: declineFix(request, result), draft: null };
    if (result instanceof Obstacle) refusalsByRank[rankRefusal(strategy, result)] ??= result;
    else if (!result || !isDraft(draft)) continue;
    else if (result.fix.kind === 'safe') return { fix: result.fix, draft };
    // A fix that is at hand may move all requests, but does not name the one that is in the way.
    else if (unsafe && result.inTheWay) inTheWay ??= result.inTheWay;
    // A later draft would only narrow the command, and keep a check that hides the loss, or a token that requests share.
    else if (result.isVerified && (expects(draft, 'narrows') || (result.isFaithful && draft.tokenRoutes)))
      return hasFaithful && unsafe ? unsafe : { fix: result.fix, draft };
    else if (!hasFaithful && (result.isFaithful || !unsafe || isPreferred(request, draft, unsafe.draft))) {
      unsafe = { fix: result.fix, draft };
      hasFaithful = result.isFaithful;
    }
  }
  if (unsafe) return inTheWay ? { ...unsafe, fix: addChange(unsafe.fix, inTheWay) } : unsafe;
  const obstacle = refusalsByRank.find(Boolean) ?? new Obstacle(fixerOf(request).otherwise ?? 'noFixer');
  return { fix: declineFix(request, obstacle), draft: null };
}

const suitsOffer = ({ file }: FixRequest, { importsRuntime, edits }: Draft): boolean =>
  !!importsRuntime?.length && edits.every(({ path = file.path }) => path === file.path);

/** Users see the first refusal of the lowest rank. The strategy is null outside JavaScript, and if none is tried. */
function rankRefusal(strategy: StrategyName | null, { reason }: Obstacle): 0 | 1 | 2 | 3 {
  // There is a draft, and only the file's encoding is in its way.
  if (reason === 'notUtf8') return 0;
  // An atomic check needs the least, so what stops it stops any fix.
  if (strategy === 'atomicCheck' || strategy === 'parsedCheck') return 1;
  // The move of a single request says more exactly why a caller cannot pass a token.
  return strategy === 'wholeLock' && reason === 'callersToken' ? 3 : 2;
}

const breaksOnlyTests = ({ file }: FixRequest, { caveats = [] }: Draft): boolean =>
  caveats.length > 0 && caveats.every(({ at }) => at && file.project.isTest(at.path));

/** A test never decides that a new value is stored. So a draft that keeps the value wins if it would be the safe one without tests. */
const keepsValueBetter = (request: FixRequest, draft: Draft, other: Draft): boolean =>
  !draft.tokenRoutes && !!other.tokenRoutes && breaksOnlyTests(request, draft);

const isPreferred = (request: FixRequest, draft: Draft, unsafe: Draft): boolean =>
  (mayBreakCallers(unsafe) && !mayBreakCallers(draft)) ||
  (keepsValueBetter(request, draft, unsafe) && !breaksOnlyTests(request, unsafe));

/** A draft with a caveat is unsafe whatever its runs show, so it is verified only if it could replace the unsafe fix at hand. */
const mayImprove = (request: FixRequest, draft: Candidate, unsafe: Draft): boolean =>
  isDraft(draft) &&
  !keepsValueBetter(request, unsafe, draft) &&
  (!draft.caveats?.length || isPreferred(request, draft, unsafe));

function candidatesFor(request: FixRequest): Iterable<[StrategyName | null, Candidate]> {
  const { file, lock, finding } = request;
  if (file.settings.fixes === 'none') return [[null, new Obstacle('disabled')]];
  const limit = findExceededLimit(request);
  if (limit) return [[null, new Obstacle(limit)]];
  if (!file.language) return listCandidates(request);
  const candidates =
    (lock && finding && (file.language as FixingLanguage).fix({ file, lock, finding })) ?? [];
  // Frontends are bundled separately, with their own copy of the class.
  return candidates.map((one) => [null, one && 'reason' in one ? new Obstacle(one.reason, one.at) : one]);
}

function assess(
  request: FixRequest,
  candidate: Candidate,
  options: PlanOptions,
): Assessment | Obstacle | null {
  if (!isDraft(candidate)) return candidate;
  const { verify = true, singleFile, keepsTests, ignoresOthers } = options;
  return catchObstacle(() => {
    const own = assessDraft(request, candidate, verify, !singleFile && !keepsTests);
    return ignoresOthers ? own : assessWholeLock(request, candidate, own, askOthers(options));
  });
}

/** Each request of a key asks about all others, so the answers are kept until a file changes. */
const answersOf = tracked<object, (call: Node) => Map<string, () => boolean>>(() => tracked(() => new Map()));

/** Plans the fix of another request by itself. */
const askOthers =
  ({ verify, singleFile }: PlanOptions): HasSafeFix =>
  (other, movesAlone) => {
    const call = spanOf(other.call);
    const options = {
      verify,
      singleFile,
      ignoresOthers: true,
      [movesAlone ? 'caller' : 'fallbackCaller']: call,
    };
    const plan = (): boolean => {
      const request = findTokenFinding(other);
      if (!request) return false;
      const { fix } = withOwnPlanBudget(() => chooseFix(request, options));
      return keepToFile(request, fix, options).kind === 'safe';
    };
    const answers = answersOf(other.file.project.generation())(other.call);
    return getOrInsert(answers, JSON.stringify(options), () => tracked(plan))();
  };
