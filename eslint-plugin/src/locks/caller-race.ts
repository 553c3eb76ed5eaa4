/** The race that a helper's defect causes for one caller, with that caller's key, TTL and lines. */
import { contains } from 'lockproof-engine/syntax';
import type { Node, Range } from '../support/types.ts';
import type { Locks } from './index.ts';
import type { LockOutline } from './outline-steps.ts';
import { outlineOf } from './outline.ts';
import type { LockRace } from './race-diagram.ts';
import { raceOf } from './race.ts';

export interface CallerRace {
  readonly race: LockRace;
  readonly outline: LockOutline;
}

/** The races that a defect causes at the calls of one file. A call has none unless the runs of its lock show the defect. */
export function listCallerRaces(
  { locks }: Locks,
  program: Node,
  defect: string,
): { readonly range: Range; readonly own: CallerRace }[] {
  const races = new Map<Node, CallerRace>();
  for (const lock of locks) {
    const calls = new Set(lock.commands.flatMap(({ command }) => command.callStack));
    const sites = [...calls].filter((site) => contains(program, site));
    for (const sighting of lock.sightings.filter((each) => each.defect === defect))
      for (const site of sites.filter((each) => !races.has(each))) {
        const race = raceOf({ ...sighting, site }, lock);
        // The offsets of a statement in the helper's script mean nothing in this file.
        const steps = race?.steps.map((step) =>
          step.isHarm && sighting.range ? { ...step, range: site.range } : step,
        );
        if (race && steps) races.set(site, { race: { ...race, steps }, outline: outlineOf(lock) });
      }
  }
  return Array.from(races, ([{ range }, own]) => ({ range, own }));
}
