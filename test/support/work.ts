import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Work } from '../../eslint-plugin/src/project/cache/work.ts';
import type { Computation } from '../../eslint-plugin/src/workspace/results.ts';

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

type Result = Pick<Computation, 'cause' | 'key'> & { readonly work: Work[] };

/** Each result that this thread computes during an action, with the work that no result inside it has done. */
export async function recordResults(action: () => unknown): Promise<Result[]> {
  const [results, running] = [[] as Result[], [] as Result[]];
  const onWork = (message: unknown): void => void running.at(-1)?.work.push(message as Work);
  const onResult = (message: unknown): void => {
    const { key, cause, isDone } = message as Computation;
    if (isDone) results.push(...running.splice(-1));
    else running.push({ key, cause, work: [] });
  };
  subscribe('lockproof:work', onWork);
  subscribe('lockproof:result', onResult);
  try {
    await action();
    return results;
  } finally {
    unsubscribe('lockproof:work', onWork);
    unsubscribe('lockproof:result', onResult);
  }
}

export function sumWork(work: readonly Work[]): Omit<Work, 'path' | 'plan' | 'purpose'> {
  const sum = (field: keyof ReturnType<typeof sumWork>): number =>
    work.reduce((total, item) => total + item[field], 0);
  return { steps: sum('steps'), runs: sum('runs'), parses: sum('parses'), parsedCalls: sum('parsedCalls') };
}
