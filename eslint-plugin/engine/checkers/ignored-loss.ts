/** A release or a renewal answers that the lock is lost. Does that change anything? */
import { eventIds } from '../explore/contended-run.js';
import {
  comparesToken,
  countOccurrences,
  hasEffect,
  isPartOfAcquire,
  stepIndexOf,
  wasRefused,
  type KeyContext,
} from '../explore/key-context.js';
import { replySites } from '../explore/reply-flow.js';
import type { Trace } from '../explore/trace.js';
import type { TraceEvent } from '../interpreter/run.js';
import { LIBRARIES } from '../knowledge/libraries.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';

export function checkIgnoredLoss({
  baselineTrace,
  keyState,
  uses,
  skips,
  replay,
  report,
  clear,
}: KeyContext): void {
  for (const use of uses) {
    const { command } = use;
    if (!comparesToken(command) || !hasEffect(use, 'delete', 'extend') || isPartOfAcquire(use, keyState))
      continue;
    const renews = hasEffect(use, 'extend');
    // Work that failed has nothing to take back.
    if (!renews && (baselineTrace.plan.failingCall || isUnused(baselineTrace, keyState, command))) continue;
    if (!renews && skips.has('uncheckedRelease')) continue;
    const lost = replay({ interleaving: { at: command.number, when: 'reportedLost' } });
    const answered = lost.commands[command.number];
    if (!answered || !wasRefused(answered)) continue;
    const seen = renews
      ? ignoresLoss(baselineTrace, lost, stepIndexOf(baselineTrace, command)) &&
        !stopsCommands(baselineTrace, lost, keyState)
      : sameToAll(baselineTrace, lost);
    const way = replySites(command, answered);
    if (!seen) {
      for (const site of way) clear({ defect: 'droppedRenewal', site });
      continue;
    }
    report({
      defect: !renews
        ? 'uncheckedRelease'
        : isLogged(baselineTrace, lost, command)
          ? 'swallowedLoss'
          : 'droppedRenewal',
      // The outermost call whose result still tells the difference: there the answer is dropped.
      site: way.at(-1) ?? command.site,
      faultTrace: lost,
    });
  }
}

/** Whoever gives a lock back at once has done no work that could have taken too long. */
const isUnused = (baselineTrace: Trace, { acquire }: KeyState, release: Command): boolean =>
  stepIndexOf(baselineTrace, acquire) === stepIndexOf(baselineTrace, release) &&
  !baselineTrace.events
    .slice(acquire.eventIndex + 1, release.eventIndex)
    .some(({ kind, site }) => kind === 'call' || (kind === 'command' && site !== acquire.site));

/** `getRedis()` is no work. */
const fetchesClient = ({ kind, name }: TraceEvent): boolean =>
  kind === 'call' && /\bget\w*(?:redis|client)$/i.test(name);

const isTelling = (event: TraceEvent): boolean => event.kind !== 'log' && !fetchesClient(event);

/** Does a library say it by an error, and that ends in a log? */
const isLogged = (baselineTrace: Trace, lost: Trace, { library }: Command): boolean => {
  if (!LIBRARIES.some(({ name, lost: how }) => name === library && how === 'throws')) return false;
  const [before, after] = [baselineTrace, lost].map(
    ({ events }) => new Set(events.flatMap(({ kind, id }) => (kind === 'log' ? [id] : []))),
  );
  return [...(after ?? [])].some((id) => !id.startsWith('lost') && !before?.has(id));
};

/** Whoever writes a lost release to a log has heard it: there is no work left to stop. */
const sameToAll = (baselineTrace: Trace, lost: Trace): boolean => {
  const [before, after] = [baselineTrace, lost].map(({ events }) =>
    events.map(({ kind, id }) => `${kind} ${id}`).join(),
  );
  return before === after;
};

/** What the request does to other keys is work, too. */
function stopsCommands(baselineTrace: Trace, lost: Trace, { symbolicKey }: KeyState): boolean {
  const isWork = ({ activation, effects }: Command): boolean =>
    !activation.background && effects.every(({ key }) => symbolicKeyOf(key) !== symbolicKey);
  return lost.commands.filter(isWork).length < baselineTrace.commands.filter(isWork).length;
}

/** Nothing happens that would not have happened anyway, and no work is left out. */
function ignoresLoss(baselineTrace: Trace, lost: Trace, stage: number): boolean {
  const [before, after] = [count(baselineTrace, stage), count(lost, stage)];
  for (const [id, times] of after) if ((before.get(id) ?? 0) < times) return false;
  for (const [id, times] of before) if (id.startsWith('call') && (after.get(id) ?? 0) < times) return false;
  return true;
}

const count = ({ events, stepResults }: Trace, stage: number): Map<string, number> =>
  countOccurrences(eventIds(events.slice(...(stepResults[stage]?.events ?? [])).filter(isTelling)));
