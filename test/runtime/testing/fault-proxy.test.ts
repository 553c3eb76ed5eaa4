import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const run = promisify(execFile);

test('a process ends after it cut a connection that was closing', async () => {
  const script = join(import.meta.dirname, '../../support/cut-at-end.mjs');
  await expect(run(process.execPath, [script], { timeout: 120_000 })).resolves.toMatchObject({
    stdout: 'done\n',
  });
});
