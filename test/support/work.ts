import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Work } from '../../eslint-plugin/dist/project/work.js';

/** Each parse and each run of the interpreter that this thread makes during an action. */
export async function recordWork(action: () => unknown): Promise<Work[]> {
  const work: Work[] = [];
  const record = (message: unknown): void => void work.push(message as Work);
  subscribe('lockproof:work', record);
  try {
    await action();
    return work;
  } finally {
    unsubscribe('lockproof:work', record);
  }
}

export function sumWork(work: readonly Work[]): Omit<Work, 'path' | 'purpose'> {
  const sum = (field: keyof ReturnType<typeof sumWork>): number =>
    work.reduce((total, item) => total + item[field], 0);
  return { steps: sum('steps'), runs: sum('runs'), parses: sum('parses'), parsedCalls: sum('parsedCalls') };
}
