import { VirtualClock } from 'lockproof/testing';
import { expect, test } from 'vitest';
import { systemClock } from '../../runtime/src/clock.ts';
import { withTimeout } from '../../runtime/src/timeout.ts';

test('each timeout fires on time, whichever command came first', async () => {
  const clock = new VirtualClock();
  const start = clock.now();
  const timeOut = (ms: number): Promise<number> =>
    withTimeout(clock, new Promise<number>(() => undefined), ms).catch(() => (clock.now() - start) / ms);
  const ratios = Promise.all([5_000, 100, 2_000].map(timeOut));
  await clock.advance(6_000);
  for (const ratio of await ratios) {
    expect(ratio).toBeGreaterThanOrEqual(1);
    expect(ratio).toBeLessThan(1.07);
  }
});

test('a timeout keeps the process alive only while a command is pending', async () => {
  const countTimers = (): number =>
    process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
  const before = countTimers();
  for (let round = 0; round < 2; round++) {
    const command = withTimeout(systemClock, Promise.resolve(), 600_000);
    expect(countTimers()).toBe(before + 1);
    await command;
    expect(countTimers()).toBe(before);
  }
});
