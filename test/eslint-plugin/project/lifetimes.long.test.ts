/**
 * Small projects of each lifetime, right ones beside their broken twins. A file starts with `expect:` and the lock's verdict or the
 * ids of its findings. The project's files follow, each after `-- NAME --`.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readArchive } from '../../support/cases.ts';
import { setUp } from '../../support/hosts/api.ts';

const listOnce = (words: readonly string[]): string => [...new Set(words)].join(', ');

describe.each(['section', 'hold', 'leadership'])('a %s', (lifetime) => {
  const folder = join(import.meta.dirname, 'fixtures', `${lifetime}s`);

  test.each(readdirSync(folder))('%s', async (name) => {
    const { header, files } = readArchive(join(folder, name));
    const expected = header.replace('expect:', '').trim();
    const { locks: listLocks, summarize } = setUp(files);
    const locks = await listLocks();
    const summaries = await Promise.all(Object.keys(files).map(summarize));
    const findings = summaries.flatMap((summary) => summary.findings.map(({ messageId }) => messageId));
    expect(listOnce(findings) || listOnce(locks.map(({ verdict }) => verdict)) || 'no lock').toBe(expected);
    expect(locks.filter((lock) => lock.lifetime !== lifetime)).toEqual([]);
  });
});
