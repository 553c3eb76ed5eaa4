/** The jobs for GitHub Actions and GitLab: their command finds a wrong lock and writes the file that is uploaded. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { lockproof, project } from '../support/hosts/command-line.ts';
import { root } from '../support/project.ts';

const read = (name: string): unknown => parse(readFileSync(join(root, 'examples', name), 'utf8'));

/** Runs the command among some lines of a job, on a wrong lock, and reads the file that the job uploads. */
async function uploaded(lines: readonly (string | undefined)[], file: string): Promise<unknown> {
  const [, args = ''] = lines.map((line = '') => /^npx --no lockproof (.*)$/.exec(line)).find(Boolean) ?? [];
  const wrong = readFileSync(join(root, 'test/full/fixtures/shop/src/lock.js'), 'utf8');
  const folder = project(['eslint', 'eslint-plugin-lockproof'], { 'lock.js': wrong });
  expect(existsSync(join(folder, file))).toBe(false);
  expect(await lockproof(args.split(' '), { cwd: folder })).toMatchObject({ code: 1, stderr: '' });
  return JSON.parse(readFileSync(join(folder, file), 'utf8'));
}

test('GitHub gets the findings for its code scanning', async () => {
  const { permissions, jobs } = read('github-actions/lockproof.yml') as {
    permissions: Record<string, string>;
    jobs: { check: { steps: { run?: string; uses?: string; with?: Record<string, string> }[] } };
  };
  const { steps } = jobs.check;
  const upload = steps.find(({ uses }) => uses?.startsWith('github/codeql-action/upload-sarif@'));
  expect(permissions['security-events']).toBe('write');
  const sarif = await uploaded(
    steps.map(({ run }) => run),
    upload?.with?.sarif_file ?? '',
  );
  expect((sarif as { runs: { results: unknown[] }[] }).runs[0]?.results).not.toEqual([]);
});

test('GitLab gets the findings for its merge requests', async () => {
  const { lockproof: job } = read('gitlab/lockproof.gitlab-ci.yml') as {
    lockproof: { script: string[]; artifacts: { when: string; reports: { codequality: string } } };
  };
  expect(job.artifacts.when).toBe('always');
  const [first, ...others] = (await uploaded(job.script, job.artifacts.reports.codequality)) as {
    fingerprint: string;
  }[];
  expect(first).toEqual({
    check_name: 'lockproof/require-unique-token',
    description: expect.stringContaining('Every request stores the same value') as string,
    fingerprint: expect.stringMatching(/^[\da-f]{32}$/) as string,
    severity: 'critical',
    location: {
      path: 'lock.js',
      lines: { begin: expect.any(Number) as number, end: expect.any(Number) as number },
    },
  });
  expect(others.map(({ fingerprint }) => fingerprint)).not.toContain(first?.fingerprint);
});
