/** Thousands of edits in one session must not grow the server. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { LanguageServer } from '../extension/support/language-server.js';
import { createProject, wrongLock } from '../extension/support/project.js';

const EDITS = 5_000;
/** V8 is still compiling and sizing its heap during these edits. */
const SETTLING = 2_000;
/** Left alone, V8 optimizes code, resizes its heaps and piles up garbage for minutes, which moves the size by 25 MB. */
const STEADY_V8 = [
  '--no-opt',
  '--min-semi-space-size=16',
  '--no-memory-reducer',
  '--expose-gc',
  '--import=data:text/javascript,setInterval(gc,2000).unref()',
];

it('does not grow in 5,000 edits, once it has settled', async () => {
  const project = createProject();
  const server = await LanguageServer.start(project.folder, { nodeArguments: STEADY_V8 });
  onTestFinished(async () => {
    await server.stop();
    project.remove();
  });
  const document = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  /** The minimum per 1,000 edits, in MB, because garbage collection swings by more than the allowed growth. */
  const sizes: number[] = [];
  for (let edit = 0; edit < SETTLING + EDITS; edit++) {
    await document.change(`${wrongLock}export const edit${edit} = ${'1 + '.repeat(edit % 50)}1;\n`);
    expect(await document.diagnostics()).toHaveLength(2);
    const thousand = Math.floor((edit - SETTLING) / 1_000);
    if (thousand < 0) continue;
    sizes[thousand] = Math.min(sizes[thousand] ?? Infinity, memoryOf(server.process.pid ?? 0));
  }
  expect(sizes).toHaveLength(EDITS / 1_000);
  expect(Math.max(...sizes) - (sizes[0] ?? 0)).toBeLessThan(5);
}, 600_000);

const memoryOf = (pid: number): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
