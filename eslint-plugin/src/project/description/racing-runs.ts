/** Finds the runs in which the callers of a shared helper race. */
import {
  areReadAlike,
  commonCall,
  isAcquiredElsewhere,
  listFaultyCommands,
  type Command,
  type KeyState,
  type Sighting,
} from 'lockproof-engine';
import { contains, functionName } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import { fileOf, projectOf } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { findTracedUses, type JavaScriptUse } from './uses/index.ts';
import { withoutTokenBranches } from './uses/token-check.ts';

/** A run in which a lock lacks a token of its own, with the file that was analysed. */
export interface RacingRun {
  readonly file: OpenFile;
  readonly lock: FileLock;
  readonly sighting: Sighting;
}

/** Callers may reach a helper through this many files that only wrap it. */
const MAX_WRAPPING_FILES = 3;

/**
 * The runs that have a defect at or below a call: first those of its own file, then those of its callers' files.
 * @param preferred a file whose runs come before all others, so that a search for one of them analyses no other caller
 */
export function* listRacingRuns(origin: OpenFile, call: Node, preferred?: string): Generator<RacingRun> {
  const first = preferred === undefined ? null : origin.open(preferred);
  if (first) yield* listRunsIn(first, call);
  const seen = new Set([preferred]);
  const climbed = new Set<Node>();
  for (let level = [call], depth = 0; depth <= MAX_WRAPPING_FILES + 1; depth++) {
    const unserved: Node[] = [];
    for (const [path, calls] of Map.groupBy(level, (node) => fileOf(node).path)) {
      const file = path === origin.path ? origin : origin.open(path);
      const runs = file ? listRunsIn(file, call) : [];
      if (!seen.has(path)) yield* runs;
      seen.add(path);
      unserved.push(...calls.filter((one) => !runs.some((run) => holdsLockAround(run, one))));
    }
    const functions = unserved.flatMap(functionsAround).filter((fn) => !climbed.has(fn) && functionName(fn));
    for (const fn of functions) climbed.add(fn);
    level = [...new Set(functions)]
      .map((fn) => callersOf(fn))
      .flatMap(({ calls, possible }) => [
        ...calls,
        ...possible.filter((node) => projectOf(node).isChecked(fileOf(node).path)),
      ]);
  }
}

/** A run that starts with the key held has no acquire of its own, so its function is only the release. */
const holdsLockAround = ({ lock, sighting: { keyState } }: RacingRun, call: Node): boolean =>
  !isAcquiredElsewhere(keyState) &&
  lock.commands.some(({ command, effect }) => {
    const fn =
      effect.keyState === keyState && effect.kind === 'delete' && commonCall(keyState.acquire, command)?.fn;
    return fn && contains(fn, call);
  });

const stackIdOf = ({ callStack }: Command): string => callStack.map(({ range }) => range[0]).join();

const listRunsIn = (file: OpenFile, call: Node): RacingRun[] =>
  file.locks().locks.flatMap((lock) => {
    const sightings = lock.sightings.filter(
      (sighting) =>
        sighting.keyState.acquire.library === null &&
        !isAcquiredElsewhere(sighting.keyState) &&
        listFaultyCommands(sighting).some(({ callStack }) => callStack.includes(call)),
    );
    const perAcquire = distinct(sightings, ({ keyState }) => stackIdOf(keyState.acquire));
    return perAcquire.map((sighting) => ({ file, lock, sighting }));
  });

const sharesAcquire = ({ sighting }: RacingRun, keyState: KeyState | null): boolean =>
  !!keyState && stackIdOf(keyState.acquire) === stackIdOf(sighting.keyState.acquire);

/** The defects of all runs that acquire through the same calls. */
export const listSightings = (run: RacingRun): Sighting[] =>
  run.lock.sightings.filter(({ keyState }) => sharesAcquire(run, keyState));

/** The uses that those runs have reached. A search for them would follow the keys of all callers, again after each has moved. */
export function findUsesOfRun(run: RacingRun): JavaScriptUse[] {
  const { lock, sighting } = run;
  const sent = lock.commands.filter(({ effect }) => sharesAcquire(run, effect.keyState));
  const faulty = listSightings(run)
    .flatMap(listFaultyCommands)
    .flatMap((command) => command.effects.map((effect) => ({ command, effect })))
    .filter(({ effect }) => effect.keyState && areReadAlike(effect.keyState, sighting.keyState));
  const traced = distinct([...sent, ...faulty], ({ command }) => stackIdOf(command));
  return withoutTokenBranches(findTracedUses(lock, traced));
}
