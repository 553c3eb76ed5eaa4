/** Groups findings by the change that removes them, so that every view shows one entry per defect. */
import { isSameLanguage } from '../fixes/repairs/previews.ts';
import { rewritesCommands } from '../fixes/repairs/table.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { compareLocations, idOfLocation } from '../project/verdict/fragments.ts';
import type { Finding, Location, Lock } from '../project/records/index.ts';

export interface Defect<Item extends Finding = Finding> {
  /** The first names the defect. */
  readonly findings: readonly [Item, ...Item[]];
  /** The locks that it makes wrong. */
  readonly locks: readonly Lock[];
  /** For a defect of a helper: where each lock of another file calls it, or else where its own file's locks start. */
  readonly callers: readonly Location[];
}

/** The rules that one rewrite of a lock settles together. The earliest names the defect. */
const OWNERSHIP_RULES = ['no-blind-release', 'no-get-then-del', 'no-blind-renew', 'require-unique-token'].map(
  (name) => RULE_PREFIX + name,
);

/** A renewal that notices a lost lock records it for the release too. */
const LOSS_MESSAGES = new Set(['droppedRenewal', 'swallowedLoss', 'uncheckedRelease']);

/** One `finally` covers every exit that skips a release. */
export const isLeak = ({ messageId }: Pick<Finding, 'messageId'>): boolean =>
  ['leavesLocked', 'throwsLocked'].includes(messageId);

export type FindingKind = Pick<Finding, 'messageId' | 'rule'>;

const rankOf = ({ rule }: FindingKind): number => OWNERSHIP_RULES.indexOf(rule);
const isAboutToken = (finding: Finding): boolean => rankOf(finding) === OWNERSHIP_RULES.length - 1;
const isBesideHandler = ({ messageId, origin, path }: Finding): boolean =>
  messageId === 'uncheckedAcquire' && origin?.path === path;
const idOf = (finding: Finding): string => `${idOfLocation(finding)} ${finding.messageId}`;

export const isAboutOwnership = (finding: FindingKind): boolean => rankOf(finding) >= 0;

/** True if the two findings are of the same fault, or of faults that one rewrite of a lock settles together. */
export const isSameKind = (a: FindingKind, b: FindingKind): boolean =>
  a.messageId === b.messageId || (isAboutOwnership(a) && isAboutOwnership(b));

/** Names the faults that one change settles together. Null for a fault that stands alone. */
function familyOf(finding: Finding): string | null {
  if (isAboutOwnership(finding)) return 'ownership';
  if (LOSS_MESSAGES.has(finding.messageId)) return 'loss';
  return isLeak(finding) ? 'exits' : null;
}

/** True if a finding does harm only after a TTL has run out or a process has died. The others need no more than two requests. */
const needsMishap = (finding: Finding): boolean =>
  ['ownership', 'loss'].includes(familyOf(finding) ?? '') ||
  !!finding.race?.steps.some(({ deed }) => deed === 'outlives' || deed === 'dies');

/** Errors come before warnings, and a certain bug before a rare one. */
export const compareUrgency = (a: Finding, b: Finding): number =>
  Number(b.severity === 'error') - Number(a.severity === 'error') ||
  Number(needsMishap(a)) - Number(needsMishap(b));

/** Splits the findings of joined defects into the faults that each need an explanation, the most urgent first. */
export const splitByFault = <Item extends Finding>(findings: readonly Item[]): [Item, ...Item[]][] =>
  [...Map.groupBy(findings, (finding) => familyOf(finding) ?? finding.rule).values()].sort(([a], [b]) =>
    compareUrgency(a, b),
  );

/** Two critical sections on one key are two places to change, so the acquire is part of the group. */
function groupOf(finding: Finding): string {
  const { lockId, path, outline } = finding;
  const kind = familyOf(finding);
  if (lockId === null || !kind) return idOf(finding);
  return [kind, lockId, path, outline?.steps.find(({ role }) => role === 'acquire')?.range].join();
}

/** @param findings may be a part of the locks' findings, such as those that a baseline lacks */
export function groupDefects<Item extends Finding>(
  findings: readonly Item[],
  locks: readonly Lock[],
): Defect<Item>[] {
  const inHelpers = Map.groupBy(
    findings.filter((finding) => !finding.cause),
    ({ path }) => path,
  );
  // A helper may be reported for its release alone, which then also stands for its callers' tokens.
  const findCause = (finding: Finding): Finding | undefined => {
    const { cause, rule } = finding;
    const reported = ((cause && inHelpers.get(cause.path)) ?? []).filter((other) =>
      rankOf(finding) >= 0 ? rankOf(other) >= 0 : other.rule === rule,
    );
    return reported.find(({ range }) => range[0] === cause?.range[0]) ?? reported[0];
  };
  const groups = new Set(Map.groupBy(findings, (finding) => groupOf(findCause(finding) ?? finding)).values());
  const byLock = Map.groupBy([...groups], ([{ lockId }]) => lockId);
  // The token is at the acquire, which may be apart from the release: in another file, or one of several.
  for (const tokens of [...groups].filter((group) => group[0].lockId !== null && group.every(isAboutToken))) {
    const [{ lockId, path }] = tokens;
    const release = byLock
      .get(lockId)
      ?.find(
        (group) =>
          group.some((each) => rankOf(each) >= 0 && !isAboutToken(each)) &&
          (group[0].path === path || !group.some(isAboutToken)),
      );
    release?.push(...tokens);
    if (release) groups.delete(tokens);
  }
  mergeByOrigin(groups);
  const affected = Map.groupBy(
    locks.flatMap((lock) => lock.findings.map((finding) => ({ finding, lock }))),
    ({ finding }) => idOf(finding),
  );
  return [...groups]
    .map((group) => {
      const [first] = group.sort(
        (a, b) =>
          Number(!!a.cause) - Number(!!b.cause) ||
          Number(isBesideHandler(b)) - Number(isBesideHandler(a)) ||
          Number(b.severity === 'error') - Number(a.severity === 'error') ||
          rankOf(a) - rankOf(b) ||
          compareLocations(a, b),
      );
      // A finding in a `.lua` file has no lock, but those at its calls have.
      const alike = group.filter(
        (each) => each === first || first.lockId === null || (!!first.origin && !!each.origin),
      );
      const wrong = [
        ...new Set(alike.flatMap((each) => affected.get(idOf(each))?.map(({ lock }) => lock) ?? [])),
      ];
      const outside = wrong.flatMap((lock) => findCaller(lock, first.path) ?? []);
      const isShared = outside.length === 0 && wrong.length > 1;
      return {
        findings: group,
        locks: wrong,
        callers: (isShared ? wrong.flatMap(({ uses }) => uses[0] ?? []) : outside).sort(compareLocations),
      };
    })
    .sort(({ findings: [a] }, { findings: [b] }) => compareLocations(a, b) || compareUrgency(a, b));
}

/**
 * Joins the defects that one repair by hand removes: those of the commands of one lock, or of locks that share a helper. Their
 * automatic fixes are separate, so this is for defects without one.
 */
export function joinByRepair<Item extends Finding>(defects: readonly Defect<Item>[]): Defect<Item>[] {
  const isOfCommands = ({ findings }: Defect): boolean => rewritesCommands(findings[0].messageId);
  let joined: Defect<Item>[] = [];
  for (const defect of defects) {
    const sharesLock = (other: Defect): boolean => other.locks.some((lock) => defect.locks.includes(lock));
    const [first, ...others] = joined.filter(
      (other) =>
        isOfCommands(defect) &&
        isOfCommands(other) &&
        isSameLanguage(other.findings[0], defect.findings[0]) &&
        sharesLock(other),
    );
    if (!first) {
      joined.push(defect);
      continue;
    }
    const rest = [...others, defect];
    const whole: Defect<Item> = {
      findings: [...first.findings, ...rest.flatMap(({ findings }) => findings)],
      locks: [...new Set([first, ...rest].flatMap(({ locks }) => locks))],
      callers: first.callers,
    };
    joined = joined.flatMap((each) => (each === first ? whole : others.includes(each) ? [] : each));
  }
  return joined;
}

/** A token that one line makes or keeps for many locks is one defect. So is a `catch` that swallows their refusals. */
function mergeByOrigin<Item extends Finding>(groups: Set<[Item, ...Item[]]>): void {
  const shared = [...groups].filter((group) => group.every(({ origin }) => origin));
  for (const [kept, ...others] of Map.groupBy(
    shared,
    ([{ origin }]) => origin && idOfLocation(origin),
  ).values()) {
    kept.push(...others.flat());
    for (const group of others) groups.delete(group);
  }
}

const findCaller = ({ uses }: Lock, helper: string): Location | undefined =>
  uses.find(({ path, callStack }) => path !== helper && callStack.some((call) => call.path === helper));
