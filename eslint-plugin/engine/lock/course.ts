/** What the request that acquires a key does on one path: its work, and its release if it has one. */
import { runsAtExit } from '../explore/call-stack.ts';
import { comparesToken } from '../explore/commands.ts';
import { isSameRequest, stepOf } from '../explore/trace-queries.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, somePart, type Value } from '../interpreter/values.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import type { KeyOnPath } from './key-on-path.ts';
import { listMissedDeletes } from './key.ts';
import { containsFreshRandom, inputsOf, listVariableParts } from './stored-value.ts';
import { marksAsDone, triesToRelease } from './uses.ts';
import { listWorkEvents, workUnder } from './work.ts';

/** One path of the acquiring request. */
export interface Course {
  readonly path: KeyOnPath;
  /** The request's own release, whether or not it succeeds. */
  readonly release: Command | undefined;
  /** Its external calls and its commands on other keys, from the acquire to the release or the end. */
  readonly work: readonly TraceEvent[];
  /** The same, after the release. */
  readonly rest: readonly TraceEvent[];
  readonly hasFailed: boolean;
}

export function describeCourse(path: KeyOnPath): Course {
  const { baselineTrace, keyState, uses } = path;
  const { acquire } = keyState;
  const { commands, plan } = baselineTrace;
  const step = stepOf(baselineTrace, acquire);
  // A release that is given the token counts even if it names another key, so that such a mistake makes no hold.
  const release = commands.find(
    (command) =>
      command.number > acquire.number &&
      (uses.some((use) => use.command === command && (triesToRelease(use) || marksAsDone(use, keyState))) ||
        missesWithToken(command, keyState) ||
        deletesRelayedKey(command, keyState)) &&
      isSameRequest(command, acquire, baselineTrace) &&
      !runsAtExit(command),
  );
  const work = workUnder(keyState, baselineTrace, release);
  const rest = release ? listWorkEvents(baselineTrace, keyState, release.eventIndex, step?.events[1]) : [];
  return { path, release, work, rest, hasFailed: !!plan.failingCall || !!step?.threw };
}

const missesWithToken = (command: Command, { value }: KeyState): boolean =>
  containsFreshRandom(value) &&
  comparesToken(command) &&
  command.args.some((arg) => derivesFrom(arg, value)) &&
  command.effects.some(({ keyState }) => !keyState) &&
  command.effects.every(({ kind, keyState }) => !keyState || kind === 'read');

/** True for a delete whose key has gone through code that was not run: `context = await stage(context); release(context.key)`. */
export function deletesRelayedKey(command: Command, { key, pattern }: KeyState): boolean {
  const parts = listVariableParts(key);
  const carriesKey = (given: Value): boolean =>
    parts.every((part) => derivesFrom(given, part) || derivesFrom(part, given));
  const isRelay = (value: Value): boolean =>
    value.kind === 'unknown' && value.origin === 'result' && value.from.some(carriesKey);
  return listMissedDeletes(command, { pattern }).some(
    (effect) => !effect.keyState && somePart(effect.key, isRelay, inputsOf),
  );
}
