/** The race that a helper's defect causes for one caller, with that caller's key, TTL and lines. */
import type { Range } from '../support/types.js';
import type { Locks } from './index.js';
import type { LockOutline } from './outline-steps.js';
import { outlineOf } from './outline.js';
import type { LockRace } from './race-diagram.js';
import { raceOf } from './race.js';

export interface CallerRace {
  readonly race: LockRace;
  readonly outline: LockOutline;
}

/** @param call the range of a call of the helper. Null unless the runs of that call's lock show the defect. */
export function findCallerRace({ locks }: Locks, call: Range, defect: string): CallerRace | null {
  for (const lock of locks) {
    const site = lock.commands
      .flatMap(({ command }) => command.callStack)
      .find(({ range }) => range[0] === call[0] && range[1] === call[1]);
    if (!site) continue;
    for (const sighting of lock.sightings.filter((each) => each.defect === defect)) {
      const race = raceOf({ ...sighting, site }, lock);
      // The offsets of a statement in the helper's script mean nothing in this file.
      const steps = race?.steps.map((step) =>
        step.isHarm && sighting.range ? { ...step, range: site.range } : step,
      );
      if (race && steps) return { race: { ...race, steps }, outline: outlineOf(lock) };
    }
  }
  return null;
}
