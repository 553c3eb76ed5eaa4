/** The last scenario of a leadership: the leader resigns. The key is gone, unless it has become B's. */
import { findUnsentRelease, isNeverMentioned } from '../../checkers/releases/scripts.ts';
import { describeOrder, type Section } from '../../checkers/section/section.ts';
import { hasSameCalls, runsAtExit } from '../../explore/call-stack.ts';
import { comparesToken } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.ts';
import { keyOnPath } from '../../lock/key-on-path.ts';
import { dependsOnInput } from '../../models/redis/keys.ts';
import { causes, type Command } from '../../models/redis/server.ts';
import { isFunction } from '../../syntax.ts';
import { mayBeReleased } from '../exits/unreleased.ts';
import type { Outcome } from '../invariant.ts';
import { findMismatch } from '../releases.ts';
import { judgeSuccessor } from '../spares-successor.ts';
import { listOnKey, MIDTERM, replay, tickOf, type Candidate, type Leadership } from './candidate.ts';
import { describeFailedRelease } from './failed-release.ts';
import type { Part } from './parts.ts';

export function resignationFreesKey({ path, own, stops }: Leadership): Outcome[] {
  const hasHooks =
    own.parts.some(({ role, name }) => role === 'listener' || name === '') || stops.length === 0;
  const outcomes = [...stops, ...(hasHooks ? [null] : [])].flatMap((stop) =>
    judgeResignation(stop, own, path),
  );
  if (outcomes.length > 0) return outcomes;
  if (path.release) return [{ basis: 'keptOnPurpose', path }];
  const { program } = path.baselineTrace.context;
  const unsent = stops.length > 0 && findUnsentRelease(program, path.traces);
  if (!unsent) return [{ basis: mayBeReleased(path) ? 'callerReleases' : 'leftToExpire', path }];
  const report = isNeverMentioned(unsent, program)
    ? describeOrder(path, { defect: 'neverReleased', site: localSite(path.keyState.acquire) })
    : undefined;
  return [{ gap: 'releaseNotSent', path, site: unsent, report }];
}

/** @param stop null for the exit hooks alone */
function judgeResignation(stop: Part | null, own: Candidate, path: Section): Outcome[] {
  const { leader, keyState } = own;
  const last = stop?.steps.at(-1) ?? null;
  const by = own.plan.steps.findIndex((each) => 'entry' in each && each.entry.node === stop?.node);
  const step = last && 'returned' in last ? { ...last, by } : last;
  // A loop needs another tick to notice that it has been stopped.
  const ending = { stop: { at: MIDTERM, step }, ticks: MIDTERM + 2 };
  const trace = replay(own, ending);
  const isLate = ({ eventIndex }: Pick<Command, 'eventIndex'>): boolean =>
    tickOf(trace, eventIndex) >= MIDTERM;
  const release = listOnKey(trace, keyState).find((command) => isLate(command) && causes(command, 'delete'));
  if (release) {
    const held = release.effects.find(({ kind }) => kind === 'delete')?.keyState;
    const mismatch = held && findMismatch(keyOnPath(trace, held, []), path);
    if (mismatch) return [mismatch];
    // A function that also ends the campaign is no administrator's forced release, whatever it is called.
    const endsCampaign = trace.run.scheduler.taskCount < leader.run.scheduler.taskCount;
    const deposed = endsCampaign && replay(own, { ...ending, takeoverAt: MIDTERM });
    const harm = deposed ? judgeSuccessor(deposed, keyState, path, { mayBeForced: false }) : [];
    return [{ basis: 'resigned', path, site: localSite(release) }, ...harm];
  }
  const isOfStop = (command: Command): boolean =>
    isLate(command) &&
    leader.commands.every((usual) => !hasSameCalls(usual, command)) &&
    (!command.activation.background || runsAtExit(command));
  const isOfLock = (part: Value): boolean =>
    part.id === keyState.key.id || (part.kind !== 'constant' && derivesFrom(keyState.value, part));
  const attempt = trace.commands.findLast(
    (command) => isOfStop(command) && comparesToken(command) && command.args.flatMap(leavesOf).some(isOfLock),
  );
  const isHeld = trace.server.keyStates.some(({ symbolicKey }) => symbolicKey === keyState.symbolicKey);
  const isGuessed = trace.run.branches.some(
    (guess) => isLate(guess) && leader.run.branches.every(({ site }) => site !== guess.site),
  );
  // The caller of `resign(name)` may well pass the right key.
  const isOpen =
    !!stop &&
    isFunction(stop.node) &&
    step === stop.steps[0] &&
    stop.node.params.length > 0 &&
    !!attempt?.args.some((arg) => dependsOnInput(arg));
  if (!attempt || !isHeld || isGuessed || trace.stopped || isOpen) return [];
  return [describeFailedRelease({ release: attempt, trace, keyState }, path)];
}
