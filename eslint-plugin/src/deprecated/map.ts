/** Released names that have been replaced. This file is also the `eslint-plugin-lockproof/map` sub-path. */
import { addTo } from '../support/groups.ts';
import { mayContainLock } from '../workspace/prefilter.ts';
import { LANGUAGES as SUPPORTED, type FrontendId } from '../workspace/languages.ts';
import {
  findPartner,
  pairGroups,
  type FileGroup,
  type FileLocks,
  type GroupedCommand,
} from '../locks/pairing.ts';
import type { Partners } from '../workspace/settings.ts';

export type { FileLocks };

/** @deprecated Use `mayContainLock`. */
export const textMatters = mayContainLock;

const describeLanguage = (id: FrontendId) => ({
  name: SUPPORTED[id].name,
  ending: SUPPORTED[id].extensions[0],
});

/** @deprecated Use `LANGUAGES` of `eslint-plugin-lockproof/project`. */
export const LANGUAGES = {
  go: describeLanguage('go'),
  java: describeLanguage('java'),
  python: describeLanguage('python'),
};

export interface MappedLock<Range> {
  /** The key pattern, or the key as written if it has no literal part. */
  readonly key: string;
  readonly ttlMs: number | null;
  /** Acquires first. */
  readonly acts: readonly MappedAct<Range>[];
  readonly isWrong: boolean;
}

export interface MappedAct<Range> extends Pick<GroupedCommand<Range>, 'role' | 'isUnsafe' | 'range'> {
  readonly file: string;
  /** True if only another file makes it part of a lock. */
  readonly isHalf: boolean;
}

export type Elsewhere = Partners;

/** @deprecated The records of `createProject` have lines as well as offsets. */
export const withRanges = <From, To>(
  locks: FileLocks<From>,
  convert: (range: From) => To,
): FileLocks<To> => ({
  ...locks,
  groups: locks.groups.map((group) => ({
    ...group,
    acts: group.acts.map((act) => ({ ...act, range: convert(act.range) })),
  })),
});

/** @deprecated Use `createProject(…).locks`. */
export const mapLocks = <Range>(files: ReadonlyMap<string, FileLocks<Range>>): MappedLock<Range>[] =>
  [...groupByKey(files).values()].flatMap((groups) => mergeGroups(groups) ?? []);

/** @deprecated The rules find the other half of a lock themselves. */
export function elsewhereIn(files: ReadonlyMap<string, FileLocks<unknown>>): Map<string, Elsewhere> {
  const byKey = groupByKey(files);
  return new Map(
    [...files].flatMap(([file, { groups }]) => {
      const partners = pairGroups(
        groups.map((group) => ({ ...group, file })),
        (key) => byKey.get(key) ?? [],
      );
      return partners ? [[file, partners]] : [];
    }),
  );
}

function groupByKey<Range>(files: ReadonlyMap<string, FileLocks<Range>>): Map<string, FileGroup<Range>[]> {
  const byKey = new Map<string, FileGroup<Range>[]>();
  for (const [file, { groups }] of files)
    for (const [index, group] of groups.entries())
      addTo(byKey, group.pattern ?? `${file} ${index}`, { ...group, file });
  return byKey;
}

const ROLE_ORDER = ['acquire', 'renewal', 'release'];

function mergeGroups<Range>(groups: readonly FileGroup<Range>[]): MappedLock<Range> | null {
  const paired = groups.filter((group) => group.isLock || findPartner(group, groups));
  const [first] = paired;
  if (!first) return null;
  const all = paired.flatMap(({ file, isLock, acts }) =>
    acts.map((act) => ({ ...act, file, isHalf: !isLock })),
  );
  // One release may serve several locks of a file.
  const distinct = new Map(all.map((act) => [JSON.stringify([act.role, act.file, act.range]), act]));
  const acts = [...distinct.values()].sort((a, b) => ROLE_ORDER.indexOf(a.role) - ROLE_ORDER.indexOf(b.role));
  return {
    key: first.pattern ?? first.acts[0]?.key ?? '',
    ttlMs: acts.find(({ ttlMs }) => ttlMs !== null)?.ttlMs ?? null,
    acts: acts.map(({ role, isUnsafe, range, file, isHalf }) => ({ role, isUnsafe, range, file, isHalf })),
    isWrong: acts.some(({ isUnsafe }) => isUnsafe),
  };
}
