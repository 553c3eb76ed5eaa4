/** The analysis thread's limit on CPU time. The clock and the worker are stand-ins, since the limit is half a minute. */
import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import { AnalysisThread, QuarantinedError } from '../../../extension/src/server/analysis/thread.ts';
import type { Target } from '../../../extension/src/server/analysis/types.ts';

const workers = vi.hoisted((): (EventEmitter & { isTerminated: boolean })[] => []);

vi.mock('node:worker_threads', () => ({
  Worker: function () {
    const worker = Object.assign(new EventEmitter(), {
      isTerminated: false,
      postMessage: () => undefined,
      terminate: () => (worker.isTerminated = true),
    });
    workers.push(worker);
    return worker;
  },
}));

beforeEach(() => {
  workers.length = 0;
  vi.useFakeTimers({ now: 0 });
  vi.spyOn(process, 'cpuUsage').mockImplementation((start) => ({
    user: Date.now() * 1_000 - (start?.user ?? 0),
    system: 0,
  }));
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const MINUTE = 60_000;
const TARGET = { path: '/shop/stock.js' } as Target;
const createThread = () => new AnalysisThread({ log: () => undefined, onConfigRead: () => undefined });

it('ends a plan that the user did not ask for', async () => {
  const plan = createThread().run('fixFileForMenu', TARGET);
  vi.advanceTimersByTime(MINUTE);
  await expect(plan).rejects.toThrow(QuarantinedError);
});

it('lets a plan with progress and Cancel finish', async () => {
  const plan = createThread().run('fixFile', TARGET, { isWatched: true });
  vi.advanceTimersByTime(10 * MINUTE);
  workers[0]?.emit('message', { result: 'edits' });
  expect(await plan).toBe('edits');
});

it('ends the thread of such a plan if it ignores Cancel', async () => {
  const source = new CancellationTokenSource();
  const plan = createThread().run('fixFile', TARGET, { isWatched: true, token: source.token });
  vi.advanceTimersByTime(10 * MINUTE);
  source.cancel();
  await expect(plan).rejects.toThrow('cancelled');
  expect(workers[0]?.isTerminated).toBe(false);
  vi.advanceTimersByTime(MINUTE);
  expect(workers.map(({ isTerminated }) => isTerminated)).toEqual([true]);
});
