/** Finds the files that hold the other half of a file's locks, whether or not either imports the other. */
import { sep } from 'node:path';
import type { CrossFileFacts } from 'lockproof-engine';
import { hasLockWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { groupCommands } from '../locks/groups.js';
import type { OpenFile } from './open-file.js';
import { maySendAcquire } from '../workspace/prefilter.js';
import { attempt } from '../workspace/errors.js';
import { foldersAbove } from '../workspace/files.js';
import { findKeyFiles, findLiteralFiles, literalPartsOf } from './key-search.js';
import type { ProjectModel } from './model.js';
import { pairGroups, type FileGroup } from '../locks/pairing.js';
import type { Partners } from '../workspace/settings.js';
import type { TextFilter } from '../workspace/text-index.js';

/** Maximum files with a key's literal text that are analysed for its other half. */
const MAX_CANDIDATES = 12;
const NEAR_CHARS = 1_000;

export function findCrossFileFacts(model: ProjectModel, file: OpenFile): CrossFileFacts | null {
  const { path, settings } = file;
  const partners = settings.elsewhere[path] ?? (settings.imports ? findPartners(model, file) : null);
  if (!partners) return null;
  return {
    taken: new Map(Object.entries(partners.taken)),
    released: new Map(Object.entries(partners.released)),
  };
}

function findPartners(model: ProjectModel, file: OpenFile): Partners | null {
  const groups = ownGroups(model, file);
  // The engine already pairs a command with a complete lock of the same file.
  const complete = new Set(
    file
      .localLocks()
      .locks.flatMap(({ confidence, acquire, releases }) =>
        confidence === 'confirmed' && acquire && releases.length > 0 ? [acquire.pattern] : [],
      ),
  );
  return pairGroups(groups, (pattern, group) =>
    (complete.has(pattern) ? [] : findCandidates(model, pattern, group))
      .filter((path) => path !== file.path && model.mayContainLock(path))
      .flatMap((path) => readGroups(model, path).filter((other) => other.pattern === pattern)),
  );
}

function findCandidates(model: ProjectModel, pattern: string, { file, acts, isLock }: FileGroup): string[] {
  const search = (filter?: TextFilter): string[] =>
    takeNearest(model, findLiteralFiles(model, pattern, file, filter), file);
  const isLockLike =
    isLock ||
    acts.some(({ words, names }) => hasLockWord([words, ...names].join(' ')) || names.some(isReleaseName));
  // Most unpaired commands are cache writes and deletes, which justify only a narrow search.
  if (!isLockLike) return search(acts[0]?.role === 'acquire' ? undefined : acquiresNear(pattern));
  const literalFiles = search();
  // Many files may delete a key that only one acquires.
  const acquirers =
    literalFiles.length < MAX_CANDIDATES ? [] : search({ id: 'acquire', test: maySendAcquire });
  return [...new Set([...findKeyFiles(model, pattern, file, literalFiles), ...acquirers])];
}

/** Heuristic: a conditional write stands close to the key's literal text. */
const acquiresNear = (pattern: string): TextFilter => ({
  id: 'acquiresNear',
  test: (text) =>
    text
      .split(literalPartsOf(pattern)[0] ?? pattern)
      .some(
        (part, index, parts) =>
          index > 0 &&
          maySendAcquire(`${parts[index - 1]?.slice(-NEAR_CHARS) ?? ''} ${part.slice(0, NEAR_CHARS)}`),
      ),
});

function takeNearest(model: ProjectModel, paths: readonly string[], from: string): string[] {
  const nearest = new Set<string>();
  for (const folder of foldersAbove(from).map((each) => each + sep))
    for (const path of paths) {
      if (path !== from && path.startsWith(folder) && model.isApplicationCode(path)) nearest.add(path);
      if (nearest.size === MAX_CANDIDATES) return [...nearest];
    }
  return [...nearest];
}

const listGroups = ({ path, localLocks }: OpenFile): FileGroup[] =>
  groupCommands(localLocks()).map((group) => ({ ...group, file: path }));

const ownGroups = (model: ProjectModel, file: OpenFile): FileGroup[] =>
  model.derive('groups', file.path, () => listGroups(file));

const readGroups = (model: ProjectModel, path: string): FileGroup[] =>
  model.derive('groups', path, () => {
    const file = model.open(path);
    const groups = attempt(() => (file ? listGroups(file) : []));
    return groups instanceof Error ? [] : groups;
  });
