/** `npm run bench -- editor:soak`: how much the language server grows in thousands of edits. Exits with 1 above its limit. Linux only. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { median } from '../../scripts/median.mjs';
import { LanguageServer } from '../extension/support/language-server.ts';
import { createProject, wrongLock } from '../extension/support/project.ts';
import { buildProject } from '../support/project.ts';

const EDITS = 5_000;
const ALLOWED_MB = 5;
const ROUND = 1_000;
/** V8 is still compiling and sizing its heap during these edits. */
const SETTLING = 2_000;

/** Runs in each thread of the server. It collects garbage, and logs what is left. */
const PROBE = `import { appendFileSync } from 'node:fs';
import { threadId } from 'node:worker_threads';
setInterval(() => {
  gc();
  const { heapUsed, external } = process.memoryUsage();
  appendFileSync(process.env.HEAP_LOG, threadId + ':' + (heapUsed + external) + ';');
}, 2000).unref();`;

/** Left alone, V8 optimizes code, resizes its heaps and piles up garbage for minutes, which moves the size by 25 MB. */
const STEADY_V8 = [
  '--no-opt',
  '--min-semi-space-size=16',
  '--no-memory-reducer',
  '--compact-on-every-full-gc',
  '--single-threaded-gc',
];
/** By default, glibc keeps freed memory in an arena for each thread, and raises the size at which it gives memory back. */
const STEADY_MALLOC = {
  MALLOC_ARENA_MAX: '1',
  MALLOC_TRIM_THRESHOLD_: '131072',
  MALLOC_MMAP_THRESHOLD_: '65536',
};

const project = createProject();
const logs = buildProject();
const log = logs.at('heap.log');
const server = await LanguageServer.start(project.folder, {
  nodeArguments: [...STEADY_V8, '--expose-gc', `--import=data:text/javascript,${encodeURIComponent(PROBE)}`],
  env: { ...process.env, ...STEADY_MALLOC, HEAP_LOG: log },
});
const rounds: { live: number; resident: number }[] = [];
try {
  const document = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  let resident = Infinity;
  for (let edit = 1; edit <= SETTLING + EDITS; edit++) {
    await document.change(`${wrongLock}export const edit${edit} = ${'1 + '.repeat(edit % 50)}1;\n`);
    assert.equal((await document.diagnostics()).length, 2);
    resident = Math.min(resident, residentSizeOf(server.process.pid ?? 0));
    if (edit % ROUND !== 0) continue;
    if (edit >= SETTLING) rounds.push({ live: liveSizeIn(log), resident });
    resident = Infinity;
  }
} finally {
  await server.stop();
  project.remove();
  logs.remove();
}

const live = rounds.map((round) => round.live);
// Only the resident size shows a leak in the native parser. It also jumps when V8 takes or returns pages, but a leak raises every round.
const rises = rounds.slice(1).map((round, index) => round.resident - (rounds[index]?.resident ?? NaN));
const growth = {
  'live heap': Math.max(...live) - (live[0] ?? NaN),
  'resident size': (median(rises) * EDITS) / ROUND,
};
for (const [name, megabytes] of Object.entries(growth))
  console.log(`${name}: ${megabytes.toFixed(1)} MB more after ${EDITS} edits (limit ${ALLOWED_MB} MB)`);
process.exitCode = Object.values(growth).every((megabytes) => megabytes < ALLOWED_MB) ? 0 : 1;

/** The sum of each thread's latest entry, in MB. */
function liveSizeIn(log: string): number {
  const entries = [...readFileSync(log, 'utf8').matchAll(/(\d+):(\d+);/g)];
  const latest = new Map(entries.map(([, thread, bytes]) => [thread, Number(bytes)]));
  return [...latest.values()].reduce((sum, bytes) => sum + bytes) / 2 ** 20;
}

/** In MB. */
function residentSizeOf(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}
