/** A helper's own file cannot tell a `return` that leaks the lock from one that hands it over. The runs of its callers can. */
import { listHandovers } from 'lockproof-engine';
import { functionAround } from 'lockproof-engine/syntax';
import { locate } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { listUserFiles } from './uses.ts';

/** By the offset of a `return` that keeps a lock: for each run of another file that takes it, whether that run releases the lock. */
export function findReleasesByCallers(file: OpenFile): Map<number, boolean[]> {
  if (!file.settings.imports || file.language) return new Map();
  const { sightings, bases } = file.localLocks().analysis;
  const exits = [
    ...sightings.filter(({ defect }) => defect === 'leavesLocked'),
    ...bases.filter(({ name }) => name === 'callerReleases'),
  ].flatMap(({ site }) => (site.type === 'ReturnStatement' ? site : []));
  return new Map(
    [...new Set(exits)].flatMap((exit) => {
      const releases = listReleasesAfter(exit, file);
      return releases.length > 0 ? [[exit.range[0], releases]] : [];
    }),
  );
}

function listReleasesAfter(exit: Node, file: OpenFile): boolean[] {
  const helper = functionAround(exit);
  const isExit = (other: Node): boolean =>
    other.range[0] === exit.range[0] && locate(other)?.path === file.path;
  return (helper ? listUserFiles(helper, { onlyCalls: true }) : [])
    .filter((path) => !file.project.isTest(path) && file.project.isChecked(path))
    .flatMap((path) => file.open(path)?.localLocks().analysis.traces ?? [])
    .flatMap(listHandovers)
    .flatMap((handover) => (isExit(handover.exit) ? handover.isReleased : []));
}
