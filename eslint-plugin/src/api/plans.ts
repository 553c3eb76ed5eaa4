/** Plans the fixes of a finding that a host names. These functions run inside a request of the session. */
import { tracked } from 'lockproof-engine/caches';
import { markRead } from 'lockproof-engine/reads';
import { declineUnplanned, planFix, planFixes, type FixRequest, type PlanOptions } from '../fixes/index.ts';
import { findRacingRequest, findTokenFinding } from '../fixes/plan/lock-requests.ts';
import { REASONS } from '../fixes/texts/reasons.ts';
import type { Declined, Fix } from '../fixes/result.ts';
import type { Finding } from '../project/records/index.ts';
import { respectDisableComments } from '../rules/disabled-code.ts';
import { spanOf } from '../semantic/sources.ts';
import { overlaps } from '../support/spans.ts';
import type { Span } from '../support/types.ts';
import { attempt } from '../workspace/errors.ts';
import { languageOfFile } from '../workspace/languages.ts';
import type { AppliedRewrite } from './fix-loop.ts';
import { withoutTexts, withTexts } from './fix-preview.ts';
import type { EditOptions } from './options.ts';
import type { Session } from './session.ts';
import { listReports, summarizeFile } from './summarize.ts';
import { QueryBudgetError } from '../semantic/budget.ts';

export type FindingId = Pick<Finding, 'messageId' | 'path' | 'range'>;

const indexByOffset = tracked((reports: ReturnType<typeof listReports>) =>
  Map.groupBy(reports, ({ report }) => report.range[0]),
);

function declineFix({ path }: FindingId, error?: Error): Declined {
  if (languageOfFile(path) === 'lua')
    return { kind: 'declined', reason: 'callersToken', message: REASONS.callersToken, blockedAt: null };
  if (!(error instanceof QueryBudgetError)) return declineUnplanned(error);
  const blockedAt = error.at && { path: error.at.path, line: error.at.line };
  return { kind: 'declined', reason: 'tooLarge', message: REASONS.tooLarge, blockedAt };
}

/** Undefined if the finding is no longer reported. */
export function withRequest<T>(
  session: Session,
  { path, messageId, range }: FindingId,
  compute: (request: FixRequest) => T,
): T | Error | undefined {
  return attempt(() => {
    const file = session.model.open(path);
    if (!file) return undefined;
    const found = indexByOffset(listReports(session.requestFor(path), file))
      .get(range[0])
      ?.find(({ report, isDisabled }) => !isDisabled && report.messageId === messageId);
    return found && session.model.trackPlan(file, () => compute({ ...found.report, file }));
  });
}

function planBestFix(session: Session, finding: FindingId, options: PlanOptions): Fix {
  const fix = withRequest(session, finding, (request) =>
    respectDisableComments(request.file, planFix(request, options)),
  );
  return !fix || fix instanceof Error ? declineFix(finding, fix) : fix;
}

export function planAllFixes(session: Session, finding: FindingId, options: PlanOptions): Fix[] {
  const fixes = withRequest(session, finding, (request) =>
    planFixes(request, options).map((fix) => respectDisableComments(request.file, fix)),
  );
  return !fixes || fixes instanceof Error ? [declineFix(finding, fixes)] : fixes;
}

/** The best fix with the default options. It is planned again only after an input of its last plan has changed. */
export function recallFix(session: Session, finding: FindingId): { fix: Fix; isFresh: boolean } {
  const { path, messageId, range } = finding;
  let fresh: Fix | undefined;
  const stored = session.model.store('movable', `fix ${messageId} ${range[0]}`, path, () => {
    // The name holds an offset, so any edit of the file ends the plan.
    markRead(path);
    return withoutTexts((fresh = planBestFix(session, finding, {})));
  });
  return { fix: fresh ?? withTexts(stored, session.workspace.store), isFresh: !!fresh };
}

export interface ApplyOptions extends PlanOptions, EditOptions {
  /** True if the host applies no unsafe fix. Such a fix may then come from an earlier plan. */
  readonly skipsUnsafe?: boolean | undefined;
}

const hasDefaults = (options: PlanOptions): boolean =>
  options.verify !== false &&
  !options.singleFile &&
  !options.keepsTests &&
  !(options.caller ?? options.fallbackCaller);

/** The best fix within the files that the host may edit. A stored plan can show that there is none, but is never applied. */
export function planToApply(session: Session, finding: FindingId, options: ApplyOptions): Fix {
  const { mayEdit = () => true, skipsUnsafe } = options;
  const known = hasDefaults(options) ? recallFix(session, finding) : null;
  const isEnough =
    known && (known.isFresh || known.fix.kind === 'declined' || (known.fix.kind === 'unsafe' && skipsUnsafe));
  const fix = isEnough ? known.fix : planBestFix(session, finding, options);
  return fix.kind === 'declined' || fix.files.every(({ path }) => mayEdit(path))
    ? fix
    : planBestFix(session, finding, { ...options, keepsTests: true });
}

/** The fix for the request that acquires at this place. Null if it has no race that is reported, or no fix within the host's files. */
export function planRequest(session: Session, acquire: Span, options: EditOptions): AppliedRewrite | null {
  const file = session.model.open(acquire.path);
  const request = file && findRacingRequest(file, acquire);
  const found = request && findTokenFinding(request);
  if (!found) return null;
  const finding = summarizeFile(session.requestFor(found.file.path)).findings.find(
    (each) => each.messageId === found.messageId && overlaps(each, spanOf(found.node)),
  );
  const fix =
    finding &&
    planToApply(session, finding, { ...options, fallbackCaller: spanOf(request.call), ignoresOthers: true });
  if (!fix || fix.kind === 'declined') return null;
  return fix.files.every(({ path }) => options.mayEdit?.(path) ?? true) ? { finding, fix } : null;
}
