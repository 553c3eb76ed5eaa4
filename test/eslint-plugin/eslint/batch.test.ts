/** A run over many files looks at the disk rarely, and an editor's request as often as before. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Batch } from '../../../eslint-plugin/src/eslint/batch.ts';

test.each([
  ['a file that comes again', '0.js', 0],
  ['a pause', 'next.js', 5_000],
])('%s ends a batch', (_, path, pauseMs) => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(10_000);
  onTestFinished(() => {
    clock.mockRestore();
  });
  const batch = new Batch();
  const [first = 0, ...others] = Array.from({ length: 50 }, (_, index) => batch.add(`${index}.js`));
  expect(others.at(-1)).toBeGreaterThan(first);
  clock.mockReturnValue(10_000 + pauseMs);
  expect(batch.add(path)).toBe(first);
});
