/** A plan is synchronous, and may take seconds. */
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { Progress, type Session } from '../../../eslint-plugin/src/cli/check/progress.ts';
import { setUp } from '../../support/hosts/api.ts';

test('the status of a long step counts its seconds', async () => {
  const terminal = { isInteractive: true, progress: vi.fn() };
  const progress = new Progress({ terminal } as unknown as Session);
  await progress.step(3, 7, join(process.cwd(), 'a.js'));
  const later = performance.now() + 5_000;
  const clock = vi.spyOn(performance, 'now').mockReturnValue(later);
  const isCancelled = progress.request.isCancelled();
  clock.mockRestore();
  expect(isCancelled).toBe(false);
  expect(terminal.progress).toHaveBeenLastCalledWith(expect.stringMatching(/^\[3\/7 \d+s\] a\.js$/));
});

test('the search for dependents and the loop of --fix announce each file, also one without a finding', async () => {
  const { project, at } = setUp({ 'a.js': 'export const a = 1;', 'b.js': "export { a } from './a.js';" });
  const onFile = vi.fn(() => Promise.resolve());
  await project.dependentsOf([at('a.js')], { onFile });
  const files = [{ path: at('a.js'), explicit: false }];
  await project.applyFixes(files, { onFile, choose: () => Promise.resolve(null) }).next();
  expect(onFile.mock.calls).toEqual([
    [0, 1, at('b.js')],
    [0, 1, at('a.js')],
  ]);
});
