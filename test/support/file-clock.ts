import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from './until.ts';

/**
 * Waits until a write gets a later file time than all writes so far. A file system's clock ticks every few milliseconds, or only once
 * a second, and two writes within one tick look like one.
 */
export async function untilFileClockTicks(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-clock-'));
  const touch = (): number => {
    writeFileSync(join(folder, 'probe'), 'x');
    return statSync(join(folder, 'probe')).ctimeMs;
  };
  try {
    const start = touch();
    await until('the clock of the file system ticks', () => touch() > start);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
