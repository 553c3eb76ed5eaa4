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

/** Heuristic: an operator's script deletes a lock on purpose. */
export const isOperatorScript = (path: string): boolean => /[\\/]scripts[\\/][^\\/]+$/.test(path);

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
  pairGroups(
    model.derive('groups', file.path, () => listGroups(file)),
    (pattern, { acts }) => {
      // Most unpaired commands are cache deletes, which do not justify following a key through constants.
      const isLockLike = acts.some(({ words, names }) => hasLockWord([words, ...names].join(' ')));
      return (isLockLike ? findKeyFiles : findLiteralFiles)(model, pattern, file.path)
        .filter((path) => path !== file.path && model.mayContainLock(path))
        .sort((a, b) => sharedPrefixLength(b, file.path) - sharedPrefixLength(a, file.path))
        .slice(0, MAX_CANDIDATES)
        .flatMap((path) => readGroups(model, path).filter((group) => group.pattern === pattern));
    },
  );

const listGroups = ({ path, localLocks }: OpenFile): FileGroup[] =>
  groupCommands(localLocks())
    .filter(({ acts }) => acts[0]?.role === 'acquire' || !isOperatorScript(path))
    .map((group) => ({ ...group, file: path }));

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
