import { onTestFinished, vi } from 'vitest';
import { requireOwnProcess } from './own-process.ts';

/** Collects process warnings until the end of the test. */
export function collectWarnings(): readonly string[] {
  requireOwnProcess();
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((warning) => {
    warnings.push(String(warning));
  });
  onTestFinished(() => {
    spy.mockRestore();
  });
  return warnings;
}
