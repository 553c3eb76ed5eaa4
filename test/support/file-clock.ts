import { statSync } from 'node:fs';
import { buildProject } from './project.ts';
import { until } from './until.ts';

/**
 * Waits until a write gets a later file time than all writes so far. A file system's clock ticks every few milliseconds, or only once
 * a second, and two writes within one tick look like one.
 */
export async function untilFileClockTicks(): Promise<void> {
  using project = buildProject();
  const touch = (): number => {
    project.write('probe', 'x');
    return statSync(project.at('probe')).ctimeMs;
  };
  const start = touch();
  await until('the clock of the file system ticks', () => touch() > start);
}
