/** Spending a whole budget takes many seconds, so these tests load the unbundled modules, and spend most of it beforehand. */
import { expect, test } from 'vitest';
import { createProject } from '../../../eslint-plugin/src/api/index.ts';
import { chargePlan, withPlanBudget } from '../../../eslint-plugin/src/fixes/draft/budget.ts';
import { setUp } from '../../support/hosts/api.ts';
import { WRONG } from '../project/samples.ts';

async function planAfter(spentSteps: number) {
  const { root, at } = setUp({ 'dock.js': WRONG });
  const project = createProject({ root });
  const { findings } = await project.summarize(at('dock.js'));
  const [finding] = findings;
  if (!finding) throw new Error('The lock has no finding.');
  const fix = await withPlanBudget(() => {
    chargePlan(spentSteps);
    return project.planFix(finding);
  });
  return { fix, findings, after: await project.summarize(at('dock.js')) };
}

test('a plan within its budget gives the fix', async () => {
  expect((await planAfter(400_000)).fix).toMatchObject({ kind: 'safe' });
});

test('a plan past its budget is declined with that reason, and the finding stays', async () => {
  const { fix, findings, after } = await planAfter(499_990);
  expect(fix).toMatchObject({ kind: 'declined', reason: 'tooManySteps' });
  expect(after.findings).toEqual(findings);
});
