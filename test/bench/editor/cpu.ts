/** CPU time and memory of a process, from Linux's `/proc`. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import parser from '@typescript-eslint/parser';
import { median } from '../../../scripts/median.mjs';

/** Of all threads, so that compilation and garbage collection count. */
export const cpuMsOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((thread) => parseFloat(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')) / 1e6)
    .reduce((sum, ms) => sum + ms);

export const peakMemoryMbOf = (pid: number): number =>
  Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;

/** Resolves once the process has done next to nothing for `quietMs`. */
export async function untilIdle(pid: number, quietMs: number): Promise<void> {
  let before: number;
  do {
    before = cpuMsOf(pid);
    await delay(quietMs);
  } while (cpuMsOf(pid) - before > 20);
}

/** The CPU time of a warm parse by `@typescript-eslint/parser`, the yardstick for a keystroke. */
export function parseMsOf(path: string, warmUp: number, rounds: number): number {
  const text = readFileSync(path, 'utf8');
  const samples = Array.from({ length: warmUp + rounds }, () => {
    const before = cpuMsOf(process.pid);
    parser.parseForESLint(text, { filePath: path, range: true, loc: true, tokens: true, comment: true });
    return cpuMsOf(process.pid) - before;
  });
  return median(samples.slice(warmUp));
}
