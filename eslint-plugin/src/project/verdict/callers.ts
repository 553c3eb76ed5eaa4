/** A helper's own file may not show that its key is a lock. A caller that acquires, works and releases through it does. */
import { blameSite, comparesToken } from 'lockproof-engine';
import { hasLockWord, isMarkerWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { untracked } from 'lockproof-engine/reads';
import type { LockCall, Locks } from '../../locks/index.ts';
import { isInvocation } from '../../semantic/syntax/functions.ts';
import type { Node } from '../../support/types.ts';
import { attempt } from '../../workspace/errors.ts';
import { stored } from '../../workspace/stored.ts';
import { listFilesNaming } from '../helpers/naming-files.ts';
import { idOfLocation } from './fragments.ts';
import type { Model, OpenFile } from '../interfaces.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { locate } from '../../semantic/sources.ts';
import type { Location } from '../records/index.ts';

/** The sites of the file's unconfirmed locks, and of its halves of locks, that a caller in another file confirms. */
export function findConfirmedByCallers(model: Model, file: OpenFile): Set<Node> {
  const candidates = file.settings.imports ? listCandidates(file.localLocks()) : [];
  const isConfirmed = ({ calls, entry }: Candidate): boolean => {
    const names = calls.flatMap(
      ({ call, isSentElsewhere, names: [sender] }) =>
        (isSentElsewhere ? placeOf(call).names.at(-1) : sender) ?? [],
    );
    const blamed = calls.at(-1);
    const location = blamed && locate(blamed.call);
    if (!location || names.length < calls.length) return false;
    if (names.some((name) => isMarkerWord(name) && !hasLockWord(name))) return false;
    // One caller is enough, and a short one is the cheapest to analyse.
    const direct = names
      .map((name) => listFilesNaming(blamed.call, name))
      .reduce((common, paths) => common.filter((path) => paths.includes(path)));
    return (direct.length === 0 && entry ? listFilesNaming(blamed.call, entry) : direct)
      .filter(file.project.isChecked)
      .sort((a, b) => untracked(() => model.readCode(a).length - model.readCode(b).length))
      .some((path) => listConfirmedSites(model, path).map(idOfLocation).includes(idOfLocation(location)));
  };
  return new Set(candidates.filter(isConfirmed).map(({ site }) => site));
}

interface Candidate {
  /** The command to confirm. */
  readonly site: Node;
  /** The acquire and the release, or the one of them that this file has. */
  readonly calls: readonly LockCall[];
  /** The outermost function on the way to it, which is all that the callers of a private helper name. */
  readonly entry?: string | undefined;
}

function listCandidates({ locks, undecided, unpaired }: Locks): Candidate[] {
  const doubtful = [...locks, ...undecided].filter(({ confidence }) => confidence !== 'confirmed');
  return [
    ...doubtful.flatMap(({ acquire, releases, commands: [first] }) => {
      const calls = [acquire, releases[0]].filter((call) => !!call);
      // A half that spells its key is paired by that key.
      const needsCaller = calls.length === 2 || calls[0]?.pattern === null;
      return first && needsCaller ? { site: first.command.site, calls } : [];
    }),
    // The DEL of a function that is not named as a release is reported at its caller.
    ...unpaired.deletes.flatMap(({ command, lockCall }) =>
      lockCall.pattern === null && (lockCall.compares || isReleaseName(lockCall.names[0]))
        ? {
            site: command.site,
            calls: [lockCall],
            entry: placeOf(command.callStack.findLast(isInvocation) ?? command.site).names.at(-1),
          }
        : [],
    ),
  ];
}

/** Where a defect of each command of a file's confirmed locks would be reported. */
const listConfirmedSites = stored('confirmed sites', (model: Model, path: string): Location[] => {
  const locks = attempt(() => model.open(path)?.localLocks().locks ?? []);
  return (
    (locks instanceof Error ? [] : locks)
      .flatMap(({ confidence, commands }) => (confidence === 'confirmed' ? commands : []))
      // An unchecked compare-and-delete is reported at the command itself, even in a helper that only forwards the key.
      .flatMap(({ command, effect }) => [
        blameSite(command, effect.key),
        ...(comparesToken(command) ? [command.site] : []),
      ])
      .flatMap((site) => locate(site) ?? [])
  );
});
