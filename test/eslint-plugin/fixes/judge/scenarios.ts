/**
 * Plays the same scenarios with a program before and after its fixes, on a real Redis. The keys, state, errors and calls have to be the
 * same. The fixed program may warn that it has lost its lock, and `EXCUSES` lists the other differences that are allowed.
 */
import type { Redis } from 'ioredis';
import type { Files } from '../../../support/project.ts';
import { Sandbox, toModules, type Modules } from './sandbox.ts';

export interface Server {
  readonly url: string;
  /** The connection of the scenarios. */
  readonly redis: Redis;
}

type Work = () => Promise<string>;

interface Main {
  run(id: string, work: Work): Promise<unknown>;
  start(work: Work): void;
  stop(): Promise<void>;
}

const ID = 'export:7:pdf';
/** Valid JSON, since some programs parse each value. */
const OTHER = '"another request"';
const OTHERS_LOCK = "another request's lock";

/** One run of a program. */
class Stage {
  readonly events: string[] = [];
  /** Set once the program may react to a lost lease. */
  isLost = false;
  readonly sandbox: Sandbox;
  readonly redis: Redis;
  readonly key: string;
  private readonly modules: Modules;

  constructor(modules: Modules, { url, redis }: Server, key: string) {
    this.sandbox = new Sandbox(modules, url);
    this.modules = modules;
    this.redis = redis;
    this.key = key;
  }

  get main(): Main {
    return this.sandbox.load('./main.js') as Main;
  }

  /** An error that Redis or the connection has caused may come from the runtime instead of the client, if the program lets it pass. */
  async record(label: string, action: () => unknown): Promise<void> {
    let outcome: string;
    try {
      outcome = `returns ${JSON.stringify(await action())}`;
    } catch (error) {
      outcome = /NOREPLICAS|timed out/.test(String(error)) ? 'fails with Redis' : `throws ${String(error)}`;
    }
    const lines = this.sandbox.log.splice(0).filter((line) => !(this.isLost && /^(?:warn|error)/.test(line)));
    this.events.push(...lines, `${label} ${outcome}`);
  }

  /** Records the keys, and the state that the program shows. */
  async look(): Promise<void> {
    const { redis } = this;
    await this.sandbox.settle();
    // The runtime notes waiting clients under a reserved name.
    const keys = (await redis.keys('*')).filter((key) => !key.includes('lockproof')).sort();
    const described = keys.map(async (key) => {
      const [value, minutes] = [await redis.get(key), Math.ceil((await redis.ttl(key)) / 60)];
      return `${value === OTHER ? OTHERS_LOCK : key} for ${minutes} min`;
    });
    this.events.push(`keys: ${(await Promise.all(described)).join() || 'none'}`);
  }

  async request(during: () => unknown = () => undefined, { inspects = false } = {}): Promise<void> {
    const inspect = async (): Promise<void> => {
      if (!inspects || !this.modules.has('./status.js')) return;
      await this.record('inspect', (this.sandbox.load('./status.js') as { inspect: () => unknown }).inspect);
    };
    let isFirstStep = true;
    const work = async (): Promise<string> => {
      this.events.push('work');
      await this.look();
      await inspect();
      // Ages the lock, so that a renewal shows.
      await this.redis.expire(this.key, 300).catch(() => 0);
      if (isFirstStep) await during();
      isFirstStep = false;
      return 'done';
    };
    await this.record('run', () => this.main.run(ID, work));
    await this.look();
    await inspect();
  }

  async lead(...phases: (() => unknown)[]): Promise<void> {
    this.main.start(() => {
      // A leader that has lost its lock may stop working.
      if (!this.isLost) this.events.push('work');
      return Promise.resolve('done');
    });
    for (const phase of phases) {
      await phase();
      for (let round = 0; round < 2; round++)
        await this.record('tick', () =>
          Promise.all(
            [...this.sandbox.timers].map(async (tick) => {
              await tick();
            }),
          ),
        );
      if (!this.isLost) await this.look();
    }
    await this.record('stop', () => this.main.stop());
    await this.look();
  }

  readonly giveToOther = async (): Promise<void> => {
    await this.redis.set(this.key, OTHER, 'EX', 300);
  };

  readonly lose = (cause: () => unknown) => (): unknown => {
    this.isLost = true;
    return cause();
  };
}

type Scenarios = Readonly<Record<string, (stage: Stage) => Promise<void>>>;

const LOST_REPLY = 'the SET is stored, but its reply is lost';
const REFUSED_WRITES = 'Redis refuses writes from the work on';

const REQUESTS: Scenarios = {
  async 'three requests, of which one fails'(stage) {
    for (const during of [undefined, () => Promise.reject(new Error('failed')), undefined])
      await stage.request(during, { inspects: true });
  },
  async 'another request holds the lock'(stage) {
    await stage.giveToOther();
    await stage.request();
  },
  'another request takes the lock during the work': (stage) => stage.request(stage.lose(stage.giveToOther)),
  'the lease expires during the work': (stage) => stage.request(stage.lose(() => stage.redis.del(stage.key))),
  async "the key already holds the request's id"(stage) {
    await stage.redis.set(stage.key, ID, 'EX', 300);
    await stage.request();
    // Unless the program takes it for its own, it is the lock of another request with the same id.
    if (!stage.events.includes('work')) stage.events.pop();
  },
  async [LOST_REPLY](stage) {
    stage.sandbox.loseReplyFor = stage.key;
    await stage.request();
  },
  async [REFUSED_WRITES](stage) {
    try {
      await stage.request(() => stage.redis.config('SET', 'min-replicas-to-write', '1'));
    } finally {
      await stage.redis.config('SET', 'min-replicas-to-write', '0');
    }
  },
};

const pass = (): void => undefined;

const LEADERS: Scenarios = {
  'a leader is alone': (stage) => stage.lead(pass, () => stage.redis.expire(stage.key, 300)),
  'another process leads, and then ends': (stage) =>
    stage.lead(stage.giveToOther, () => stage.redis.del(stage.key)),
  'a leader is deposed': (stage) => stage.lead(pass, stage.lose(stage.giveToOther)),
  "a leader's lease expires": (stage) =>
    stage.lead(
      pass,
      stage.lose(() => stage.redis.del(stage.key)),
    ),
};

async function play(
  modules: Modules,
  server: Server,
  key: string,
  scenario: Scenarios[string],
): Promise<string[]> {
  await server.redis.flushall();
  const stage = new Stage(modules, server, key);
  try {
    await scenario(stage);
    const { openConnections, timers } = stage.sandbox;
    return [...stage.events, `${openConnections} connections, ${timers.size} timers`];
  } finally {
    stage.sandbox.close();
  }
}

/** The key that the program holds while it works. */
async function findKey(modules: Modules, server: Server, isLeader: boolean): Promise<string> {
  let keys: string[] = [];
  const listKeys = async (): Promise<void> => {
    keys = await server.redis.keys('*:job*');
  };
  const events = await play(modules, server, '', (stage) =>
    isLeader ? stage.lead(pass, listKeys) : stage.request(listKeys),
  );
  if (keys[0] === undefined) throw new Error(`The program takes no lock:\n${events.join('\n')}`);
  return keys[0];
}

const runTests =
  (modules: Modules): Scenarios[string] =>
  async (stage) => {
    // A double does not answer like Redis, so a fixed program may take its lease for lost.
    stage.isLost = true;
    for (const name of modules.keys()) if (name.includes('.test.')) stage.sandbox.load(name);
    for (const test of stage.sandbox.tests) await stage.record('test', test);
    await stage.look();
  };

interface Difference {
  readonly scenario: string;
  readonly before: string;
  readonly after: string;
  readonly usesRuntime: boolean;
}

const EXCUSES: Readonly<Record<string, (difference: Difference) => boolean>> = {
  "It spares another request's lock from a renewal or an overwrite.": ({ before, after }) =>
    before.startsWith('keys:') && after === `keys: ${OTHERS_LOCK} for 5 min`,
  // A renewal whose fix is unsafe may have extended that lock in both versions.
  "It spares another request's lock from a release.": ({ before, after }) =>
    before === 'keys: none' && after.startsWith(`keys: ${OTHERS_LOCK}`),
  'The runtime removes the key of an acquire that has failed.': ({ scenario, after, usesRuntime }) =>
    usesRuntime && scenario === LOST_REPLY && after === 'keys: none',
  // The manual of the fixes states this.
  'If Redis refuses a release, the runtime warns instead of failing the finished request.': (difference) =>
    difference.usesRuntime &&
    difference.scenario === REFUSED_WRITES &&
    difference.before === 'run fails with Redis' &&
    difference.after === 'run returns "done"',
};

/** Describes each scenario in which the two versions differ. */
export async function listDifferences(
  versions: Readonly<Record<'before' | 'after', Files>>,
  server: Server,
  { isLeader }: { isLeader: boolean },
): Promise<string[]> {
  const [before, after] = [toModules(versions.before), toModules(versions.after)];
  const key = await findKey(before, server, isLeader);
  const scenarios = { ...(isLeader ? LEADERS : REQUESTS), "the project's tests run": runTests(before) };
  const usesRuntime = [...after.values()].some((code) => code.includes('require("lockproof")'));
  const differences: string[] = [];
  for (const [name, scenario] of Object.entries(scenarios)) {
    const expected = await play(before, server, key, scenario);
    const seen = await play(after, server, key, scenario);
    const isAllowed = (event: string, index: number): boolean =>
      event === expected[index] ||
      Object.values(EXCUSES).some((excuses) =>
        excuses({ scenario: name, before: expected[index] ?? '', after: event, usesRuntime }),
      );
    if (seen.length !== expected.length || !seen.every(isAllowed))
      differences.push(`If ${name}:\n  before: ${expected.join(' | ')}\n  after:  ${seen.join(' | ')}`);
  }
  return differences;
}
