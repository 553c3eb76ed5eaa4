/** ESLint cannot edit other files. Of a fix that has to, it gets a first step, and the findings that follow have the rest. */
import type { FixRequest } from '../request.js';
import type { Rewrite } from '../result.js';
import { assessDraft, type Assessment } from './assess.js';
import { isDraft, type Draft } from './draft.js';
import { createVerifiers } from './verify.js';

const MAX_COMPARED_CALLERS = 2;

/**
 * A step is as safe as the whole fix that it leads to, and need not remove the finding. Null if there is none, or if the callers that
 * have yet to move would notice it.
 * @throws {Obstacle} if the whole fix fails
 */
export function assessFirstStep(
  request: FixRequest,
  whole: Draft,
  path: string,
  verify: boolean,
): Assessment | null {
  const step = whole.firstStep?.(path) ?? null;
  if (!isDraft(step)) return null;
  const end = assessDraft(request, whole, verify, false);
  const own = assessDraft({ ...request, finding: undefined }, step, verify, false);
  if (verify && changesCallers(request, whole, own.fix)) return null;
  const { kind, changes, notes } = end.fix;
  return kind === 'safe' ? own : { ...end, fix: { ...own.fix, kind, changes, notes } };
}

function changesCallers({ file }: FixRequest, { edits }: Draft, { files }: Rewrite): boolean {
  const verifiers = createVerifiers(file, files, []);
  return [...new Set(edits.flatMap(({ path }) => path ?? []))]
    .filter((path) => files.every((change) => change.path !== path) && !file.project.isTest(path))
    .slice(0, MAX_COMPARED_CALLERS)
    .flatMap((path) => file.open(path) ?? [])
    .some((caller) => verifiers.forCaller(caller).findDifferences().length > 0);
}
