/** The two runs behind a violation, and the unread code that can tell them apart. */
import { tracked } from '../../caches.ts';
import type { Trace } from '../../explore/trace.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import type { Branch } from '../../interpreter/run.ts';
import { restsOn, somePart, type Guess, type Value } from '../../interpreter/values.ts';
import type { Fact } from '../../knowledge/facts.ts';
import { runContended } from '../../lock/contended-run.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { listWork, mayChangeData } from '../../lock/work.ts';
import type { Witness } from '../context.ts';
import { isAwaitedChange } from '../excludes/refusal.ts';
import { listReachable } from './handed-functions.ts';

export interface Runs extends Required<Omit<Witness, 'facts'>> {
  readonly lock: KeyOnPath;
}

export function completeWitness(fact: Fact, lock: KeyOnPath, witness: Witness): Runs {
  const isRefused = fact === 'refusalIgnored';
  const {
    usual = lock.baselineTrace,
    faulted = isRefused ? runContended(lock).trace : usual,
    refusal = -1,
    operands = [],
  } = witness;
  const offence = witness.offence ?? (isRefused ? findFirstChange(lock, usual, faulted) : Infinity);
  return { lock, usual, faulted, offence, refusal, operands };
}

/** The index of the first change that a refused request makes just as the holder does. No later guard can undo it. */
function findFirstChange({ keyState }: KeyOnPath, usual: Trace, refused: Trace): number {
  const attempt = refused.commands[keyState.acquire.number];
  if (!attempt) return Infinity;
  const informed = listInformed(refused, usual);
  const ofHolder = usual.events.slice(keyState.acquire.eventIndex, countExactEvents(usual));
  const ofRefused = new Set(refused.events.slice(attempt.eventIndex).map(({ site }) => site));
  // A cut run does not show where the holder's section ends. So only its calls up to the first that the refusal skips count.
  const skipped = ofHolder.findIndex(({ kind, site }) => kind === 'call' && !ofRefused.has(site));
  const shared = usual.run.isTruncated ? ofHolder.slice(0, skipped < 0 ? undefined : skipped) : usual.events;
  const change = listWork(refused, attempt, keyState).find(
    (work) =>
      work.start > attempt.eventIndex &&
      isAwaitedChange(work) &&
      mayChangeData(work) &&
      shared.some(({ site }) => site === work.site) &&
      informed.every(({ site }) => site !== work.site),
  );
  return change?.start ?? Infinity;
}

/**
 * The guesses about code that gets other inputs in one run than in the other. The runs differ only in a reply of Redis, so such code
 * has been told of that reply, in whatever form: as `!isHeld`, as a missing token, or as the status that a helper has chosen.
 */
export function listInformed({ run }: Trace, other: Trace): Guess[] {
  return run.guesses.filter((guess) => {
    const isAtSamePlace = ({ kind, site, activation }: Guess): boolean =>
      site === guess.site && kind === guess.kind && activation.site === guess.activation.site;
    const twins = other.run.guesses.filter(isAtSamePlace);
    const twin = twins[run.guesses.filter(isAtSamePlace).indexOf(guess)] ?? twins.at(-1);
    // The other run has had nothing to relay, because its acquire threw, waited or returned undefined.
    if (!twin) return guess.kind === 'relay' && other.run.guesses.some(({ site }) => site === guess.site);
    return describeInputs(guess) !== describeInputs(twin);
  });
}

/** The guesses that only one run makes. Their code knows of the reply too, as in `if (!isHeld) conflict()`. */
export const listExclusive = ({ run }: Trace, other: Trace): Guess[] =>
  run.guesses.filter((guess) => other.run.guesses.every(({ site }) => site !== guess.site));

/** At the step limit the running code throws, so the later events are only those of its error handlers. */
export const countExactEvents = ({ run, events }: Trace): number => run.cutAt ?? events.length;

const MAX_DEPTH = 4;

/** Leaves out the ids of symbolic values, which change with each round of a loop. */
const describeInputs = tracked((guess: Guess): string => {
  const { kind, site } = guess;
  const parts: string[] = [];
  const note = (part: Value): boolean => {
    parts.push(
      part.kind === 'constant' || part.kind === 'reply'
        ? part.id
        : part.kind === 'fresh'
          ? part.by
          : part.kind,
    );
    return false;
  };
  // An awaited call may wait for each promise that it can reach. Any other call learns the outcome later, in a relay.
  const mayWait = kind === 'result' || (kind === 'call' && promiseUseOf(site) === 'awaited');
  const open = (part: Value): Iterable<Value> | null =>
    mayWait && part.kind === 'promise' ? [part.value] : listContents(part);
  for (const input of [...listReachable(guess), ...listAssigned(guess)])
    somePart(input, note, open, MAX_DEPTH);
  return parts.join();
});

/** What the request stores in an input that it knows nothing else of, as in `context.isHeld = reply; verify(context)`. */
function listAssigned({ activation, inputs }: Guess): Value[] {
  const holders = inputs.filter(isArgument);
  return [...activation.run.expandos].flatMap(([place, value]) =>
    holders.some(({ id }) => place.includes(`${id}.`)) ? value : [],
  );
}

function listContents(value: Value): Iterable<Value> | null {
  if (value.kind === 'object') return value.properties.values();
  if (value.kind === 'list') return value.items;
  if (value.kind === 'template') return value.parts;
  // A field of a service says nothing about the service's other fields.
  return value.kind === 'unknown' && value.origin !== 'field' && value.origin !== 'state' ? value.from : null;
}

export const listBranchesOn = (guess: Guess, { run }: Trace): Branch[] =>
  run.branches.filter(({ condition }) => restsOn(condition, guess));
