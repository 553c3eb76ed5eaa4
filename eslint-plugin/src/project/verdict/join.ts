/** Joins the fragments of file summaries into one record per lock. */
import { BASES, hasTrait, isTokenDefect } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { commandSpec } from 'lockproof-engine/commands';
import { hasLockWord, isGenericName, isStoringName } from 'lockproof-engine/vocabulary';
import { matchesGlob } from 'lockproof-engine/glob';
import { locationOf } from '../../frontends/parse/lines.ts';
import { distinct } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Text } from '../../support/text.ts';
import { listForcedBases } from './basis.ts';
import { crossCheck } from './cross-check.ts';
import { compareLocations, idOfLocation, mergeFragments } from './fragments.ts';
import { languageOfFile, needsFrontend } from '../../workspace/languages.ts';
import { judgeLock, judgeWithoutTable } from './obligations.ts';
import type { Model } from '../interfaces.ts';
import type { FileSummary, Finding, Gap, Location, Lock, LockFragment, Role, Use } from '../records/index.ts';
import { createGap, isAdvisory } from '../records/texts.ts';

type SummaryOf = (path: string, asksCallers?: boolean) => FileSummary;

const indexOf = tracked(({ findings, suppressed, locks, references }: FileSummary) => ({
  references: new Map(references),
  findings: Map.groupBy(findings, ({ lockId }) => lockId),
  suppressed: Map.groupBy(suppressed, ({ lockId }) => lockId),
  fragments: Map.groupBy(locks, ({ id }) => id),
  byUse: Map.groupBy(
    locks.flatMap((lock) => lock.uses.map((use) => ({ use, lock }))),
    ({ use }) => idOfLocation(use),
  ),
}));

/** @param summaryOf also asked for the lock's files that the caller did not select */
export function joinLock(
  model: Model,
  [first, ...others]: readonly [LockFragment, ...LockFragment[]],
  summaryOf: SummaryOf,
): Lock | null {
  const selected = mergeFragments(first, others);
  if (!selected.uses[0]) return null;
  const whole = crossCheck(model, selected, selected.uses[0].path, (path) =>
    indexOf(summaryOf(path, false)).references.get(selected.id),
  );
  const files = [...new Set(whole.uses.map(({ path }) => path))].map((path) => indexOf(summaryOf(path)));
  const merged = mergeFragments(
    whole,
    files.flatMap((file) => file.fragments.get(whole.id) ?? []),
  );
  // A lock that was run as a whole inherits no gap about its helpers' other callers, so those need no analysis.
  const helperOf: SummaryOf = (path) => summaryOf(path, !merged.defects);
  const inherited = inheritFromHelpers(merged, helperOf);
  const { language } = model.settingsFor(selected.uses[0].path);
  const gaps = [
    ...merged.gaps,
    ...inherited.gaps,
    ...findUncheckedUses(model, merged, helperOf),
    ...findSkippedPrefix(merged.uses, language),
  ];
  const basis = [...merged.basis, ...listForcedBases(merged.uses, language)];
  const lock = mergeFragments({ ...merged, basis, gaps });
  const collect = (kind: 'findings' | 'suppressed'): Finding[] => {
    const own = files.flatMap((file) => file[kind].get(lock.id) ?? []);
    // A release that misses the key is no use of the lock, so only the lock's runs lead to its finding.
    const sighted = lock.refutations
      .filter(({ defect }) => defect === 'failedRelease')
      .flatMap((place) =>
        summaryOf(place.path, false)[kind].filter(
          (one) => one.messageId === place.defect && overlaps(one, place),
        ),
      );
    return [
      ...new Set([...own, ...inherited[kind], ...sighted, ...findAtSharedCalls(lock, kind, summaryOf)]),
    ].sort(compareLocations);
  };
  const [findings, suppressed] = [collect('findings'), collect('suppressed')];
  const uses = nearestFirst(lock.uses);
  const place = uses[0] ?? selected.uses[0];
  const table = needsFrontend(languageOfFile(place.path))
    ? judgeWithoutTable(lock, findings)
    : judgeLock(lock, place, { findings, suppressed, language });
  return { ...lock, ...table, uses, findings, suppressed };
}

/** Views show a lock at its first use. That should be the acquire itself, not a request handler far above it. */
const nearestFirst = (uses: readonly Use[]): Use[] =>
  uses.toSorted(
    (a, b) => Number(b.role === 'acquire') - Number(a.role === 'acquire') || depthOf(a) - depthOf(b),
  );

const depthOf = (use: Use): number => use.callStack.map(idOfLocation).indexOf(idOfLocation(use));

const MUTATIONS: ReadonlySet<Role> = new Set(['acquire', 'overwrite', 'release', 'renew']);

/** The commands that change the key but that no checker has seen, because their own file does not treat them as a lock. */
function findUncheckedUses(model: Model, lock: LockFragment, summaryOf: SummaryOf): Gap[] {
  if (lock.confidence === 'undecided') return [];
  const explained = new Set(
    [...lock.gaps, ...lock.basis.filter(({ kind }) => kind === 'forcedChange')].map(idOfLocation),
  );
  // A wrapper's own record stands for every key with its prefix, and its plain `set` and `del` are for those that are no locks.
  const isPlainMethodOfWrapper = ({ within, callStack }: Use): boolean =>
    callStack.length === 1 &&
    !!within &&
    (isGenericName(within) || isStoringName(within) || !!commandSpec(within.toLowerCase())) &&
    !hasLockWord(lock.keyPattern ?? '') &&
    lock.basis.some(({ kind }) => kind === 'callerToken');
  const isChecked = (use: Use): boolean => {
    // A finding shows that the command was checked, also when the helper's exclusion hides it.
    if (summaryOf(use.path).suppressed.some((finding) => idOfLocation(finding) === idOfLocation(use)))
      return true;
    // The run of a whole lock checks the commands of its helpers too, although it reports none of them.
    const runs = indexOf(summaryOf(use.path)).byUse.get(idOfLocation(use)) ?? [];
    if (runs.some((run) => run.lock.defects?.every((defect) => hasTrait(defect, 'ofSection')))) return true;
    const innermost = [...use.callStack, use]
      .filter(({ path }) => use.checkedIn === undefined || path !== use.path)
      .map((call) => indexOf(summaryOf(call.path)).byUse.get(idOfLocation(call)))
      .find((owners) => owners !== undefined);
    return innermost?.some((owner) => owner.lock.confidence !== 'undecided') ?? false;
  };
  return lock.uses
    .filter((use) => MUTATIONS.has(use.role) && !explained.has(idOfLocation(use)) && !isChecked(use))
    .filter((use) => !isPlainMethodOfWrapper(use))
    .map((use) => createGap('commandNotChecked', use, model.settingsFor(use.path).language));
}

/** Equal patterns are two keys if a client adds its `keyPrefix` to only some of the commands. */
function findSkippedPrefix(uses: readonly Use[], language: keyof Text): Gap[] {
  const commands = uses.filter(({ role }) => role !== 'unknown');
  const skipping = commands.filter(({ skipsPrefix }) => skipsPrefix);
  if (!skipping[0] || skipping.length === commands.length) return [];
  return [{ ...locationOf(skipping[0]), kind: 'prefixSkipped', message: BASES.prefixSkipped[language] }];
}

/** A helper's findings and gaps are recorded in its own file, and affect the locks whose own calls lead to them. */
function inheritFromHelpers(
  { uses, confidence, defects, refutations }: LockFragment,
  summaryOf: SummaryOf,
): Pick<Lock, 'findings' | 'gaps' | 'suppressed'> {
  // A cooldown or a marker may use a lock helper too, and is not harmed by its defects.
  if (confidence === 'undecided' && uses.some(({ role }) => role === 'acquire'))
    return { findings: [], gaps: [], suppressed: [] };
  const calls = uses.flatMap(({ path, callStack }) => callStack.filter((call) => call.path !== path));
  const onStack = new Set(uses.flatMap(({ callStack }) => callStack.map(idOfLocation)));
  const helpers = distinct(calls, idOfLocation).flatMap((call) => {
    const file = indexOf(summaryOf(call.path));
    // The call may also lead to the commands of another lock, which is held around this one.
    const owners = (file.byUse.get(idOfLocation(call)) ?? []).filter(({ use }) =>
      onStack.has(idOfLocation(use.callStack[0] ?? use)),
    );
    return owners.map(({ lock }) => ({ ...lock, file }));
  });
  const ownCalls = uses.flatMap(({ role, callStack }) => (role === 'forceRelease' ? [] : callStack));
  const isReached = (place: Location): boolean => ownCalls.some((call) => overlaps(call, place));
  const isAtCommand = (place: Location): boolean =>
    indexOf(summaryOf(place.path)).byUse.has(idOfLocation(place));
  const harms = (finding: Finding): boolean => {
    const { messageId } = finding;
    if (finding.isAtShutdown) return true;
    // The release of another key is no use of this lock, so only its runs tell whether it gets there.
    if (messageId === 'otherKeyReleased' && refutations.some(({ defect }) => defect === messageId))
      return true;
    if (hasTrait(messageId, 'ofCommand')) return isReached(finding);
    if (defects && isTokenDefect(messageId)) return isReached(finding) && defects.some(isTokenDefect);
    const isFromRun = helpers.some((helper) => helper.defects?.includes(messageId));
    if (defects && isFromRun && !defects.includes(messageId)) return false;
    return isReached(finding) || !isAtCommand(finding);
  };
  return {
    findings: helpers.flatMap(({ file, id }) => file.findings.get(id)?.filter(harms) ?? []),
    suppressed: helpers.flatMap(({ file, id }) => file.suppressed.get(id)?.filter(harms) ?? []),
    gaps: helpers.flatMap(({ gaps }) => gaps.filter((gap) => isInheritable(gap, { defects, uses }))),
  };
}

/** A helper's own run does not know its arguments, so a lock that was run as a whole replaces the gaps of that run by its own. */
function isInheritable(gap: Gap, { defects, uses }: Pick<LockFragment, 'defects' | 'uses'>): boolean {
  const { kind } = gap;
  // A wrapper of EVAL gets its script from the caller, whose own run has a gap if it could not read it either.
  if (kind === 'scriptNotRead')
    return !uses.some(
      (use) => use.path !== gap.path && use.callStack.map(idOfLocation).includes(idOfLocation(gap)),
    );
  // A Redis error is injected only in the file that drops the acquire's result.
  if (
    kind === 'failureIgnored' &&
    uses.some(({ callStack }) => callStack.slice(1).some((call) => overlaps(call, gap)))
  )
    return true;
  return !isAdvisory(kind) && !(defects && (kind in BASES || kind === 'notShown'));
}

/** A file reports a call once, under one lock, although other locks with their own acquires release or renew through it too. */
const findAtSharedCalls = (
  { uses, confidence }: LockFragment,
  kind: 'findings' | 'suppressed',
  summaryOf: SummaryOf,
): Finding[] =>
  uses
    .filter(({ role }) => confidence !== 'undecided' && (role === 'release' || role === 'renew'))
    .filter((use) => depthOf(use) === 0 && use.callStack.length > 1)
    .flatMap((use) =>
      summaryOf(use.path)[kind].filter(
        (finding) => hasTrait(finding.messageId, 'ofCommand') && idOfLocation(finding) === idOfLocation(use),
      ),
    );

/** True for the record of a general wrapper of EVAL. */
const sendsCallersScripts = (lock: Lock): boolean =>
  listAcquires(lock).length === 0 && lock.gaps.some(({ kind }) => kind === 'scriptNotRead');

/** True if no run has reached one of a helper's callers. The helper's record is then kept, or that caller's lock would not be listed. */
const hasUnfollowedCaller = ({ verdict, gaps }: Lock): boolean =>
  verdict === 'undecided' && gaps.some(({ kind }) => kind === 'holderNotFollowed');

const listCalls = ({ uses }: Lock): Location[] => uses.flatMap(({ callStack }) => callStack);
const listAcquires = ({ uses }: Lock): Use[] => uses.filter(({ role }) => role === 'acquire');

/** True if a function beside the helper takes a lock that none of the other records stands for: it has its own key, or its own gap. */
function hasOwnCaller({ acquirers, gaps }: Lock, others: readonly Lock[]): boolean {
  const listed = others.flatMap((other) => other.acquirers);
  const isListed = (pattern: string): boolean =>
    listed.some(({ keyPattern }) => keyPattern !== null && matchesGlob(pattern, keyPattern));
  return acquirers
    .filter((own) => !listed.some((other) => overlaps(own, other)))
    .some(
      (own) =>
        (own.keyPattern !== null && !isListed(own.keyPattern)) ||
        gaps.some((gap) => !isAdvisory(gap.kind) && overlaps(gap, own)),
    );
}

/**
 * Counts a lock once, however many layers of helpers it goes through. A record is dropped if other records have its commands, its
 * findings and its gaps. It has either no key pattern, or only the prefix that the helper adds to its callers' keys.
 */
export function omitHelpers(locks: readonly Lock[]): Lock[] {
  const byCall = Map.groupBy(
    locks.flatMap((lock) => listCalls(lock).map((call) => ({ call, lock }))),
    ({ call }) => idOfLocation(call),
  );
  const kept = new Set(locks);
  const omitIfCovered = (lock: Lock, calls: readonly Location[]): void => {
    const covers = ({ lock: other }: { lock: Lock }): boolean =>
      other !== lock &&
      kept.has(other) &&
      (other.keyPattern !== null || lock.verdict !== 'undecided' || sendsCallersScripts(lock)) &&
      (lock.keyPattern === null ||
        other.uses.some(({ path }) => calls.every((call) => call.path !== path))) &&
      lock.gaps.every(
        (gap) =>
          !isInheritable(gap, other) || other.gaps.some((each) => idOfLocation(each) === idOfLocation(gap)),
      );
    const covering = calls.map((call) => byCall.get(idOfLocation(call))?.filter(covers) ?? []);
    const others = [...new Set(covering.flat().map((other) => other.lock))];
    const shown = new Set(others.flatMap(({ findings }) => findings));
    if (
      covering.every(({ length }) => length > 0) &&
      lock.findings.every((finding) => shown.has(finding)) &&
      !hasOwnCaller(lock, others)
    )
      kept.delete(lock);
  };
  const candidates = locks.filter(
    (lock) =>
      !hasUnfollowedCaller(lock) &&
      (lock.keyPattern === null || (lock.keyPattern.includes('*') && listAcquires(lock).length > 0)),
  );
  // A caller that only releases is covered by the helper, and the helper then by the callers that acquire.
  for (const lock of candidates.filter((each) => listAcquires(each).length === 0))
    omitIfCovered(
      lock,
      lock.verdict === 'undecided' ? lock.uses : lock.uses.map((use) => use.callStack[0] ?? use),
    );
  for (const lock of candidates.filter((each) => listAcquires(each).length > 0))
    omitIfCovered(lock, lock.verdict === 'undecided' ? lock.uses : listAcquires(lock));
  return [...kept];
}
