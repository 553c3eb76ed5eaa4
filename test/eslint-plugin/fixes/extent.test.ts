/** No writer gives a field a foreign value, so these tests alter a real draft, and hand it to the unbundled verifier. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withRequest } from '../../../eslint-plugin/dist/api/plans.js';
import { Session } from '../../../eslint-plugin/dist/api/session.js';
import { summarizeFile } from '../../../eslint-plugin/dist/api/summarize.js';
import { CHANGES } from '../../../eslint-plugin/dist/fixes/changes.js';
import type { FixRequest } from '../../../eslint-plugin/dist/fixes/index.js';
import { assessDraft } from '../../../eslint-plugin/dist/fixes/plan/assess.js';
import { withPlanBudget } from '../../../eslint-plugin/dist/fixes/plan/budget.js';
import { chooseFix } from '../../../eslint-plugin/dist/fixes/plan/index.js';
import { setUp } from '../project/support.js';
import { readCase } from './golden/case-file.js';

/** Its leader has the field `lane: number | null`. */
const CASE = new URL('../fixtures/fixes/extent/steps-down-with-null.txtar', import.meta.url);

async function assessStepDown(assignment: string) {
  const { root, at } = setUp(readCase(readFileSync(CASE, 'utf8')).files);
  const [session, path] = [new Session({ root }), at('lanes.ts')];
  const assess = (request: FixRequest) => {
    const { draft } = chooseFix(request, { verify: false });
    if (!draft) throw new Error('The renewal has no draft.');
    const edits = draft.edits.map((edit) => ({
      ...edit,
      text: edit.text.replace('this.lane = null', assignment),
    }));
    return assessDraft(request, { ...draft, edits }, true, false).fix;
  };
  const { findings } = await session.run(path, {}, () => summarizeFile(session.requestFor(path, true)));
  const finding = findings.find(({ messageId }) => messageId === 'blindRenew');
  if (!finding) throw new Error('The renewal has no finding.');
  const fix = await session.run(path, {}, () =>
    withRequest(session, finding, (request) => withPlanBudget(() => assess(request))),
  );
  if (!fix || fix instanceof Error) throw new Error('The draft was not assessed.', { cause: fix });
  expect(fix.files[0]?.after).toContain(`if (!renewed) ${assignment};`);
  return { kind: fix.kind, changes: fix.changes.map(({ en }) => en) };
}

const RESETS = `${CHANGES.resetsState.en} (line 25)`;

test('a draft that writes false into a field for a number or null names that value', async () => {
  expect(await assessStepDown('this.lane = false')).toEqual({
    kind: 'unsafe',
    changes: [`${CHANGES.writesState.en} (line 25)`, RESETS],
  });
});

test('the null that the project writes itself is only a reset', async () => {
  expect(await assessStepDown('this.lane = null')).toEqual({ kind: 'unsafe', changes: [RESETS] });
});
