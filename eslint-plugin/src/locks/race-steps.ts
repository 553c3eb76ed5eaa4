/** Reads the steps of a race from traces. */
import {
  isAssumedAcquire,
  localSite,
  runSecondRequest,
  type Command,
  type KeyState,
  type Trace,
} from 'lockproof-engine';
import type { RaceDeed, RaceStep } from './race-diagram.ts';
import type { Node } from '../support/types.ts';
import { placeOf } from '../semantic/syntax/place.ts';

export const locateStep = (site: Node | null): Pick<RaceStep, 'within' | 'range' | 'redis'> => ({
  within: site ? (placeOf(site).names[0] ?? null) : null,
  range: site?.range ?? null,
  redis: null,
});

const stepAt = (site: Node | null, step: Pick<RaceStep, 'who' | 'deed' | 'holder'>): RaceStep => ({
  ...locateStep(site),
  ...step,
  isHarm: false,
});

/** Null for a command that stands for the acquire of another file. */
export const siteOf = (command: Command | undefined): Node | null =>
  !command || isAssumedAcquire(command) ? null : localSite(command);

export const commandStep = (
  who: RaceStep['who'],
  deed: RaceDeed,
  command: Command,
  holder: RaceStep['holder'],
): RaceStep => stepAt(siteOf(command), { who, deed, holder });

/** Null for a lock library, whose real commands are not modelled. */
export function describeExchange({ name, reply, library, number }: Command): RaceStep['redis'] {
  const answer =
    reply?.kind === 'reply' ? reply.variants[0] : reply?.kind === 'constant' ? reply.value : undefined;
  if (library !== null || number < 0 || answer === undefined) return null;
  return { command: name.toUpperCase(), reply: answer === null ? 'nil' : String(answer) };
}

/** A works past its TTL, in the last call of the analysed file that it awaits between two events. */
export function expiryStep({ events }: Trace, from: number, to: number): RaceStep {
  const work = events
    .slice(from + 1, to)
    .findLast(
      ({ kind, site, scope: { activation } }) =>
        kind === 'call' &&
        site.parent?.type === 'AwaitExpression' &&
        activation.module.tag === '' &&
        activation.request === 'A' &&
        !activation.background,
    );
  return stepAt(work?.site ?? null, { who: 'A', deed: 'outlives', holder: null });
}

/**
 * The steps up to the first harm. B's steps are its own commands if it ran the program, and otherwise the acquire that the model made for it.
 * @param lock the key in this trace or in its baseline
 */
export function stepsOfTrace(trace: Trace, lock: KeyState, isAlike: boolean): RaceStep[] | null {
  const { commands, server, plan } = trace;
  const effectsOf = ({ effects }: Command): Command['effects'] =>
    effects.filter(({ keyState }) => keyState?.symbolicKey === lock.symbolicKey);
  const keyOfB = server.acquiredByB.find(({ symbolicKey }) => symbolicKey === lock.symbolicKey);
  const takeover = keyOfB?.acquire ?? commands[plan.interleaving?.at ?? -1];
  if (!takeover) return null;
  const acquire = commands[lock.acquire.number] ?? lock.acquire;
  const steps = [
    commandStep('A', 'takes', acquire, 'A'),
    expiryStep(trace, acquire.eventIndex, takeover.eventIndex),
    commandStep('B', isAlike ? 'takesAlike' : 'takes', keyOfB?.acquire ?? acquire, 'B'),
  ];
  const later = commands.slice(takeover.number + (keyOfB ? 1 : 0));
  const changeOf = (command: Command): RaceDeed | null => {
    const kinds = effectsOf(command).map(({ kind }) => kind);
    return kinds.includes('delete') ? 'deletes' : kinds.includes('extend') ? 'extends' : null;
  };
  const harm = later.find((command) => command.activation.request === 'A' && changeOf(command));
  for (const command of later.filter((each) => effectsOf(each).length > 0)) {
    const redis = describeExchange(command);
    const change = changeOf(command);
    if (command === harm && change) {
      const holder = change === 'deletes' ? null : 'B';
      return [...steps, { ...commandStep('A', change, command, holder), redis, isHarm: true }];
    }
    if (command.activation.request === 'B') {
      if (change === 'deletes')
        steps.push({ ...commandStep('B', change, command, null), redis, text: RELEASES });
    } else if (harm)
      steps.push(...(command.name === 'get' ? [commandStep('A', 'mistakes', command, 'B')] : []));
    else if (!steps.some(({ deed }) => deed === 'isTold'))
      steps.push({ ...commandStep('A', 'isTold', command, 'B'), redis });
  }
  return steps;
}

export const RELEASES = { en: 'releases the lock', zh: '释放锁' };

/** A path of request A, and its lock. */
export interface RaceRun {
  readonly trace: Trace;
  readonly keyState: KeyState;
}

/** What request B does to the lock when it arrives during A's path; empty if it could not be run. */
export function rivalDeeds(
  { trace, keyState }: RaceRun,
  arrival: Parameters<typeof runSecondRequest>[2],
): RaceDeed[] {
  const [attempt, ...later] = runSecondRequest(trace, keyState, arrival);
  if (!attempt) return [];
  if (attempt.effects.every(({ kind }) => kind === 'refused' || kind === 'read')) return ['isRefused'];
  const releases =
    arrival.finishes && later.some(({ effects }) => effects.some(({ kind }) => kind === 'delete'));
  return releases ? ['takes', 'deletes'] : ['takes'];
}
