/** The locks of a whole project: which acquires, releases and renewals of all its files are about the same key. */
import { hasLockWord, isAcquireName, isMarkerWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { addTo } from '../groups.js';
import type { ActGroup, FileLocks, LockAct } from './file-locks.js';

export { withRanges, type FileLocks } from './file-locks.js';

export interface MappedLock<Range> {
  /** The key with `*` for what differs from call to call; as the user wrote it where no text of it is known. */
  readonly key: string;
  readonly ttlMs: number | null;
  /** The acquires first, each kind in the order of files and lines. */
  readonly acts: readonly MappedAct<Range>[];
  /** Is any of its acts unsafe? */
  readonly isWrong: boolean;
}

export interface MappedAct<Range> extends Pick<LockAct<Range>, 'role' | 'isUnsafe' | 'range'> {
  readonly file: string;
}

/** What one file has to know, for `settings.lockproof.elsewhere`: by the patterns of its keys, the files that take or release them. */
export interface Elsewhere {
  readonly taken: Readonly<Record<string, string>>;
  /** Only if the stored value is the right one. */
  readonly released: Readonly<Record<string, string>>;
}

interface Member<Range> extends ActGroup<Range> {
  readonly file: string;
}

/**
 * Puts the locks of all files together.
 * @param files by path or URI
 */
export const mapLocks = <Range>(files: ReadonlyMap<string, FileLocks<Range>>): MappedLock<Range>[] =>
  [...byKey(files).values()].flatMap((members) => lockOf(members) ?? []);

/**
 * What the rules have to know of other files: where one takes a lock and another releases it, no file alone shows what is wrong.
 * @param files by path or URI
 * @returns by file, for those that share a lock with another one
 */
export function elsewhereIn(files: ReadonlyMap<string, FileLocks<unknown>>): Map<string, Elsewhere> {
  const told = new Map<string, { taken: Record<string, string>; released: Record<string, string> }>();
  for (const [pattern, members] of byKey(files)) {
    for (const member of members) {
      const [acquires, others] = [member.acts.filter(takes), member.acts.filter((act) => !takes(act))];
      const partner = acquires.length === 0 || others.length === 0 ? partnerOf(member, members) : undefined;
      if (!partner) continue;
      const { taken, released } = told.get(member.file) ?? { taken: {}, released: {} };
      if (acquires.length === 0) taken[pattern] = partner.file;
      // Where the release looks at no value, it is the release that is wrong.
      else if (partner.acts.every((act) => takes(act) || act.compares)) released[pattern] = partner.file;
      told.set(member.file, { taken, released });
    }
  }
  return told;
}

const takes = ({ role }: Pick<LockAct<unknown>, 'role'>): boolean => role === 'acquire';

function byKey<Range>(files: ReadonlyMap<string, FileLocks<Range>>): Map<string, Member<Range>[]> {
  const members = new Map<string, Member<Range>[]>();
  for (const [file, { groups }] of files)
    for (const [index, group] of groups.entries())
      addTo(members, group.pattern ?? `${file} ${String(index)}`, { ...group, file });
  return members;
}

const ORDER: readonly LockAct<unknown>['role'][] = ['acquire', 'renewal', 'release'];

function lockOf<Range>(members: readonly Member<Range>[]): MappedLock<Range> | null {
  const held = members.filter((member) => member.isLock || partnerOf(member, members));
  const [first] = held;
  if (!first) return null;
  const all = held.flatMap(({ file, acts: own }) => own.map((act) => ({ ...act, file })));
  // One release may serve several locks of a file.
  const places = new Map(all.map((act) => [JSON.stringify([act.role, act.file, act.range]), act]));
  const acts = [...places.values()].sort((a, b) => ORDER.indexOf(a.role) - ORDER.indexOf(b.role));
  return {
    key: first.pattern ?? first.acts[0]?.key ?? '',
    ttlMs: acts.find(({ ttlMs }) => ttlMs !== null)?.ttlMs ?? null,
    acts: acts.map(({ role, isUnsafe, range, file }) => ({ role, isUnsafe, range, file })),
    isWrong: acts.some(({ isUnsafe }) => isUnsafe),
  };
}

/** The acts of another file with which one that only takes, or only releases, makes a lock. */
const partnerOf = <Range>(
  { file, acts: [act] }: Member<Range>,
  members: readonly Member<Range>[],
): Member<Range> | undefined =>
  // Another half says more than a lock that is whole.
  [...members]
    .sort((a, b) => Number(a.isLock) - Number(b.isLock))
    .find(
      (other) =>
        other.file !== file &&
        other.acts.some((its) => {
          if (!act || takes(act) === takes(its)) return false;
          return takes(act) ? areLock(act, its) : areLock(its, act);
        }),
    );

type Names = Pick<LockAct<unknown>, 'names' | 'words'>;

/** Names are all that is known of two acts of two files: a word of locking, or two halves such as `take…` and `free…`. */
function areLock(acquire: Names, act: Names): boolean {
  const words = `${acquire.words} ${act.words} ${acquire.names.join(' ')} ${act.names.join(' ')}`;
  if (hasLockWord(words)) return true;
  return !isMarkerWord(words) && acquire.names.some(isAcquireName) && act.names.some(isReleaseName);
}
