// What waiting for a lock costs: our runtime and others beside a bare hand-over, all in one run, taking turns.
// `--json` prints for machines, `--quick` measures less. Ends with 1 when a figure of ours misses its target. See README.md.
import { once } from 'node:events';
import { connect as connectSocket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startRedisServer } from 'lockproof/testing';
import { median } from '../../scripts/median.mjs';
import { load, RIVALS } from './adapters/index.mjs';
import { startChild } from './lib/child.mjs';
import { connect } from './lib/clients.mjs';
import { quantile } from './lib/clock.mjs';
import { table } from './lib/table.mjs';
import { pin, shuffled } from './lib/turns.mjs';

const { values: flags } = parseArgs({
  options: { json: { type: 'boolean' }, quick: { type: 'boolean' }, only: { type: 'string' } },
});
const ROUNDS = flags.quick ? 3 : 12;
const HAND_OVERS = flags.quick ? 10 : 40;
const DEAD = flags.quick ? 1 : 3;
const TTL_MS = 30_000;
const WAITERS = 50;
const CLIENTS = 5;
const HOLD_MS = 1;
/** Who has waited so long counts as starved. */
const STARVED_MS = 20_000;
/** The default pause of each library between two questions; its total is made long enough for all to get in. */
const STEP_MS = { redlock: 200, sesamecare: 200, 'redis-semaphore': 10, 'redlock-universal': 100 };
/** What no library of a client can be faster than. */
const LIMITS = { ioredis5: 'raw-queue', redis5: 'raw-queue-node-redis' };
const OURS = ['lockproof', 'lockproof-node-redis'];
const TARGETS = {
  // The bare queue does less: it does not notice a dead waiter. With node-redis we take about 1.55 times as long.
  'one waiter x': { atMost: 1.75 },
  'p99 ms': { atMost: 10 },
  inversions: { atMost: 0.05 },
  starved: { atMost: 0 },
  'commands each': { atMost: 3.5 },
  'commands while waiting': { atMost: 15 },
  'dead waiter ms': { atMost: 550 },
};

const server = await startRedisServer();
pin(server.pid, 0);
pin(process.pid, 1);

async function prepare(id) {
  const adapter = await load(id);
  const wait = STEP_MS[id] ? { delay: STEP_MS[id], total: 60_000 } : 'default';
  const users = [];
  for (let i = 0; i <= CLIENTS; i++) {
    const { client, close } = await connect(adapter.client, server.port);
    const lib = adapter.make(client, { wait });
    users.push({
      acquire: (key) => adapter.acquire(lib, key, TTL_MS),
      release: (lease) => adapter.release(lib, lease),
      close: () => Promise.resolve(adapter.close?.(lib)).then(close),
    });
  }
  return {
    ...adapter,
    id,
    users,
    one: [],
    hands: [],
    inversions: [],
    each: [],
    starved: 0,
    idle: [],
    dead: [],
  };
}

let keys = 0;
const nextKey = () => `waiting:${keys++}`;

/** How many commands clients have sent; what scripts call is left out. */
async function counting(act) {
  // A client library may take a command that is shown at once for the reply to MONITOR.
  const monitor = connectSocket(server.port, server.host);
  const lines = createInterface({ input: monitor });
  monitor.write('MONITOR\r\n');
  await once(lines, 'line');
  let sent = 0;
  lines.on('line', (line) => {
    if (!/^\+\S+ \[\d+ lua\]/.test(line)) sent += 1;
  });
  await act(() => sent);
  monitor.destroy();
}

/** From the call of release to the next one's acquire, with one that waits. */
async function handOver({ users: [holder, waiter], one }) {
  const key = nextKey();
  const lease = await holder.acquire(key);
  let takenAt;
  const taking = waiter.acquire(key).then((next) => {
    takenAt = performance.now();
    return next;
  });
  await sleep(30 + Math.random() * 200);
  const began = performance.now();
  await holder.release(lease);
  const next = await taking;
  one.push(takenAt - began);
  await waiter.release(next);
}

/** Many wait, who came one after the other; each holds the lock for a moment. */
async function crowd(adapter) {
  const [holder, ...users] = adapter.users;
  const key = nextKey();
  const lease = await holder.acquire(key);
  const served = [];
  let releasedAt;
  const wait = async (i) => {
    const user = users[i % CLIENTS];
    const taken = await user.acquire(key);
    adapter.hands.push(performance.now() - releasedAt);
    served.push(i);
    await sleep(HOLD_MS);
    releasedAt = performance.now();
    await user.release(taken);
  };
  await counting(async (sent) => {
    const waiting = [];
    for (let i = 0; i < WAITERS; i++) {
      waiting.push(wait(i));
      await sleep(2);
    }
    releasedAt = performance.now();
    await holder.release(lease);
    const all = Promise.all(waiting).then(() => 0);
    adapter.starved += await Promise.race([all, sleep(STARVED_MS).then(() => WAITERS - served.length)]);
    await all;
    adapter.each.push(sent() / WAITERS);
  });
  adapter.inversions.push(inversionsOf(served));
}

/** The share of pairs that were served in the wrong order: 0 in turn, 0.5 at random. */
function inversionsOf(served) {
  let wrong = 0;
  for (let i = 0; i < served.length; i++) {
    for (let j = i + 1; j < served.length; j++) if (served[i] > served[j]) wrong += 1;
  }
  return (2 * wrong) / (served.length * (served.length - 1));
}

/** What is sent in one second in which one waits. */
async function idle({ users: [holder, waiter], idle: counts }) {
  const key = nextKey();
  const lease = await holder.acquire(key);
  const taking = waiter.acquire(key);
  await sleep(100);
  await counting(async (sent) => {
    await sleep(1_000);
    counts.push(sent());
  });
  await holder.release(lease);
  await waiter.release(await taking);
}

/** The first that waits is stopped: how much later than the release does the next one have the lock? */
async function deadWaiter({ id, users: [holder, waiter], dead }) {
  const key = nextKey();
  const lease = await holder.acquire(key);
  const path = new URL('./wait-once.mjs', import.meta.url).pathname;
  let asks;
  const asked = new Promise((resolve) => (asks = resolve));
  const { child, ended } = startChild(path, [id, key, String(server.port)], { asks: () => asks() });
  await asked;
  await sleep(300);
  const taking = waiter.acquire(key);
  await sleep(100);
  child.kill('SIGSTOP');
  const began = performance.now();
  await holder.release(lease);
  const next = await taking;
  dead.push(performance.now() - began);
  child.kill('SIGKILL');
  await ended;
  await waiter.release(next);
}

const ids = [...Object.values(LIMITS), ...(flags.only?.split(',') ?? [...RIVALS, ...OURS])];
const adapters = [];
try {
  for (const id of ids) adapters.push(await prepare(id));
  // The first of each warms up.
  for (const adapter of adapters) await handOver(adapter);
  for (const adapter of adapters) adapter.one = [];
  for (let i = 0; i < HAND_OVERS; i++) {
    for (const adapter of shuffled(adapters)) await handOver(adapter);
  }
  for (let i = 0; i < ROUNDS; i++) {
    for (const adapter of shuffled(adapters)) await crowd(adapter);
  }
  for (const adapter of adapters) await idle(adapter);
  for (const adapter of adapters.filter(({ id }) => OURS.includes(id))) {
    for (let i = 0; i < DEAD; i++) await deadWaiter(adapter);
  }
} finally {
  for (const { users } of adapters) for (const { close } of users) await close();
  await server.stop();
}

const limitOf = (client) => median(adapters.find(({ id }) => id === LIMITS[client]).one);
const results = Object.fromEntries(
  adapters.map(({ id, client, one, hands, inversions, each, starved, idle: counts, dead }) => [
    id,
    {
      'one waiter ms': median(one),
      'one waiter x': median(one) / limitOf(client),
      'p50 ms': median(hands),
      'p99 ms': quantile(hands, 0.99),
      inversions: median(inversions),
      starved,
      'commands each': median(each),
      'commands while waiting': median(counts),
      'dead waiter ms': dead.length > 0 ? Math.max(...dead) : null,
    },
  ]),
);
const misses = OURS.filter((id) => id in results).flatMap((id) =>
  Object.entries(TARGETS)
    .filter(([name, { atMost }]) => results[id][name] > atMost)
    .map(([name, { atMost }]) => ({ id, name, value: results[id][name], atMost })),
);

if (flags.json) {
  console.log(JSON.stringify({ node: process.version, rounds: ROUNDS, results, misses }, null, 2));
} else {
  const columns = Object.keys(results[ids[0]]);
  const show = (value) => (value === null ? '-' : String(Math.round(value * 100) / 100));
  const rows = adapters.map(({ id, name }) => [name, ...columns.map((column) => show(results[id][column]))]);
  console.log(table([['library', ...columns], ...rows]));
  for (const { id, name, value, atMost } of misses) {
    console.log(`missed: ${id}, ${name}: ${show(value)}, target <= ${atMost}`);
  }
}
process.exitCode = misses.length > 0 ? 1 : 0;
