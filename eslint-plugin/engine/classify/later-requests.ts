/** Finds the requests that come to a key after the one that has acquired it, and runs each as the key's owner. */
import { callStack, enclosingHandler, entryCallOf, isSharedTask } from '../explore/call-stack.ts';
import { execute } from '../explore/execute.ts';
import { callerNames } from '../explore/names.ts';
import { flipBranch } from '../explore/plan.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import { isSettled, readComparison, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { identifiersIn } from '../interpreter/facts.ts';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.ts';
import { isCancellationName, isReleaseName, isStopName } from '../knowledge/vocabulary.ts';
import { isSameKey } from '../lock/key.ts';
import { tracesWithKey } from '../lock/trace-index.ts';
import { listKeyUses, type KeyUse } from '../lock/uses.ts';
import { analyzeScript } from '../lua/standalone/analyze.ts';
import { modelMayMatch, patternOf } from '../models/redis/keys.ts';
import {
  isAcquiredElsewhere,
  type Command,
  type Effect,
  type KeyState,
  type PreheldKey,
} from '../models/redis/server.ts';
import { nodesWithin } from '../syntax.ts';

export interface LaterRequest {
  /** The run in which the key is still the owner's. */
  readonly trace: Trace;
  readonly keyState: KeyState;
  /** Its first command that names the key, and all of its commands from there on. */
  readonly first: Command;
  readonly commands: readonly Command[];
  readonly uses: readonly KeyUse[];
}

type Key = Pick<KeyState, 'key' | 'pattern' | 'symbolicKey'>;

/** The branches of one entry that are steered to, such as the cases of a dispatcher. */
const MAX_BRANCHES = 8;

/** True for a key that is made of a missing value, such as `seat:undefined`, or of something that is no text at all. */
export const isBlankKey = (key: Value): boolean =>
  /(?:^|\W)(?:undefined|null|false)$/.test(patternOf(key)) ||
  [key, ...leavesOf(key)].some(({ kind }) => kind === 'object' || kind === 'function');

/** A script or a library may be given the key in a place where it has no effect. */
export const findKey = ({ args, effects, library, name }: Command, key: Key): Value | undefined =>
  [...effects.map((effect) => effect.key), ...(name === 'eval' || library ? args : [])]
    .flatMap((value) => (value.kind === 'list' ? value.items : value))
    .find((value) => isSameKey(value, key)) ??
  (effects.some(
    (effect) =>
      isBlankKey(effect.key) && key.pattern !== '*' && modelMayMatch(key.pattern, patternOf(effect.key)),
  )
    ? key.key
    : undefined);

/** The outermost later requests among a file's entries. */
export function listLaterRequests(traces: readonly Trace[], key: Key): LaterRequest[] {
  const defaults = traces.filter(({ plan }) => !plan.branchOverrides && !plan.goal && !plan.failingCall);
  const requests = defaults
    .filter(({ commands }) => commands.some((command) => findKey(command, key)))
    .flatMap((trace) => listBranches(trace, key));
  const runs = [...requests.map(({ trace }) => trace), ...tracesWithKey(traces, key.pattern)];
  return requests.filter(({ first }) => !isCalledByOther(first, runs));
}

/** True if the entry that sends a command is a mere helper in one of the traces. */
export function isCalledByOther(command: Command, traces: readonly Trace[]): boolean {
  const entry = entryCallOf(command);
  return traces.some(({ commands }) =>
    commands.some((other) => {
      const calls = callStack(other).filter(({ fn }) => fn);
      const root = calls.at(-1);
      // An entry is called at its own node, unlike the same function when top-level code passes it on.
      const isOtherRoot = root?.fn !== entry?.fn || (root?.site !== root?.fn && entry?.site === entry?.fn);
      return isOtherRoot && calls.some(({ fn }) => fn === entry?.fn);
    }),
  );
}

/** The default path of an entry, and those to its other calls that may lead to the key. */
function listBranches(trace: Trace, key: Key): LaterRequest[] {
  const { context, plan } = trace;
  const found = runAsOwner(trace, key);
  const runs = [trace, ...found.map((request) => request.trace)];
  const calls = plan.steps.flatMap((step) =>
    'entry' in step ? nodesWithin(step.entry.node, scanOf(context).relevantCalls) : [],
  );
  for (const exit of calls) {
    if (runs.length > 2 * MAX_BRANCHES || runs.some(({ run }) => run.reachedCalls.has(exit))) continue;
    const steered = execute(context, { ...plan, exit });
    const others = runAsOwner(steered, key).filter((request) => request.trace.run.reachedCalls.has(exit));
    runs.push(steered, ...others.map((request) => request.trace));
    found.push(...others);
  }
  return found;
}

/** The requests of a run that name the key without acquiring it. There are several if one function registers all routes. */
export function runAsOwner(trace: Trace, key: Key): LaterRequest[] {
  const { commands, plan, server } = trace;
  const naming = commands.filter(
    (command) => findKey(command, key) && stepIndexOf(trace, command) === plan.steps.length - 1,
  );
  const acquires = naming.filter((command) => server.acquired.some(({ acquire }) => acquire === command));
  return naming
    .filter((command, index) => naming.findIndex((other) => isInSameHandler(other, command)) === index)
    .filter((command) => !acquires.some((acquire) => isStartedWith(command, acquire)))
    .flatMap((command) => {
      const named = findKey(command, key);
      const isHeld = command.effects.some(({ keyState }) => keyState && isSameKey(keyState.key, key));
      const own = !named || isHeld ? trace : passOwnerChecks(trace, { at: command.number, key: named });
      const first = own.commands[command.number];
      const keyState = own.server.acquired.findLast(
        (held) => isSameKey(held.key, key) && held.acquire.number < (isHeld ? command.number : 0),
      );
      if (!first || !keyState) return [];
      const sent = own.commands.slice(first.number).filter((other) => isInSameHandler(other, first));
      const uses = listKeyUses(own, keyState).filter((use) => sent.includes(use.command));
      return { trace: own, keyState, first, commands: sent, uses };
    });
}

/** The token of a key that was acquired elsewhere is unknown, so a run may guess that it is not the owner's. */
function passOwnerChecks({ context, plan }: Trace, preheld: PreheldKey): Trace {
  const trace = execute(context, { ...plan, preheld });
  const token = trace.server.acquired.find(isAcquiredElsewhere)?.value;
  const guess = trace.run.branches.find((branch) => {
    const test = readComparison(branch);
    return token && test?.isEqual === false && test.operands.some((side) => derivesFrom(side, token));
  });
  return guess ? execute(context, flipBranch(trace.plan, guess)) : trace;
}

const isInSameHandler = (a: Command, b: Command): boolean => enclosingHandler(a) === enclosingHandler(b);

/** True for a command of the acquiring request itself, or of a timer that it has started. */
const isStartedWith = (command: Command, acquire: Command): boolean =>
  isInSameHandler(command, acquire) || (command.activation.background && !isSharedTask(command, acquire));

/**
 * Finds a script that is meant as the request's release, and changes nothing. One such as `isOwner` only reads too, but its answer is
 * needed before the work. So this one has to end the request's work, or be sent by a function that stops
 * timers or is named as a release.
 */
export function findIdleScript({ trace, keyState, first, commands }: LaterRequest): Command | undefined {
  const script = commands.findLast((command) => findKey(command, keyState));
  // `DEL ARGV[1]` in place of `DEL KEYS[1]` takes the owner for a key.
  const isIdle = ({ kind, key }: Effect): boolean =>
    kind === 'read' ||
    (kind === 'miss' && !!script?.ownerChecks.some(({ offered }) => offered.id === key.id));
  if (script?.script === undefined || !script.effects.every(isIdle)) return undefined;
  // One that looks for the key in order to requeue its job has a purpose of its own.
  const isRecovery = script.ownerChecks.length === 0 && analyzeScript(script.script).usesData;
  if (isRecovery && !guessesKey(script, keyState)) return undefined;
  const waits = (from: number, to?: number): boolean => trace.events.slice(from, to).some(isSettled);
  const endsWork = waits(first.eventIndex, script.eventIndex) && !waits(script.eventIndex);
  const stopsTimer = callStack(script).some(({ fn }) => fn && identifiersIn(fn).has('clearInterval'));
  const [name] = callerNames(script);
  const isNamed = [isReleaseName, isCancellationName, isStopName].some((test) => test(name));
  return endsWork || (stopsTimer && script === first) || isNamed ? script : undefined;
}

/** True for a script that puts a key together itself, and compares no owner. Whose key that is, is not known. */
export const guessesKey = (script: Command, key: Key): boolean =>
  script.script !== undefined && script.ownerChecks.length === 0 && !findKey({ ...script, effects: [] }, key);
