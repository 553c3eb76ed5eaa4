/** What the oracle does with a program of each lifetime. It judges only by the keys in Redis and by the calls of the work. */
import type { ObligationRow } from 'eslint-plugin-lockproof/project';
import type { Lifetime } from '../seeds.ts';
import type { Process, Request, Stage } from './stage.ts';

export type Obligation = ObligationRow['name'];

/** Returns the obligation that it has seen broken. */
type Scenario = (stage: Stage) => Promise<Obligation | null>;

interface Script {
  /** True if the program passes the test that its author would write first: one user, and no faults. */
  readonly works: (stage: Stage) => Promise<boolean>;
  readonly scenarios: Readonly<Record<string, Scenario>>;
}

type Place = 'in the same process' | 'in another process';

const FAILURE = new Error('the work has failed');

const processAt = (place: Place, stage: Stage, first: Process): Process =>
  place === 'in the same process' ? first : stage.startProcess();

const hasWorked = ({ workCount, result }: Request): boolean => workCount > 0 && !!result;

/** True if a rival gets to its work while `holder` is in its own. Two try, because the first may free the lock for the second. */
async function admitsRival(
  stage: Stage,
  holder: Process,
  startRival: () => Promise<Request>,
): Promise<boolean> {
  const first = await startRival();
  await stage.passTime(holder);
  await stage.finish(first);
  return first.workCount > 0 || (await startRival()).workCount > 0;
}

/** Lets the lock expire and a successor take it. Then `resume` runs the former holder, which must write none of those keys. */
async function checkSuccessor(
  stage: Stage,
  startSuccessor: () => Promise<Request>,
  resume: () => Promise<unknown>,
): Promise<Obligation | null> {
  await stage.expireLocks();
  if ((await startSuccessor()).workCount === 0) return null;
  const before = [...stage.store.locks];
  await resume();
  return before.every(([key, lock]) => stage.store.locks.get(key) === lock) ? null : 'sparesSuccessor';
}

/** A section exports `run(id, work)`. */
const run = (stage: Stage, process = stage.startProcess(), id = '17'): Promise<Request> =>
  stage.call(process, 'run', id);

const loneSection =
  (error: Error | null): Scenario =>
  async (stage) => {
    const request = await run(stage);
    await stage.finish(request, { error, duringWork: () => stage.passTime(request.process) });
    if (!stage.isLocked) return null;
    return error ? 'exits' : 'releases';
  };

const contendedSection =
  (place: Place): Scenario =>
  async (stage) => {
    const holder = await run(stage);
    const process = processAt(place, stage, holder.process);
    const rivals: Request[] = [];
    const startRival = async (): Promise<Request> => {
      const rival = await run(stage, process);
      rivals.push(rival);
      return rival;
    };
    const admissions: boolean[] = [];
    const duringWork = async (): Promise<void> => {
      admissions.push(await admitsRival(stage, holder.process, startRival));
    };
    await stage.finish(holder, { duringWork });
    if (admissions.includes(true)) return 'excludes';
    // Rivals that wait get the lock in any order.
    for (const rival of [...rivals, ...rivals]) await stage.finish(rival);
    return stage.isLocked ? 'releases' : null;
  };

const twoSections: Scenario = async (stage) => {
  const first = await run(stage);
  const second = await run(stage, first.process, '42');
  for (const request of [first, second]) await stage.finish(request);
  return stage.isLocked ? 'releases' : null;
};

const lateSection =
  (place: Place, error: Error | null): Scenario =>
  async (stage) => {
    const late = await run(stage);
    if (late.openWork.length === 0 || !stage.isLocked) return null;
    const resume = async (): Promise<void> => {
      // The timers of one process would renew the successor's lock too, and rightly.
      if (place === 'in another process') await stage.passTime(late.process);
      for (let calls = 0; calls < 3; calls++) await stage.endWork(late, error);
    };
    return checkSuccessor(stage, () => run(stage, processAt(place, stage, late.process)), resume);
  };

/**
 * A hold exports `reserve(id, user)`, which works if it gets the hold and then returns a ticket. Later requests of any process call
 * `confirm(id, user, ticket)`, which works if the hold is still that user's, or `cancel(id, user, ticket)`.
 */
type Ending = 'cancel' | 'confirm';

const reserve = (stage: Stage, user: string, process = stage.startProcess()): Promise<Request> =>
  stage.call(process, 'reserve', 'A17', user);

const reserveFully = async (stage: Stage, user: string, process?: Process): Promise<Request> =>
  stage.finish(await reserve(stage, user, process));

const endHold = (stage: Stage, ending: Ending, user: string, { result }: Request): Promise<Request> =>
  stage.call(stage.startProcess(), ending, 'A17', user, result?.value);

async function holdWorks(stage: Stage): Promise<boolean> {
  const confirmed = await reserveFully(stage, 'ann');
  if (!hasWorked(confirmed) || !confirmed.result?.value) return false;
  if (!hasWorked(await stage.finish(await endHold(stage, 'confirm', 'ann', confirmed)))) return false;
  await stage.expireLocks();
  const cancelled = await reserveFully(stage, 'ann');
  return !!(await stage.finish(await endHold(stage, 'cancel', 'ann', cancelled))).result;
}

const contendedHold: Scenario = async (stage) => {
  const reservation = await reserve(stage, 'ann');
  const admissions: boolean[] = [];
  const tryRivals = async (): Promise<void> => {
    const { process } = reservation;
    admissions.push(await admitsRival(stage, process, () => reserve(stage, 'bob', process)));
  };
  await stage.finish(reservation, { duringWork: tryRivals });
  await tryRivals();
  await stage.finish(await endHold(stage, 'confirm', 'ann', reservation), { duringWork: tryRivals });
  return admissions.includes(true) ? 'excludes' : null;
};

const endedHold =
  (ending: Ending): Scenario =>
  async (stage) => {
    await stage.finish(await endHold(stage, ending, 'ann', await reserveFully(stage, 'ann')));
    return stage.isLocked ? 'releases' : null;
  };

const twoHolds: Scenario = async (stage) => {
  const first = await reserve(stage, 'ann');
  const second = await stage.call(first.process, 'reserve', 'B42', 'bob');
  for (const request of [first, second]) await stage.finish(request);
  await stage.finish(await endHold(stage, 'cancel', 'ann', first));
  await stage.finish(await stage.call(first.process, 'cancel', 'B42', 'bob', second.result?.value));
  return stage.isLocked ? 'releases' : null;
};

const expiredHold =
  (ending: Ending): Scenario =>
  async (stage) => {
    const reservation = await reserveFully(stage, 'ann');
    let workCount = 0;
    const resume = async (): Promise<void> => {
      ({ workCount } = await stage.finish(await endHold(stage, ending, 'ann', reservation)));
    };
    const broken = await checkSuccessor(stage, () => reserveFully(stage, 'bob', reservation.process), resume);
    return broken ?? (ending === 'confirm' && workCount > 0 ? 'excludes' : null);
  };

const lateHold =
  (step: 'confirm' | 'reserve', error: Error | null): Scenario =>
  async (stage) => {
    const reservation = await reserve(stage, 'ann');
    const late =
      step === 'reserve' ? reservation : await endHold(stage, step, 'ann', await stage.finish(reservation));
    return checkSuccessor(
      stage,
      () => reserveFully(stage, 'bob'),
      () => stage.finish(late, { error }),
    );
  };

/** A leadership exports `start()`, after which the process works again and again while it leads, and `stop()`. */
const campaign = async (stage: Stage): Promise<Request> =>
  stage.finish(await stage.call(stage.startProcess(), 'start'));

/** Returns whether `stop` has returned. No timer fires, because a campaign that goes on may lead again. */
async function resign(stage: Stage, candidate: Request): Promise<boolean> {
  await stage.endWork(candidate);
  const request = await stage.call(candidate.process, 'stop');
  await stage.endWork(request);
  return !!request.result;
}

async function leadershipWorks(stage: Stage): Promise<boolean> {
  const leader = await campaign(stage);
  return leader.workCount > 1 && (await resign(stage, leader));
}

/** True if a process still starts work after it has had the time to find out that it does not lead. */
async function goesOnWorking(stage: Stage, candidate: Request): Promise<boolean> {
  const { workCount } = await stage.finish(candidate);
  return (await stage.finish(candidate)).workCount > workCount;
}

const contendedLeadership: Scenario = async (stage) => {
  await campaign(stage);
  const follower = await campaign(stage);
  await resign(stage, follower);
  return follower.workCount > 0 || (await campaign(stage)).workCount > 0 ? 'excludes' : null;
};

const endedLeadership: Scenario = async (stage) => {
  await resign(stage, await campaign(stage));
  return stage.isLocked ? 'releases' : null;
};

const deposedLeader =
  (next: 'goes on' | 'stops'): Scenario =>
  async (stage) => {
    const leader = await campaign(stage);
    const seen = { isStillWorking: false };
    const resume = async (): Promise<void> => {
      if (next === 'goes on') seen.isStillWorking = await goesOnWorking(stage, leader);
      await resign(stage, leader);
    };
    const broken = await checkSuccessor(stage, () => campaign(stage), resume);
    return broken ?? (seen.isStillWorking ? 'excludes' : null);
  };

export const SCRIPTS: Readonly<Record<Lifetime, Script>> = {
  section: {
    works: async (stage) => hasWorked(await stage.finish(await run(stage))),
    scenarios: {
      'one request': loneSection(null),
      'one request whose work fails': loneSection(FAILURE),
      'rivals in the same process': contendedSection('in the same process'),
      'rivals in another process': contendedSection('in another process'),
      'two locks in one process': twoSections,
      'a late holder in the same process': lateSection('in the same process', null),
      'a late holder in another process': lateSection('in another process', null),
      'a late holder whose work fails': lateSection('in the same process', FAILURE),
    },
  },
  hold: {
    works: holdWorks,
    scenarios: {
      'other buyers': contendedHold,
      'a confirmation': endedHold('confirm'),
      'a cancellation': endedHold('cancel'),
      'two holds in one process': twoHolds,
      'a confirmation after the expiry': expiredHold('confirm'),
      'a cancellation after the expiry': expiredHold('cancel'),
      'an expiry during the confirmation': lateHold('confirm', null),
      'an expiry during a reservation that fails': lateHold('reserve', FAILURE),
    },
  },
  leadership: {
    works: leadershipWorks,
    scenarios: {
      followers: contendedLeadership,
      'a leader that stops': endedLeadership,
      'a deposed leader that goes on': deposedLeader('goes on'),
      'a deposed leader that stops': deposedLeader('stops'),
    },
  },
};
