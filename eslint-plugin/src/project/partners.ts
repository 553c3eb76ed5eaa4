/** Finds the files that hold the other half of a file's locks, whether or not either imports the other. */
import { sep } from 'node:path';
import type { CrossFileFacts } from 'lockproof-engine';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { groupCommands } from '../locks/groups.js';
import type { OpenFile } from '../open-file.js';
import { maySendAcquire } from '../prefilter.js';
import { attempt } from './errors.js';
import { foldersAbove } from './files.js';
import { findKeyFiles, findLiteralFiles } from './key-search.js';
import type { ProjectModel } from './model.js';
import { pairGroups, type FileGroup, type Partners } from './pairing.js';
import type { TextFilter } from './text-index.js';

/** Maximum files with a key's literal text that are analysed for its other half. */
const MAX_CANDIDATES = 12;

export function findCrossFileFacts(model: ProjectModel, file: OpenFile): CrossFileFacts | null {
  const { path, settings } = file;
  const partners = settings.elsewhere[path] ?? (settings.imports ? findPartners(model, file) : null);
  if (!partners) return null;
  return {
    taken: new Map(Object.entries(partners.taken)),
    released: new Map(Object.entries(partners.released)),
  };
}

const findPartners = (model: ProjectModel, file: OpenFile): Partners | null =>
  pairGroups(ownGroups(model, file), (pattern, group) => findCandidates(model, pattern, group));

function findCandidates(model: ProjectModel, pattern: string, { file, acts }: FileGroup): FileGroup[] {
  const spelling = (filter?: TextFilter): string[] =>
    takeNearest(model, findLiteralFiles(model, pattern, file, filter), file);
  const literalFiles = spelling();
  // Many files may delete a key that only one acquires.
  const acquirers =
    literalFiles.length < MAX_CANDIDATES ? [] : spelling({ id: 'acquire', test: maySendAcquire });
  // Most unpaired commands are cache deletes, which do not justify following a key through constants.
  const isLockLike = acts.some(({ words, names }) => hasLockWord([words, ...names].join(' ')));
  const files = isLockLike ? findKeyFiles(model, pattern, file, literalFiles) : literalFiles;
  return [...new Set([...files, ...acquirers])]
    .filter((path) => path !== file && model.mayContainLock(path))
    .flatMap((path) => readGroups(model, path).filter((group) => group.pattern === pattern));
}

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
