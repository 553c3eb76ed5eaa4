/** Thousands of edits in one session must not grow the server. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { LanguageServer } from '../extension/support/language-server.js';
import { createProject, wrongLock } from '../extension/support/project.js';

const EDITS = 5_000;
/** V8 is still compiling and sizing its heap during these edits. */
const SETTLING = 2_000;
const COLLECTION_MS = 2_000;
/** Left alone, V8 optimizes code, resizes its heaps and piles up garbage for minutes, which moves the size by 25 MB. */
const STEADY_V8 = [
  '--no-opt',
  '--min-semi-space-size=16',
  '--no-memory-reducer',
  '--compact-on-every-full-gc',
  '--single-threaded-gc',
  '--expose-gc',
  `--import=data:text/javascript,setInterval(gc,${COLLECTION_MS}).unref()`,
];
/** By default, glibc keeps freed memory in an arena for each thread, and raises the size at which it gives memory back. */
const STEADY_MALLOC = {
  MALLOC_ARENA_MAX: '1',
  MALLOC_TRIM_THRESHOLD_: '131072',
  MALLOC_MMAP_THRESHOLD_: '65536',
};

it('does not grow in 5,000 edits, once it has settled', async () => {
  const project = createProject();
  const server = await LanguageServer.start(project.folder, {
    nodeArguments: STEADY_V8,
    env: { ...process.env, ...STEADY_MALLOC },
  });
  onTestFinished(async () => {
    await server.stop();
    project.remove();
  });
  const document = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  const sizes: number[] = [];
  for (let edit = 1; edit <= SETTLING + EDITS; edit++) {
    await document.change(`${wrongLock}export const edit${edit} = ${'1 + '.repeat(edit % 50)}1;\n`);
    expect(await document.diagnostics()).toHaveLength(2);
    if (edit >= SETTLING && edit % 1_000 === 0) sizes.push(await sizeAtRest(server.process.pid ?? 0));
  }
  expect(sizes).toHaveLength(EDITS / 1_000 + 1);
  expect(Math.max(...sizes) - (sizes[0] ?? 0)).toBeLessThan(5);
}, 900_000);

/** The least resident size, in MB, during three collections without edits. Between edits, garbage adds up to 20 MB. */
async function sizeAtRest(pid: number): Promise<number> {
  const samples: number[] = [];
  for (let waited = 0; waited < 3 * COLLECTION_MS; waited += 100) {
    await sleep(100);
    samples.push(memoryOf(pid));
  }
  return Math.min(...samples);
}

const memoryOf = (pid: number): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
