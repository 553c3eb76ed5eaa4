/**
 * Describes one request of a shared helper: the calls from the function that holds the lock down to the commands. It starts from a run
 * of that function, so it needs no knowledge of the helper's other callers.
 */
import {
  commonCall,
  isAcquiredElsewhere,
  isTokenDefect,
  listFaultyCommands,
  type Command,
  type KeyState,
  type Sighting,
} from 'lockproof-engine';
import { contains, functionName } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.js';
import type { OpenFile } from '../open-file.js';
import { functionsAround } from '../../semantic/ast.js';
import { targetOf } from '../../semantic/definitions.js';
import { findTokenBranch } from '../../semantic/optional-token.js';
import { IMPORTS, PROJECT } from '../../semantic/reach.js';
import { callersOf } from '../../semantic/references.js';
import { fileOf, findFile, nodesIn, projectOf, sourceOf, textOf } from '../../semantic/sources.js';
import { distinct, groupBy } from '../../support/groups.js';
import { lazy, once } from '../../support/once.js';
import type { CallExpression, FunctionNode, Node } from '../../support/types.js';
import { RouteRecord } from './sites/record.js';
import { findRequests } from './sites/requests.js';
import { chainOf, connect, isAcquire, pairedSitesOf, type Site } from './sites/index.js';
import { findTracedUses, type JavaScriptUse } from './uses/index.js';

/** A run in which a lock lacks a token of its own, with the file that was analysed. */
export interface RacingRun {
  readonly file: OpenFile;
  readonly lock: FileLock;
  readonly sighting: Sighting;
}

export interface LockRequest extends RacingRun {
  /** The calls in the function that holds the lock. */
  readonly sites: readonly Site[];
  readonly acquire: Site;
  /** True if the runs show that the stored value differs between acquisitions. */
  readonly isUnique: boolean;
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
    for (const [path, calls] of groupBy(level, (node) => fileOf(node).path)) {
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
  keyState.acquire.number >= 0 &&
  lock.commands.some(({ command, effect }) => {
    const fn =
      effect.keyState === keyState && effect.kind === 'delete' && commonCall(keyState.acquire, command)?.fn;
    return fn && contains(fn, call);
  });

const stackIdOf = ({ acquire }: KeyState): string => acquire.callStack.map(({ range }) => range[0]).join();

const listRunsIn = (file: OpenFile, call: Node): RacingRun[] =>
  file.locks().locks.flatMap((lock) => {
    const sightings = lock.sightings.filter(
      (sighting) =>
        sighting.keyState.acquire.library === null &&
        !isAcquiredElsewhere(sighting.keyState) &&
        listFaultyCommands(sighting).some(({ callStack }) => callStack.includes(call)),
    );
    return distinct(sightings, ({ keyState }) => stackIdOf(keyState)).map((sighting) => ({
      file,
      lock,
      sighting,
    }));
  });

/** The findings of a helper and of its callers all ask for the same requests. They are kept until any file changes. */
const descriptionsOf = once(() => new WeakMap<Sighting, () => LockRequest | null>());

/** Null if no function both acquires and releases the lock. */
export function describeRequest(run: RacingRun): LockRequest | null {
  const known = descriptionsOf(run.file.project.generation());
  const describe = known.get(run.sighting) ?? lazy(() => findRequestOf(run));
  known.set(run.sighting, describe);
  return describe();
}

function findRequestOf(run: RacingRun): LockRequest | null {
  const { file, lock, sighting } = run;
  const isOwn = (keyState: KeyState | null): boolean =>
    !!keyState && stackIdOf(keyState) === stackIdOf(sighting.keyState);
  const sightings = lock.sightings.filter(({ keyState }) => isOwn(keyState));
  const traced = distinct(
    [
      ...lock.commands.filter(({ effect }) => isOwn(effect.keyState)),
      ...sightings
        .flatMap(listFaultyCommands)
        .flatMap((command) =>
          command.effects
            .filter((effect) => effect.keyState?.pattern === sighting.keyState.pattern)
            .map((effect) => ({ command, effect })),
        ),
    ],
    ({ command }) => command.callStack.map(({ range }) => range[0]).join(),
  );
  const uses = withoutTokenBranches(findTracedUses(lock, traced));
  const search = {
    reach: PROJECT,
    record: new RouteRecord(file),
    callsOf: listNearbyCalls(traced.map(({ command }) => command)),
  };
  const acquire = findRequests(uses, search)
    .filter(isAcquire)
    .flatMap(pairedSitesOf)
    .findLast((site) =>
      chainOf(site).every(({ call }) => sighting.keyState.acquire.callStack.includes(call)),
    );
  if (!acquire) return null;
  const sites = connect([acquire], ({ partners }) => partners);
  return { ...run, sites, acquire, isUnique: !sightings.some(({ defect }) => isTokenDefect(defect)) };
}

/** A helper's branch for a token needs no change. Its blind twin stands for both. */
export function withoutTokenBranches(uses: readonly JavaScriptUse[]): JavaScriptUse[] {
  const twins = uses.flatMap(({ call }) => findTokenBranch(call)?.calls ?? []);
  return uses.filter(({ call }) => !twins.includes(call));
}

/** The calls of a function in the code that the runs went through, also on the paths that they did not take. */
function listNearbyCalls(commands: readonly Command[]): (fn: FunctionNode) => CallExpression[] {
  const targets = new Map<Node, FunctionNode>();
  for (const { activation } of commands)
    for (let at: Command['activation'] | null = activation; at; at = at.caller)
      if (at.fn && at.site && !at.repeat) targets.set(at.site, at.fn);
  const traced = commands
    .flatMap(({ callStack }) => callStack)
    .filter((call) => call.type === 'CallExpression')
    .filter(findFile);
  const files = new Set(traced.map(fileOf));
  const regions = new Set<Node>(traced.map((call) => functionsAround(call).at(-1) ?? sourceOf(call).ast));
  const reach = { ...IMPORTS, opens: (path: string) => [...files].some((file) => file.path === path) };
  const calls: CallExpression[] = [];
  for (const region of regions)
    for (const call of nodesIn(region).filter((node) => node.type === 'CallExpression')) {
      // An injected receiver may be known only from a run, through another call with the same callee.
      const twin = traced.find(
        (other) => contains(region, other) && textOf(other.callee) === textOf(call.callee),
      );
      const fn = targets.get(call) ?? (twin && targets.get(twin)) ?? targetOf(call.callee, reach);
      if (!fn) continue;
      targets.set(call, fn);
      calls.push(call);
      if (findFile(fn)) regions.add(functionsAround(fn).at(-1) ?? fn);
    }
  const byTarget = groupBy([...new Set(calls)], (call) => targets.get(call));
  return (fn) => byTarget.get(fn) ?? [];
}
