/** Pairs an acquire in one file with a release of the same key in another. */
import type { Lifetime } from 'lockproof-engine/lifetimes';
import { hasLockWord, isAcquireName, isMarkerWord, isReleaseName } from 'lockproof-engine/vocabulary';

/** By key pattern, the other file that acquires or releases a lock. */
export interface Partners {
  readonly taken: Readonly<Record<string, string>>;
  readonly released: Readonly<Record<string, string>>;
}

/** The commands of one lock, or a single command that may be half of one. */
export interface CommandGroup {
  readonly isLock: boolean;
  /** Such as `order:lock:*`; null if the key has no literal part. */
  readonly pattern: string | null;
  readonly acts: readonly GroupedCommand[];
}

export interface GroupedCommand {
  readonly role: 'acquire' | 'release' | 'renewal';
  /** True if it compares the owner atomically. */
  readonly compares: boolean;
  /** True for an acquire that stores its owner's id, and for a delete that compares it. */
  readonly isOfHold?: boolean;
  /** For an acquire whose request keeps the key: its lifetime, given that another request releases it. */
  readonly keptAs?: Exclude<Lifetime, 'section'>;
  /** The enclosing functions, innermost first. */
  readonly names: readonly string[];
  /** The names and strings that the key is made of. */
  readonly words: string;
}

export interface FileGroup extends CommandGroup {
  readonly file: string;
}

const isAcquire = ({ role }: GroupedCommand): boolean => role === 'acquire';

/** @param candidatesFor the groups of other files that have a pattern; asked only for half a lock */
export function pairGroups(
  groups: readonly FileGroup[],
  candidatesFor: (pattern: string, group: FileGroup) => readonly FileGroup[],
): Partners | null {
  const taken = new Map<string, string>();
  const released = new Map<string, string>();
  for (const group of groups) {
    const { pattern, acts } = group;
    const acquires = acts.some(isAcquire);
    const isWhole = acquires && acts.some(({ role }) => role === 'release');
    // A request that only rolls its hold back is half a lock, too. The release of a whole lock is not the other half.
    if (pattern === null || (isWhole && acts[0]?.keptAs !== 'hold')) continue;
    const candidates = candidatesFor(pattern, group).filter(
      (other) => !isWhole || !other.acts.some(isAcquire),
    );
    const partner = findPartner(group, candidates);
    if (partner) (acquires ? released : taken).set(pattern, partner.file);
  }
  if (taken.size + released.size === 0) return null;
  return { taken: Object.fromEntries(taken), released: Object.fromEntries(released) };
}

/** Prefers another half to a lock that is complete without this one. */
function findPartner(
  { file, acts: [own] }: FileGroup,
  candidates: readonly FileGroup[],
): FileGroup | undefined {
  if (!own) return undefined;
  const complements = (other: GroupedCommand): boolean =>
    isAcquire(own) !== isAcquire(other) && (isAcquire(own) ? namesLock(own, other) : namesLock(other, own));
  const matching = candidates.filter((other) => other.file !== file && other.acts.some(complements));
  return matching.find(({ isLock }) => !isLock) ?? matching[0];
}

/** Heuristic: no trace connects the two files, so a lock word, a compared owner or a pair of names such as `take…` and `free…` must. */
function namesLock(acquire: GroupedCommand, release: GroupedCommand): boolean {
  const words = [acquire.words, release.words, ...acquire.names, ...release.names].join(' ');
  if (hasLockWord(words)) return true;
  const isHold = !!acquire.isOfHold && !!release.isOfHold;
  return (
    !isMarkerWord(words) &&
    (isHold || (acquire.names.some(isAcquireName) && release.names.some(isReleaseName)))
  );
}
