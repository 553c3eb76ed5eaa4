/** Turns a draft into a safe, unsafe or declined fix. */
import type { Finding, FixJudgement, FixVerifier } from 'lockproof-engine';
import { markRead } from 'lockproof-engine/reads';
import { lifetimeOf, openCallers } from '../../project/helpers/token-callers.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { spanOf } from '../../semantic/sources.ts';
import { statementOf } from '../../semantic/syntax/statements.ts';
import { distinct } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Text } from '../../support/text.ts';
import type { Span } from '../../support/types.ts';
import { basename } from '../../workspace/files.ts';
import { describeChange, isAboutTest } from '../texts/changes.ts';
import { reflow } from '../javascript/text/reflow.ts';
import { isRuntimeInProduction } from '../manifest.ts';
import { REASONS, type Reason } from '../texts/reasons.ts';
import type { FixRequest } from '../request.ts';
import type { Declined, FileChange, Rewrite } from '../result.ts';
import { SUGGESTIONS } from '../texts/titles.ts';
import { applyEdits, normalizeEdits } from '../draft/apply.ts';
import { Obstacle, type Caveat, type Draft, type DraftEdit } from '../draft/index.ts';
import { footprintOf } from './footprint.ts';
import { doubtPremises, expects } from './kinds.ts';
import { declineIfRefuted, verifyOtherLocks } from './obligations.ts';
import { findAddedFinding, isOfPrecaution, verifyArrivals } from './outcome.ts';
import { verifyOutput, verifyOutputOfCallers } from './output.ts';
import { findEditedTest, withTestUpdates, wordTestUpdates } from './test-updates.ts';
import { assertTokenIsObtainable } from './token-source.ts';
import { findUndecidedRest } from './undecided.ts';
import { createVerifiers, spanBeforeFix, type Verifiers } from '../draft/verify.ts';

const MAX_HEADER_CHARS = 500;

/** Generators mark the header, and compilers append a link to the source map. */
export const isGeneratorOutput = (text: string): boolean =>
  /@generated\b|\bDO NOT EDIT\b/.test(text.slice(0, MAX_HEADER_CHARS)) ||
  /^\/\/# sourceMappingURL=/m.test(text);

export interface Assessment {
  readonly fix: Rewrite;
  /** True if the fix is safe, or would be but for a finding that it uncovers. No other unsafe fix does better then. */
  readonly isFaithful: boolean;
  /** True if nothing but a premise, or a flag in front of the release, keeps the fix from being safe. */
  readonly isVerified: boolean;
  /** Set if the fix would be safe but for another request of its key. It names that request. */
  readonly inTheWay?: Text;
}

/** @throws {Obstacle} if the edits conflict, or do not remove the finding */
export function assessDraft(
  request: FixRequest,
  draft: Draft,
  verify: boolean,
  updatesTests: boolean,
): Assessment {
  const { file } = request;
  const whole = withTestUpdates(draft, updatesTests);
  // A prediction is never applied, so it needs no layout.
  const files = applyDraft(file, whole).map((change) => (verify ? layOut(file, change) : change));
  const concerned = [file, ...files.flatMap(({ path }) => file.open(path) ?? [])];
  const closed = concerned.find(({ settings }) => settings.fixes === 'none');
  if (closed) throw new Obstacle('disabled', { path: closed.path, range: [0, 0] });
  const caveats = [...(whole.caveats ?? []), ...(verify ? verifyOutcome(request, draft) : [])];
  caveats.push(...findEditedTest(file, draft));
  for (const { path, before } of files)
    if (isGeneratorOutput(before)) caveats.push({ change: 'generatedFile', at: { path, range: [0, 0] } });
  if (concerned.some(({ settings }) => settings.fixes === 'suggest-only'))
    caveats.push({ change: 'suggestOnly' });
  const isUnconfirmed = [request.lock, draft.moved?.lock].some(
    (lock) => lock && lock.confidence !== 'confirmed',
  );
  if (isUnconfirmed && !expects(draft, 'narrows')) caveats.push({ change: 'unconfirmed' });
  const isFaithful = caveats.every(({ change }) => change === 'addsFinding');
  const isVerified = caveats.every(({ change }) => change === 'keepsOwnKey');
  const doubts = doubtPremises({ file, draft, lock: draft.moved?.lock ?? request.lock, caveats });
  caveats.push(...doubts.filter((one) => !caveats.includes(one)));
  const worded = wordTestUpdates(caveats);
  const describe = (caveat: Caveat): Text => withLocation(describeChange(caveat), file, caveat.at);
  const [only, another] = files;
  const isLocal = only?.path === file.path && !another && !file.language && !draft.signatures?.length;
  const fix: Rewrite = {
    ...(isLocal && { footprint: footprintOf(file.facts().sourceCode, only) }),
    kind: caveats.length > 0 ? 'unsafe' : 'safe',
    id: draft.title,
    title: SUGGESTIONS[draft.title],
    files,
    changes: distinct(worded, ({ change }) => change).map(describe),
    notes: [...listFurtherTests(worded), ...(draft.notes ?? [])].map(describe),
    needsRuntime: [...new Set(draft.importsRuntime)].filter((path) => !isRuntimeInProduction(path)),
  };
  return { fix, isFaithful, isVerified };
}

/** `changes` has one place for each kind of caveat, but every test file needs its own edit. */
const listFurtherTests = (caveats: readonly Caveat[]): Caveat[] =>
  [...Map.groupBy(caveats, ({ change }) => change)]
    .filter(([change]) => isAboutTest(change))
    .flatMap(([, alike]) => distinct(alike, ({ at }) => at?.path).slice(1));

type Home = Pick<OpenFile, 'facts' | 'path' | 'project'>;

const readText = (file: Home, path: string): string =>
  path === file.path ? file.facts().sourceCode.text : (file.project.textOf(path) ?? '');

export function applyDraft(file: Home, draft: { readonly edits: readonly DraftEdit[] }): FileChange[] {
  const changes = [...Map.groupBy(draft.edits, ({ path = file.path }) => path)].flatMap(
    ([path, unsorted]) => {
      const before = readText(file, path);
      const edits = normalizeEdits(unsorted.filter(({ range, text }) => before.slice(...range) !== text));
      if (!edits) throw new Obstacle('invalidEdit');
      if (edits.length === 0) return [];
      if (!file.project.files.isUtf8(path))
        throw new Obstacle('notUtf8', path === file.path ? null : { path, range: [0, 0] });
      return [{ path, before, edits, after: applyEdits(before, edits) }];
    },
  );
  if (changes.length === 0) throw new Obstacle('wholeLock');
  return changes;
}

function layOut(file: OpenFile, change: FileChange): FileChange {
  const edited = change.path === file.path ? file : file.open(change.path);
  return edited && !edited.language ? reflow(edited, change) : change;
}

/** Verifiers hold trees and traces that no cache weighs. Two generations are kept, so the latest always survive. */
const VERIFIERS_PER_GENERATION = 8;
/** By analysis. The findings of one lock come in a row and share their edits. */
let lastVerifiers = new WeakMap<object, { id: string; generation: object; verifiers: Verifiers }>();
let olderVerifiers = lastVerifiers;
let verifiedAnalyses = 0;

export function verifiersFor(
  file: OpenFile,
  { signatures = [], moved }: Draft,
  files: readonly FileChange[],
): Verifiers {
  const last = lastVerifiers.get(file.locks()) ?? olderVerifiers.get(file.locks());
  const id = [!!moved, ...files.map(({ after }) => after)].join('\0');
  // A caller's file may have been parsed again since, and its old tree has none of the draft's nodes.
  const generation = file.project.generation();
  if (last?.id === id && last.generation === generation) return last.verifiers;
  if (!lastVerifiers.has(file.locks()) && ++verifiedAnalyses % VERIFIERS_PER_GENERATION === 0)
    [olderVerifiers, lastVerifiers] = [lastVerifiers, new WeakMap()];
  const verifiers = createVerifiers(file, files, moved ? [] : signatures, moved);
  lastVerifiers.set(file.locks(), { id, generation, verifiers });
  return verifiers;
}

/** After a fix, two requests must have their own tokens, or a finding that says otherwise must remain where it is shown. */
function verifyCallers(
  { file, lock }: FixRequest,
  verifiers: Verifiers,
  callers: readonly OpenFile[],
  isStillReported: boolean,
): void {
  const [{ project }, acquire] = [file, lock?.acquire];
  const addsDefect = verifiers.changed.some((verifier) => {
    const { before, after } = verifier.countTokenDefects();
    return after > before;
  });
  if (addsDefect) throw new Obstacle('sharesToken', acquire ? spanOf(acquire.call) : null);
  for (const caller of callers) {
    const { before, after } = verifiers.forCaller(caller).countTokenDefects();
    if (after > (isStillReported || project.isChecked(caller.path) ? before : 0))
      throw new Obstacle('callersToken', { path: caller.path, range: [0, 0] });
  }
}

/** What the runs say about the fixed lock, and the files of its callers that were run for that. */
interface Verdict {
  readonly judgement: FixJudgement;
  readonly callers: readonly OpenFile[];
}

/** Without a finding, as for a report from syntax alone, only new output is looked for. */
function judgeLock(
  request: FixRequest,
  draft: Draft,
  own: FixVerifier,
  run: { verifiers: Verifiers; files: FileChange[] },
): Verdict | null {
  const { file, finding, lock } = request;
  // Other requests may keep the finding, so the one that moves is judged in its place.
  if (draft.moved) return { judgement: declineIfRefuted(own.judgeMove()), callers: [] };
  if (!finding) return null;
  const keepsToken =
    expects(draft, 'keepsToken') || !!draft.caveats?.some(({ change }) => change === 'idOfInstance');
  const isExcused = (one: Finding): boolean => isOfPrecaution(one, request);
  const judgement = declineIfRefuted(own.judgeFix(finding, { mayRevealToken: keepsToken, isExcused }));
  const callers = !keepsToken && lock ? openCallers(file, lock, run.files) : [];
  if (!keepsToken) verifyCallers(request, run.verifiers, callers, own.reportsToken(finding));
  return { judgement, callers };
}

/** Runs the fixed program. */
function verifyOutcome(request: FixRequest, draft: Draft): Caveat[] {
  const subject = draft.moved ?? request;
  const files = applyDraft(request.file, draft);
  const verifiers = verifiersFor(subject.file, draft, files);
  const [own] = verifiers.changed;
  if (!own) throw new Obstacle('defectRemains');
  const fault = draft.verify?.(own);
  if (fault) throw fault;
  const listNewOutput = (): Caveat[] =>
    request.file.language || draft.caveats?.length ? [] : verifyOutput(subject, draft, verifiers);
  const verdict = judgeLock(request, draft, own, { verifiers, files });
  if (!verdict) return listNewOutput();
  // An atomic check leaves other gaps as they were. But a request that has its token may compare another value, and still race.
  const isOfCheck = ({ at }: Caveat): boolean =>
    !!request.lock?.token.isUnique && !!at && overlaps(at, spanOf(statementOf(request.node) ?? request.node));
  const undecided = findUndecidedRest(subject, files, verdict.judgement);
  const caveats: Caveat[] = [
    ...(expects(draft, 'narrows')
      ? undecided.filter(isOfCheck)
      : [...undecided, ...verifyOtherLocks(subject, draft, verifiers, files)]),
    ...(expects(draft, 'differs') ? [] : compareBehaviour(subject, draft, verifiers)),
  ];
  if (request.file.language)
    return caveats.length > 0 ? caveats : verifyOutputOfCallers(request.file, verifiers);

  caveats.push(...verifyArrivals(subject, draft, verifiers));
  assertTokenIsObtainable(subject, draft, verifiers);
  if (caveats.length === 0) caveats.push(...listNewOutput());
  if (caveats.length > 0 || draft.caveats?.length) return caveats;
  return findAddedFinding(subject, [...verifiers.changed, ...verdict.callers.map(verifiers.forCaller)]);
}

function compareBehaviour(
  { file, lock }: Pick<FixRequest, 'file' | 'lock'>,
  draft: Draft,
  verifiers: Verifiers,
): Caveat[] {
  const [shared] = verifiers.changed.flatMap((verifier) => verifier.findSharedDelete() ?? []);
  if (shared && !file.language) throw new Obstacle('severalKeys', spanOf(shared));
  const differences = verifiers.changed.flatMap((verifier) => verifier.findDifferences());
  const find = (wanted: string) => differences.find(({ kind }) => kind === wanted);
  // The owner of a hold or a leadership is meant to acquire again while it has the key.
  if (find('refusesOwner') && lock && !file.language && (lock.isKept || lifetimeOf(file, lock) !== 'section'))
    throw new Obstacle('refusesOwner');
  // A draft with a caveat means to change behaviour, but none may leave the lock in another state unannounced.
  const changesState = draft.caveats?.some(({ change }) => CHANGES_LOCK_STATE.has(change));
  const difference = find('lockState') ?? differences[0];
  if (!difference || changesState) return [];
  const at = spanBeforeFix(difference.site);
  if (difference.kind === 'lockState') throw new Obstacle('lockState', at);
  return [{ change: difference.kind, at }];
}

const CHANGES_LOCK_STATE = new Set<Caveat['change']>([
  'addsTtl',
  'awaitsRelease',
  'dropsCheckHelper',
  'holdsLonger',
  'keepsScriptFallback',
  'logsFailedRelease',
  'setComesFirst',
  'setLeavesTry',
  'skipsLostRelease',
  'ttlFailsAcquire',
  'newTtl',
  'releasesOnError',
  'renews',
  'stopsRenewal',
  'stopsWhenBusy',
]);

/** No line is in the way of these: the user has to decide something. */
const DECISIONS = new Set<Reason>([
  'disabled',
  'notUtf8',
  'unknownDuration',
  'whenBusy',
  'whichKey',
  'yourData',
]);

/** An obstacle without a place of its own is at the finding. */
export function declineFix(
  { file, node }: FixRequest,
  { reason, at: own, text = REASONS[reason] }: Obstacle,
): Declined {
  const at = own ?? (DECISIONS.has(reason) ? null : { path: file.path, range: node.range });
  return {
    kind: 'declined',
    reason,
    message: withLocation(text, file, at),
    blockedAt: at && { path: at.path, line: lineOf(file, at) },
  };
}

const lineOf = (file: OpenFile, { path, range }: Span): number =>
  readText(file, path).slice(0, range[0]).split('\n').length;

export function withLocation(text: Text, file: OpenFile, at: Span | null | undefined): Text {
  if (!at) return text;
  markRead(at.path);
  const line = lineOf(file, at);
  const other = at.path === file.path ? null : basename(at.path) + (at.range[1] > 0 ? `:${line}` : '');
  return { en: `${text.en} (${other ?? `line ${line}`})`, zh: `${text.zh}（${other ?? `第 ${line} 行`}）` };
}
