/** Finds the files that hold the other half of a file's locks, whether or not either imports the other. */
import type { CrossFileFacts } from 'lockproof-engine';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { groupCommands } from '../locks/groups.js';
import type { OpenFile } from '../open-file.js';
import { attempt } from './errors.js';
import { findKeyFiles, findLiteralFiles } from './key-search.js';
import type { ProjectModel } from './model.js';
import { pairGroups, type FileGroup, type Partners } from './pairing.js';

/** Maximum files analysed per key. */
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
  // Most unpaired commands are cache deletes, which do not justify following a key through constants.
  const isLockLike = acts.some(({ words, names }) => hasLockWord([words, ...names].join(' ')));
  return (isLockLike ? findKeyFiles : findLiteralFiles)(model, pattern, file)
    .filter((path) => path !== file && model.mayContainLock(path))
    .sort((a, b) => sharedPrefixLength(b, file) - sharedPrefixLength(a, file))
    .slice(0, MAX_CANDIDATES)
    .flatMap((path) => readGroups(model, path).filter((group) => group.pattern === pattern));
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

function sharedPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
