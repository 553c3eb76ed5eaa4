/** What the runs of a helper's callers have shown, as plain records that outlive the callers' syntax trees. */
import { meetsKey, type Command, type Finding, type Sighting } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import { findFile, textOf } from '../../semantic/sources.ts';
import type { Node, Span } from '../../support/types.ts';
import { attempt } from '../../workspace/errors.ts';
import { stored } from '../../workspace/stored.ts';
import { modelOf } from '../cache/source-file.ts';
import { listUserFiles } from '../helpers/uses.ts';
import type { Model, OpenFile } from '../interfaces.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';

export interface Sighted<Place = string> extends Pick<Finding, 'confidence' | 'defect'> {
  /** The id of the place in a helper that has to change. */
  readonly home: Place | undefined;
  readonly fault: NonNullable<Finding['details']>['fault'] | undefined;
  readonly values: WrittenValues;
  /** True if the key has a TTL. */
  readonly expires: boolean;
}

/** The stored and the compared value of a release that never matches, as the code spells them. */
export type WrittenValues = readonly (string | null)[];

export const spellValues = ({ values }: Finding): WrittenValues =>
  [values?.stored, values?.compared].map((node) => (node ? textOf(node) : null));

export interface CallerRun<Place = string> {
  /** The ids of the calls that lead to the commands of the caller's lock, in all files. */
  readonly through: readonly Place[];
  readonly sightings: readonly Sighted<Place>[];
  readonly ttlMs: number | null;
}

const placeOf = (node: Node): Span => ({ path: findFile(node)?.path ?? '', range: node.range });

const idOfPlace = ({ path, range }: Span): string => `${path} ${range.join()}`;

/** The same for the nodes of two parses of a file. */
export const idOfNode = (node: Node): string => idOfPlace(placeOf(node));

const withIds = ({ through, sightings, ttlMs }: CallerRun<Span>): CallerRun => ({
  through: through.map(idOfPlace),
  sightings: sightings.map((each) => ({ ...each, home: each.home && idOfPlace(each.home) })),
  ttlMs,
});

export const describeRun = (lock: FileLock): CallerRun => withIds(recordRun(lock));

/** The stored form of a run. The cache shifts a span after an edit, but not the position in an id. */
function recordRun({ commands, sightings, ttl }: FileLock): CallerRun<Span> {
  return {
    through: [...new Set(commands.flatMap(({ command }) => command.callStack))].map(placeOf),
    ttlMs: ttl?.ms ?? null,
    sightings: sightings.map((sighting) => {
      const { defect, confidence, home, details, keyState } = sighting;
      return {
        defect,
        confidence,
        home: home && placeOf(home),
        fault: details?.fault,
        values: spellValues(sighting),
        expires: !!keyState.expiry,
      };
    }),
  };
}

/** The caller may use the same helper for other keys, so a command on the lock's key is preferred. */
export function findCommand({ site, keyState, baselineTrace, faultTrace }: Sighting): Command | undefined {
  const sent = [...baselineTrace.commands, ...(faultTrace?.commands ?? [])].filter(({ callStack }) =>
    callStack.includes(site),
  );
  return sent.find((command) => meetsKey(command, keyState)) ?? sent[0];
}

const listRuns = stored('runs of callers', (model: Model, path: string): CallerRun<Span>[] => {
  const locks = attempt(
    () => (model.files.mayContainLock(path) ? model.open(path) : null)?.locks().locks ?? [],
  );
  return (locks instanceof Error ? [] : locks).filter(({ acquire }) => acquire).map(recordRun);
});

/** The locks of the other files that use a function around one of the calls. */
export function listRunsOfUsers(file: OpenFile, calls: readonly Node[]): CallerRun[] {
  const users = [...new Set(file.settings.imports ? calls : [])]
    .filter((call) => findFile(call)?.path === file.path)
    .flatMap((call) => functionsAround(call).flatMap((fn) => listUserFiles(fn)));
  return [...new Set(users)]
    .filter(file.project.isChecked)
    .flatMap((path) => listRuns(modelOf(file), path).map(withIds));
}

/** The calls that lead to a lock's acquire. */
export const listAcquireCalls = ({ acquire, commands }: FileLock): Node[] =>
  commands.flatMap(({ command: { callStack } }) =>
    acquire && callStack.includes(acquire.call) ? callStack : [],
  );

/** The locks of other files that go through the acquire of this one. */
export const listCallers = (file: OpenFile, lock: FileLock): CallerRun[] =>
  listRunsOfUsers(file, listAcquireCalls(lock)).filter(
    ({ through }) => lock.acquire && through.includes(idOfNode(lock.acquire.call)),
  );
