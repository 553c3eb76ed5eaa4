/** Finds the files that hold the other half of a file's locks, whether or not either imports the other. */
import {
  areReadAlike,
  comparesToken,
  isOwnerCheck,
  listWrittenKeys,
  type CrossFileFacts,
  type WrittenKey,
} from 'lockproof-engine';
import { literalPartsOf } from 'lockproof-engine/key-patterns';
import { hasLockWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { groupCommands } from '../../locks/groups.ts';
import { listHolds, type Hold } from '../../locks/holds.ts';
import { maySendAcquire } from '../../workspace/prefilter.ts';
import { stored } from '../../workspace/stored.ts';
import { defineFacts } from '../../workspace/text-facts.ts';
import { mayImport } from '../helpers/providers.ts';
import { attemptOr } from '../../workspace/errors.ts';
import { findKeyFiles, findLiteralFiles } from '../key-search/files.ts';
import type { Model, OpenFile } from '../interfaces.ts';
import { pairGroups, type FileGroup, type Partners } from '../../locks/pairing.ts';
import { patternOfKey } from '../records/uses.ts';

const NEAR_CHARS = 1_000;

const isAlike = (other: string | null, pattern: string): boolean =>
  other !== null && areReadAlike({ pattern }, { pattern: other });

export function findCrossFileFacts(model: Model, file: OpenFile): CrossFileFacts | null {
  const { path, settings } = file;
  const partners = settings.imports ? findPartners(model, file) : null;
  if (!partners) return null;
  const taken = Object.entries(partners.taken);
  const lifetimes = taken.flatMap(([pattern, taker]) =>
    readGroups(model, taker).flatMap(({ pattern: other, acts: [first] }) =>
      isAlike(other, pattern) && first?.keptAs ? [[pattern, first.keptAs] as const] : [],
    ),
  );
  return {
    taken: new Map(taken),
    released: new Map(Object.entries(partners.released)),
    lifetimes: new Map(lifetimes),
    selfReleased: new Set(
      taken.flatMap(([pattern]) => (isSelfReleased(model, pattern, path) ? pattern : [])),
    ),
  };
}

function findPartners(model: Model, file: OpenFile): Partners | null {
  const groups = readGroups(model, file.path);
  // The engine already pairs a command with a complete lock of the same file.
  const complete = new Set(
    file
      .localLocks()
      .locks.flatMap(({ confidence, acquire, releases, lifetime, isKept }) =>
        confidence === 'confirmed' && acquire && releases.length > 0 && (!isKept || lifetime === 'hold')
          ? [acquire.pattern]
          : [],
      ),
  );
  return pairGroups(groups, (pattern, group) =>
    (complete.has(pattern) ? [] : findCandidates(model, pattern, group))
      .filter((path) => path !== file.path && model.files.mayContainLock(path))
      .flatMap((path) => readGroups(model, path).filter((other) => isAlike(other.pattern, pattern))),
  );
}

/** True if every holder of a key releases it itself. One that imports `from` may call its delete on a path that no run took. */
function isSelfReleased(model: Model, pattern: string, from: string): boolean {
  const holds = findKeyFiles(model, from, pattern)
    .filter((path) => path !== from && model.files.mayContainLock(path))
    .flatMap((path) =>
      readHolds(model, path).flatMap((hold) => (isAlike(hold.pattern, pattern) ? { ...hold, path } : [])),
    );
  return (
    holds.length > 0 &&
    holds.every(
      ({ path, releasedThrough }) =>
        releasedThrough?.includes(from) === false && !mayImport(model, path, from),
    )
  );
}

/** The patterns of a file's locks without an acquire that turn out to be data. Without any write, the acquire may lie outside the project. */
export function findDataKeys(
  model: Model,
  { path, settings, localLocks }: OpenFile,
  taken: CrossFileFacts['taken'] | undefined,
): Set<string> {
  const isOwnerCompared = (pattern: string): boolean =>
    localLocks().commands.some(
      (one) =>
        isAlike(patternOfKey(one), pattern) &&
        (comparesToken(one.command) || isOwnerCheck(one.command, one.effect.key)),
    );
  const isData = (pattern: string): boolean => {
    const writes = [path, ...findKeyFiles(model, path, pattern)]
      .filter((other) => model.files.mayContainLock(other))
      .flatMap((other) => readWrittenKeys(model, other))
      .filter((written) => isAlike(written.pattern, pattern));
    if (writes.length === 0 || !writes.every((written) => written.isData)) return false;
    return !writes.some(({ mayBeClaim }) => mayBeClaim) || !isOwnerCompared(pattern);
  };
  return new Set(
    (settings.imports ? readGroups(model, path) : [])
      .filter(({ isLock, acts }) => isLock && acts.every(({ role }) => role !== 'acquire'))
      .flatMap(({ pattern }) => pattern ?? [])
      .filter((pattern) => !taken?.has(pattern) && isData(pattern)),
  );
}

const readWrittenKeys = stored('written keys', (model: Model, path: string): WrittenKey[] =>
  attemptOr([], () => listWrittenKeys(model.open(path)?.localLocks().analysis.traces ?? [])),
);

const readHolds = stored('holds', (model: Model, path: string): Hold[] => {
  const locks = attemptOr(null, () => model.open(path)?.localLocks());
  return locks ? listHolds(locks) : [];
});

function findCandidates(model: Model, pattern: string, { file, acts, isLock }: FileGroup): string[] {
  const isLockLike =
    isLock ||
    acts.some(
      ({ words, names, compares, isOfHold }) =>
        compares || !!isOfHold || hasLockWord([words, ...names].join(' ')) || names.some(isReleaseName),
    );
  // Most unpaired commands are cache writes and deletes, which justify only a narrow search.
  if (isLockLike) return findKeyFiles(model, file, pattern);
  const filter = acts[0]?.role === 'acquire' ? undefined : acquiresNear(pattern);
  return findLiteralFiles(model, pattern, file, filter).filter(model.files.isApplicationCode);
}

/** Heuristic: a conditional write stands close to the key's literal text. */
const acquiresNear = defineFacts(
  'acquires near',
  (pattern: string) => (text: string) =>
    text
      .split(literalPartsOf(pattern)[0] ?? pattern)
      .some(
        (part, index, parts) =>
          index > 0 &&
          maySendAcquire(`${parts[index - 1]?.slice(-NEAR_CHARS) ?? ''} ${part.slice(0, NEAR_CHARS)}`),
      ),
);

const readGroups = stored('groups', (model: Model, path: string): FileGroup[] => {
  const file = model.open(path);
  const groups = attemptOr([], () => (file ? groupCommands(file.localLocks()) : []));
  return groups.map((group) => ({ ...group, file: path }));
});
