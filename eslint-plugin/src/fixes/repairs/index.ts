/** What to write for findings without an automatic fix. Its steps are checked as changes of the user's files, but cost no run. */
import { longestOf } from 'lockproof-engine/lifetimes';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { locationOf } from '../../frontends/parse/lines.ts';
import { idOfLocation } from '../../project/verdict/fragments.ts';
import type { Model } from '../../project/interfaces.ts';
import type { Location, StoredValue, WrittenCommand } from '../../project/records/index.ts';
import { listWritten } from '../../project/records/written.ts';
import { annotationFor } from '../../semantic/syntax/annotations.ts';
import { locate } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import { fill, inLanguage, type Text } from '../../support/text.ts';
import { attempt } from '../../workspace/errors.ts';
import { languageOfFile } from '../../workspace/languages.ts';
import { isReleasedLater } from '../javascript/ordering/later-release.ts';
import type { Reason } from '../texts/reasons.ts';
import type { FixRequest } from '../request.ts';
import { FOREIGN_STYLE } from './quote.ts';
import { writeDisableComment, type Step, type Subject } from './step.ts';
import { chooseRepair } from './table.ts';
import { STEPS } from './texts.ts';
import { StepWriter } from './writer.ts';

export interface RepairStep {
  /** Whole sentences. Backticks mark code. */
  readonly text: string;
  /** The ranges that `code` replaces. An empty one is an insertion. A comment goes above its places instead. */
  readonly places: readonly Location[];
  /** Imports and constants for the top of the places' file. Each file gets each once. */
  readonly header: string;
  /** Empty if the text says it all. */
  readonly code: string;
}

export interface Repair {
  readonly id: string;
  /** An instruction in one clause, without a full stop. */
  readonly summary: string;
  /** Empty if the summary says it all. If no right code can be written, they have none, or are left out. */
  readonly steps: readonly RepairStep[];
  /** For steps in words: code from the rules' pages. It is not the user's, so it has no places. */
  readonly example: RepairStep | null;
  /** What to do instead if the finding does not apply. */
  readonly unless: RepairStep | null;
}

/** The planner's reasons that users can act on. The others describe the planner. */
const DECISIONS: ReadonlySet<string> = new Set<Reason>([
  'disabled',
  'followsWrite',
  'noMemory',
  'notUtf8',
  'ownerSwitch',
  'planFailed',
  'scriptDialect',
  'scriptFallback',
  'tokenAsKey',
  'tooManyAcquires',
  'tooManyLocks',
  'tooManyLocksInFunction',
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

const WEAKEST_FIRST: readonly StoredValue['kind'][] = ['constant', 'id', 'given', 'random'];

function describeValue(commands: readonly WrittenCommand[]): Pick<Subject, 'mayBeCompared' | 'value'> {
  // A SET that renews the lock looks like an acquire in a run that starts there.
  const idOf = (command: WrittenCommand): string => idOfLocation(command.wrapperCall ?? command);
  const renewals = new Set(commands.filter(({ role }) => role === 'renew').map(idOf));
  const stores = commands.filter(({ stored }) => stored);
  const acquires = stores.filter((command) => !renewals.has(idOf(command)));
  const kinds = (acquires.length > 0 ? acquires : stores).map(({ stored }) => stored?.kind);
  return {
    value: WEAKEST_FIRST.find((kind) => kinds.includes(kind)) ?? null,
    mayBeCompared: commands.some(({ isCompared, name }) => isCompared || name === 'hsetnx'),
  };
}

/** Some findings, and the locks that have them. */
export type RepairedDefect = Pick<Subject, 'findings' | 'locks'>;

export function writeRepair(
  model: Model,
  { findings, locks }: RepairedDefect,
  language: keyof Text,
): Repair | null {
  const styles = findings.flatMap(({ written }) => written?.style ?? []);
  const subject: Subject = {
    findings,
    locks,
    uses: locks.flatMap(({ uses }) => uses),
    messageIds: findings.map(({ messageId }) => messageId),
    lifetime: longestOf(locks),
    isReleasedLater() {
      const { acquire, release } = findings[0].written ?? {};
      return attempt(() => isReleasedLater(writer.callAt(acquire), writer.callAt(release))) === true;
    },
    ...describeValue(locks.flatMap(({ written }) => written)),
    style: styles.find(({ library }) => library) ?? styles[0] ?? FOREIGN_STYLE,
  };
  const writer = new StepWriter(model, subject);
  const row = chooseRepair(subject);
  if (!row) return null;
  // A search that is too large, or a file that has changed, also leaves no code.
  const written = attempt(() => {
    if (languageOfFile(findings[0].path) !== 'lua') row.steps?.(writer);
    return writer.finish();
  });
  const steps = (written instanceof Error ? writer.fallback : written).filter(
    ({ places }) => places?.length !== 0,
  );
  const examples =
    writer.example && steps.every(({ code }) => !code) ? [{ text: STEPS.example, code: writer.example }] : [];
  const [example = null] = wordSteps(examples, language);
  const [unless = null] = wordSteps(listAlternatives(subject), language);
  return { id: row.id, summary: row.summary[language], steps: wordSteps(steps, language), example, unless };
}

/** The same change in several places of a file becomes one step. */
function wordSteps(steps: readonly Step[], language: keyof Text): RepairStep[] {
  const worded = steps.map(({ text, data = {}, places = [], header = [], code = '' }) => ({
    text: fill(text[language], inLanguage(data, language)),
    // A finding or a command has further fields, which a step must not hand out.
    places: places.flatMap((place) => (place && ('path' in place ? locationOf(place) : locate(place))) ?? []),
    header,
    code,
  }));
  const groups = Map.groupBy(worded, ({ text, code, places }) =>
    JSON.stringify([text, code, places[0]?.path]),
  );
  return [...groups.values()].map((alike) => {
    const places = alike.flatMap((step) => step.places);
    const header = alike.flatMap((step) => step.header).join('\n');
    return { ...alike[0], header, places: distinct(places, idOfLocation) };
  });
}

/** The summary alone, for a host that has one finding and its file's lock. */
export const summarizeRepair = ({
  messageId,
  lock,
  finding,
}: Pick<FixRequest, 'finding' | 'lock' | 'messageId'>): Text | null =>
  chooseRepair({
    messageIds: [messageId, ...(lock?.token.lifetime === 'shared' ? ['sharedToken'] : [])],
    lifetime: lock?.lifetime ?? 'section',
    isReleasedLater: () =>
      isReleasedLater(finding?.details?.acquire ?? lock?.acquire?.call, finding?.details?.release),
    ...describeValue(listWritten(lock?.commands ?? [])),
  })?.summary ?? null;

/** The comment that settles a finding whose code may be right. */
function listAlternatives(subject: Subject): Step[] {
  const { findings, locks } = subject;
  const [{ path, messageId }] = findings;
  if (messageId === 'uncheckedAcquire')
    return [{ text: STEPS.unlessOptional, places: findings, code: writeDisableComment(findings) }];
  if (locks.length === 0 || !locks.every((lock) => mayBeNoLock(lock, subject))) return [];
  const places = locks.map(({ uses }) => uses.find(({ role }) => role === 'acquire'));
  return [{ text: STEPS.unlessNoLock, places, code: annotationFor(path, 'not-a-lock') }];
}

/** A cooldown, a counter or a marker names no owner, and is written without NX or kept after its request. */
function mayBeNoLock(
  { confidence, evidence, keyPattern, lifetime }: Subject['locks'][number],
  { messageIds, value, mayBeCompared }: Subject,
): boolean {
  if (confidence !== 'confirmed') return true;
  const isNamed = hasLockWord(keyPattern ?? 'lock') || evidence.some(({ name }) => name === 'annotatedLock');
  const isPlain = messageIds.some((id) => ['checkThenSet', 'nonAtomicExpiry', 'setWithoutNx'].includes(id));
  return (
    lifetime !== 'leadership' &&
    !isNamed &&
    !mayBeCompared &&
    value !== 'random' &&
    (isPlain || (lifetime === 'hold' && value === 'constant'))
  );
}
