/** Analyses a file and describes its findings for an editor. */
import { extname, join } from 'node:path';
import {
  compareUrgency,
  pageOf,
  overlaps,
  type Acceptance,
  type FileSummary,
  type Finding,
  type Lock,
  type Role,
  type Use,
} from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.ts';
import { findingsOn, findMostSevere, listSuppressed, placeOf, withLevel } from './lock-findings.ts';
import { locateLoneAcquires } from './lone-acquires.ts';
import { formatMessage, toPlainText } from './messages.ts';
import type { Context, Projects } from './projects.ts';
import { describeRace } from './race.ts';
import type { Sources, Span } from './sources.ts';
import type { Analysis, EditorFinding, Target } from './types.ts';

export interface Described {
  readonly record: Finding;
  /** The finding whose race is shown: `record`, or the one on the other half of its lock. */
  readonly racing: Finding;
  readonly lock: Lock | undefined;
  readonly finding: EditorFinding;
  /** The call in the open file, if `record` is in a helper. */
  readonly call?: Span | undefined;
  /** `record` with the race of that call's own lock. */
  readonly racingAtCall?: Finding | undefined;
}

interface HelperCall extends Pick<Use, 'path' | 'range' | 'within'> {
  /** The race of the helper's finding, from the runs of this caller. */
  readonly own: Pick<Finding, 'outline' | 'race'> | null;
}

/** @param target an open file is analysed even if it looks generated */
export async function analyze(projects: Projects, target: Target & { isOpen: boolean }): Promise<Analysis> {
  const context = projects.open(target.scope);
  const { summary, locks, described, conflict } = await describeFile(context, target.path, target.isOpen);
  return {
    outcome: summary.outcome,
    ...(conflict && {
      mistake: { path: conflict.path, message: conflict.text[context.scope.language], isTolerated: true },
    }),
    findings: described.map(({ finding }) => finding),
    hasLocks: summary.locks.length > 0,
    dependencies: summary.dependencies,
    doubt: findDoubt(context, summary, locks),
    basis: [...new Set(locks.flatMap(({ basis }) => basis.map(({ message }) => toPlainText(message))))].join(
      ' ',
    ),
    suppressed: summary.suppressed.length,
    loneAcquires: target.isOpen ? locateLoneAcquires(context, summary) : [],
  };
}

export async function describeFile(
  context: Context,
  path: string,
  isOpen = true,
): Promise<{
  summary: FileSummary;
  locks: Lock[];
  described: Described[];
  conflict: Acceptance['conflict'];
}> {
  const { project, options } = context;
  const summary = await project.summarize(path, { ...options, explicit: isOpen });
  const isJoined = isOpen && (summary.findings.length === 0 || callsHelper(summary));
  const locks = isJoined || summary.findings.some(isSplit) ? await project.locks([summary], options) : [];
  const baseline = await project.consultBaseline(summary, options);
  const counts = new Map<string, number>();
  const describe = (record: Finding, call?: HelperCall): Described => {
    const name = [
      record.rule,
      record.outline?.pattern,
      call?.within ?? record.race?.steps.at(-1)?.within,
    ].join(' ');
    const ordinal = counts.get(name) ?? 0;
    counts.set(name, ordinal + 1);
    const lock = isSplit(record) ? locks.find(({ id }) => id === record.lockId) : undefined;
    const parts = { record, lock, racing: findRacing(record, lock) };
    const racingAtCall = call?.own ? { ...record, ...call.own, path } : undefined;
    const shown = racingAtCall ? { ...parts, racing: racingAtCall, lock: undefined } : parts;
    const own = describeFinding(context, shown, `${name} ${ordinal}`);
    const finding = call ? moveToCall(context, own, record, call) : own;
    return {
      ...parts,
      racingAtCall,
      call: call && { path, range: call.range },
      finding: isAccepted(baseline, record, call) ? asAccepted(context, finding) : finding,
    };
  };
  // Of the findings at one call, the hover and the menu start with the first.
  const described = summary.findings
    .toSorted((a, b) => a.range[0] - b.range[0] || compareUrgency(a, b))
    .map((record) => describe(record));
  for (const { record, call } of isOpen ? findHelperCalls(summary, locks) : [])
    described.push(
      describe(record, { ...call, own: await project.callerRace(call, record.messageId, options) }),
    );
  // No run has followed these uses of a recorded helper, so no lock of the file leads to its finding.
  for (const { call, finding } of isOpen ? baseline.newCalls : []) {
    if (described.some((each) => overlaps(each.call ?? each.record, call)) || finding.path === path) continue;
    const { findings } = await project.summarize(finding.path, options);
    const record = findings.find((each) => each.messageId === finding.messageId && overlaps(each, finding));
    if (record) described.push(describe(record, { ...call, own: null }));
  }
  return { summary, locks, described, conflict: baseline.conflict };
}

/** A helper's finding keeps its level while its own file has a new call of it, because such a call is not underlined. */
function isAccepted({ accepted, newCalls }: Acceptance, record: Finding, call?: HelperCall): boolean {
  const isRecord = (other: Acceptance['accepted'][number]): boolean =>
    other.messageId === record.messageId &&
    other.path === record.path &&
    other.range.join() === record.range.join();
  return (
    accepted.some(isRecord) &&
    !newCalls.some((each) => (call ? overlaps(each.call, call) : isRecord(each.finding)))
  );
}

/** A hint is not listed among the problems, but still has its fixes and its race. */
const asAccepted = ({ texts }: Context, finding: EditorFinding): EditorFinding => ({
  ...finding,
  severity: 'hint',
  message: texts.inBaseline(finding.message),
});

const callsHelper = ({ path, locks }: FileSummary): boolean =>
  locks.some(({ uses }) => uses.some(({ callStack }) => callStack.some((call) => call.path !== path)));

/** The calls in a file that lead to a finding in another file, unless the call has a finding of its own or a comment disables it. */
function findHelperCalls(summary: FileSummary, locks: readonly Lock[]): { record: Finding; call: Use }[] {
  const reported = [...summary.findings, ...summary.suppressed];
  return locks.flatMap((lock) =>
    lock.uses
      .filter((call) => call.path === summary.path && !reported.some((record) => overlaps(record, call)))
      .flatMap((call) => {
        const record = findMostSevere(findingsOn(call, lock));
        return record ? [{ record, call }] : [];
      }),
  );
}

function moveToCall(
  { texts, sources }: Context,
  finding: EditorFinding,
  record: Finding,
  call: HelperCall,
): EditorFinding {
  return {
    ...finding,
    ...locateRanges(sources, call),
    message: texts.inHelper(finding.message, placeOf(record), call.own?.outline?.pattern ?? null),
    related: [{ role: 'helper', ...sources.locate(record) }],
    isInHelper: true,
  };
}

/** The file that stores a shared value has no release to draw. The release's own finding shows the same race. */
function findRacing(record: Finding, lock: Lock | undefined): Finding {
  if (record.race || withoutPrefix(record.rule) !== 'require-unique-token') return record;
  return lock?.findings.find(({ race }) => race?.steps.at(-1)?.deed === 'deletes') ?? record;
}

/** True if the lock's acquire or release is not in the finding's file. */
const isSplit = ({ outline }: Finding): boolean =>
  outline !== null &&
  !['acquire', 'release'].every((role) => outline.steps.some((step) => step.role === role));

function describeFinding(
  context: Context,
  { record, racing, lock }: Omit<Described, 'finding'>,
  id: string,
): EditorFinding {
  const { sources, scope } = context;
  const { rule } = record;
  const { race } = racing;
  const level = scope.levels[rule];
  return {
    id,
    rule,
    severity: level === 'hint' || level === 'info' ? level : withLevel(record, scope).severity,
    message: formatMessage({ ...record, race }, context.texts),
    ...locateRanges(sources, record),
    page: pageOf(withoutPrefix(rule), scope.language),
    related: listRelated(context, record, lock),
    race: race && describeRace(context, { ...racing, race }, lock),
    isInHelper: false,
  };
}

function locateRanges(sources: Sources, { path, range }: Span): Pick<EditorFinding, 'range' | 'underline'> {
  const [firstLine = ''] = sources
    .textOf(path)
    .slice(...range)
    .split('\n', 1);
  return {
    range: sources.locate({ path, range }).range,
    underline: sources.locate({ path, range: [range[0], range[0] + firstLine.trimEnd().length] }).range,
  };
}

const RELATED_ROLES: Partial<Record<Role, EditorFinding['related'][number]['role']>> = {
  acquire: 'acquire',
  release: 'release',
  renew: 'renewal',
};

function listRelated(
  { sources }: Context,
  { path, range, outline, cause }: Finding,
  lock: Lock | undefined,
): EditorFinding['related'] {
  const local = (outline?.steps ?? [])
    .filter((step) => step.range[1] <= range[0] || range[1] <= step.range[0])
    .map((step) => ({ ...step, path }));
  const remote = (lock?.uses ?? []).flatMap((use) => {
    const role = RELATED_ROLES[use.role];
    return role && use.path !== path ? [{ ...use, role }] : [];
  });
  const helper = cause ? [{ ...cause, role: 'helper' as const }] : [];
  return [...local, ...remote, ...helper].map((step) => ({ role: step.role, ...sources.locate(step) }));
}

function findDoubt(
  { texts }: Context,
  { outcome, suppressed }: FileSummary,
  locks: readonly Lock[],
): string | null {
  if (outcome.status === 'partial') return toPlainText(outcome.message);
  const [elsewhere] = locks.flatMap(({ findings }) => findings);
  if (elsewhere) return texts.wrongElsewhere(placeOf(elsewhere));
  const undecided = locks.find(({ verdict }) => verdict === 'undecided');
  if (undecided) return texts.undecided(undecided.keyPattern ?? undecided.key);
  // The finding of a script or of a single command belongs to no lock.
  const [hidden] = [...locks, { suppressed, basis: [] }].flatMap((each) => listSuppressed(each, texts));
  return hidden ? toPlainText(hidden.message) : null;
}

const SAMPLE = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(key) {
  if (!(await redis.set(key, 'locked', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}`;

/** Analyses a sample in the target's language: most of the first analysis is spent loading and compiling code. */
export async function warmUp(projects: Projects, { scope, path }: Target): Promise<void> {
  const { project, options } = projects.open({ ...scope, folders: [] });
  const sample = join(__dirname, `sample${extname(path)}`);
  project.setText(sample, SAMPLE);
  await project.summarize(sample, options);
}
