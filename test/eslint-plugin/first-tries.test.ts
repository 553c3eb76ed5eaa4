/** What ESLint reports on the snippets with which people first try the rules. */
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { SNIPPETS } from './first-tries.js';
import { plugin } from './plugin.js';
import { inProject } from './rules/projects.js';

/** No fix rewrites a GET that answers a callback, or a promisified method of an unknown client. */
const REPAIRED_BY_HAND = ['a callback unlock in two steps', 'a release through promisified commands'];

const PROJECT = dirname(inProject({ ioredis: '^5', lockproof: '*', redis: '^5' }));

/** Without a folder, the file has a bare name and no project, as under RuleTester. */
function lint({ code, extension }: (typeof SNIPPETS)[number], folder = '', lockproof = {}) {
  const config = { files: ['**/*.{js,ts}'], languageOptions: { parser: tsParser }, settings: { lockproof } };
  const filename = join(folder, `snippet.${extension}`);
  return new Linter({ cwd: folder || tmpdir() }).verify(code, [config, plugin.configs.ci], { filename });
}

test.each(SNIPPETS.filter(({ rule }) => rule !== 'none'))('$rule reports $title', (snippet) => {
  const isOwn = ({ ruleId }: Linter.LintMessage) => ruleId === `lockproof/${snippet.rule}`;
  expect(lint(snippet).filter(isOwn)).not.toEqual([]);
  const hasEdit = lint(snippet, PROJECT).some(
    (report) => isOwn(report) && (report.fix ?? report.suggestions),
  );
  expect(hasEdit).toBe(!REPAIRED_BY_HAND.includes(snippet.title));
});

test('a line that awaits at the top level gets its import without a package', () => {
  const code = "await redis.set('order:lock:10086', 'lock-owner', 'PX', 8000, 'NX');\n";
  const [report] = lint({ code, extension: 'js', rule: 'require-unique-token', title: '' });
  expect(report?.suggestions?.[0]?.fix.text).toContain("import { tryAcquireLease } from 'lockproof';");
});

test.each(SNIPPETS.filter(({ rule }) => rule === 'none'))('no rule reports $title', (snippet) => {
  expect(lint(snippet)).toEqual([]);
  // Every text has the name '', so the prefilter selects the file.
  expect(lint(snippet, PROJECT, { clients: [''] })).toEqual([]);
});
