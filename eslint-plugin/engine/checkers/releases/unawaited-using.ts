/** Reports a `using` that acquires a lock and lacks an `await`. It finds no method to release with, so it throws and the lock stays held. */
import { contains } from '../../syntax.ts';
import type { Section } from '../section/section.ts';

export function checkUnawaitedUsing({ baselineTrace, keyState, report }: Section): void {
  for (const site of baselineTrace.run.unawaitedResources)
    if (keyState.acquire.callStack.some((call) => contains(site, call)))
      report({ defect: 'missingMethod', site });
}
