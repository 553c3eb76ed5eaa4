/** Polling helpers for the workbench. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Most steps take a second, but a busy machine may need minutes. */
export const STEP_TIMEOUT_MS = 180_000;

/**
 * Calls `probe` until it gives something truthy, and returns that.
 * @param what names the awaited thing in the error; a function does so at the time of the error
 * @throws when nothing came within `timeoutMs`
 */
export async function poll<T>(
  what: string | (() => string),
  probe: () => T | Promise<T>,
  timeoutMs = STEP_TIMEOUT_MS,
): Promise<NonNullable<Exclude<T, false>>> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const value = await probe();
    if (value) return value as NonNullable<Exclude<T, false>>;
    if (performance.now() > end) {
      throw new Error(`waited ${timeoutMs} ms for ${typeof what === 'string' ? what : what()}`);
    }
    await sleep(50);
  }
}

/** True if a wait ended before its timeout. */
export async function succeeds(wait: Promise<unknown>): Promise<boolean> {
  return wait.then(
    () => true,
    () => false,
  );
}
