/** What to write for findings without an automatic fix. It follows from the lock's records, so it costs no plan. */
import { joinLifetimes } from 'lockproof-engine/lifetimes';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import type { FileLock } from '../../locks/index.js';
import { idOfLocation } from '../../project/fragments.js';
import type { CodeStyle, Location, StoredValue, WrittenCommand } from '../../project/records.js';
import { listWritten } from '../../project/written.js';
import { annotationFor } from '../../semantic/annotations.js';
import { distinct } from '../../support/groups.js';
import { fill, inLanguage, type Text } from '../../support/text.js';
import { languageOfFile } from '../../workspace/languages.js';
import type { Reason } from '../reasons.js';
import { isSameLanguage, writerFor, type Writer } from './code.js';
import { writeDisableComment, type Step, type Subject } from './step.js';
import { chooseRepair } from './table.js';

export interface RepairStep {
  /** Whole sentences. Backticks mark code. */
  readonly text: string;
  readonly places: readonly Location[];
  /** Imports and constants for the top of the file. Each is given once. */
  readonly header: string;
  /** Empty if the text says it all. */
  readonly code: string;
}

export interface Repair {
  readonly id: string;
  /** An instruction in one clause, without a full stop. */
  readonly summary: string;
  readonly steps: readonly RepairStep[];
  /** What to do instead if the finding does not apply. */
  readonly unless: RepairStep | null;
}

/** The planner's reasons that users can act on. The others describe the planner. */
const DECISIONS: ReadonlySet<string> = new Set<Reason>([
  'disabled',
  'followsWrite',
  'noMemory',
  'planFailed',
  'scriptFallback',
  'tooManyLocks',
  'unknownDuration',
  'unknownWork',
  'whenBusy',
  'whichKey',
  'yourData',
]);

/** These keep the stored value, so its readers need no change. */
const KEEP_VALUE = new Set(['atomicAcquire', 'compareLeaderId', 'compareOwnerId', 'compareToken']);

/** Only a plan searches for all readers of a value, so its reason also names one that the repair would break. */
export const leavesDecision = (reason: string | undefined, repair?: Repair | null): boolean =>
  reason === 'ownerRead' ? !KEEP_VALUE.has(repair?.id ?? '') : DECISIONS.has(reason ?? '');

/** For a file without a finding of its own. */
const ANY_STYLE: CodeStyle = {
  library: null,
  isClient: true,
  hasPromises: true,
  hasScripts: true,
  hasRuntime: false,
  random: 'randomUUID',
  isCommonJs: false,
};

const WEAKEST_FIRST: readonly StoredValue['kind'][] = ['constant', 'id', 'given', 'random'];

function describeValue(commands: readonly WrittenCommand[]): Pick<Subject, 'isCompared' | 'value'> {
  // A SET that renews the lock looks like an acquire in a run that starts there.
  const idOf = (command: WrittenCommand): string => idOfLocation(command.wrapperCall ?? command);
  const renewals = new Set(commands.filter(({ role }) => role === 'renew').map(idOf));
  const stores = commands.filter(({ stored }) => stored);
  const acquires = stores.filter((command) => !renewals.has(idOf(command)));
  const kinds = (acquires.length > 0 ? acquires : stores).map(({ stored }) => stored?.kind);
  return {
    value: WEAKEST_FIRST.find((kind) => kinds.includes(kind)) ?? null,
    isCompared: commands.some(({ isCompared }) => isCompared),
  };
}

/** @param defect its findings, and the locks that have them */
export function describeRepair(
  { findings, locks }: Pick<Subject, 'findings' | 'locks'>,
  language: keyof Text,
): Repair | null {
  const [{ path }] = findings;
  const writerAt = (place: Location): Writer => {
    const styles = findings.flatMap((each) =>
      isSameLanguage(each, place) ? (each.written?.style ?? []) : [],
    );
    return writerFor(place.path, styles.find(({ library }) => library) ?? styles[0] ?? ANY_STYLE);
  };
  const subject: Subject = {
    findings,
    locks,
    messageIds: findings.map(({ messageId }) => messageId),
    lifetime: joinLifetimes(locks.map(({ lifetime }) => ({ lifetime, depth: 0 }))),
    ...describeValue(locks.flatMap(({ written }) => written)),
    writerAt,
  };
  const row = chooseRepair(subject);
  if (!row) return null;
  const declared = new Set<string>();
  const word = ({ text, data = {}, places = [], code }: Step): RepairStep => {
    const header = (code?.header ?? []).filter((line) => !declared.has(line));
    for (const line of header) declared.add(line);
    return {
      text: fill(text[language], inLanguage(data, language)),
      places: distinct(
        places.filter((place) => !!place),
        idOfLocation,
      ).map(toLocation),
      header: header.join('\n'),
      code: code?.lines.join('\n') ?? '',
    };
  };
  const unless = findAlternative(subject);
  return {
    id: row.id,
    summary: row.summary[language],
    steps: languageOfFile(path) === 'lua' ? [] : (row.steps?.(subject) ?? []).map(word),
    unless: unless && word(unless),
  };
}

const toLocation = ({ path, range, line, column, endLine, endColumn }: Location): Location => ({
  path,
  range,
  line,
  column,
  endLine,
  endColumn,
});

/** The summary alone, for a host that has one finding and its file's lock. */
export const summarizeRepair = (messageId: string, lock: FileLock | undefined): Text | null =>
  chooseRepair({
    messageIds: [messageId, ...(lock?.token.lifetime === 'shared' ? ['sharedToken'] : [])],
    lifetime: lock?.lifetime ?? 'section',
    ...describeValue(listWritten(lock?.commands ?? [])),
  })?.summary ?? null;

/** The comment that settles a finding whose code may be right. */
function findAlternative(subject: Subject): Step | null {
  const { findings, locks } = subject;
  const [{ path, messageId }] = findings;
  if (messageId === 'uncheckedAcquire')
    return {
      text: {
        en: 'If the work is meant to run without the lock, write this above the acquire instead.',
        zh: '如果有意让业务在没有锁时也执行，请改为在加锁语句上方写这条注释。',
      },
      places: [findings[0]],
      code: writeDisableComment(subject),
    };
  if (locks.length === 0 || !locks.every((lock) => mayBeNoLock(lock, subject))) return null;
  return {
    text: {
      en: 'If the key is no lock, but a cooldown, a counter or a marker, write this above the call that sets it instead.',
      zh: '如果这个键不是锁，而是冷却时间、计数器或标记，请改为在写入它的调用上方写这条注释。',
    },
    places: locks.map(({ uses }) => uses.find(({ role }) => role === 'acquire')),
    code: { lines: [annotationFor(path, 'not-a-lock')] },
  };
}

/** A cooldown, a counter or a marker names no owner, and is written without NX or kept after its request. */
function mayBeNoLock(
  { confidence, evidence, keyPattern, lifetime }: Subject['locks'][number],
  { messageIds, value, isCompared }: Subject,
): boolean {
  if (confidence !== 'confirmed') return true;
  const isNamed = hasLockWord(keyPattern ?? 'lock') || evidence.some(({ name }) => name === 'annotatedLock');
  const isPlain = messageIds.some((id) => ['checkThenSet', 'nonAtomicExpiry', 'setWithoutNx'].includes(id));
  return (
    lifetime !== 'leadership' &&
    !isNamed &&
    !isCompared &&
    value !== 'random' &&
    (isPlain || (lifetime === 'hold' && value === 'constant'))
  );
}
