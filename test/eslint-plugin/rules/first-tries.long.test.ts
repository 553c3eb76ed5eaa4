/** What ESLint reports on the snippets with which people first try the rules. */
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { SNIPPETS } from './first-tries.ts';
import { inProject } from './projects.ts';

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

const IMPORTS_RUNTIME = /(?:from |require\()['"]lockproof['"]/;
/** The runtime takes no callbacks, and the DEL behind a refused script only has to go. */
const SUITING_RUNTIME = SNIPPETS.filter(
  ({ rule, title }) =>
    !['none', 'no-delete-after-lost'].includes(rule) && !/callback|promisified/.test(title),
);
const WITHOUT_RUNTIME = dirname(inProject({ ioredis: '^5', redis: '^5' }));

test.each(SUITING_RUNTIME)('without the runtime, a suggestion imports it for $title', (snippet) => {
  for (const folder of ['', WITHOUT_RUNTIME]) {
    const reports = lint(snippet, folder);
    expect(reports.map(({ fix }) => fix?.text).join()).not.toMatch(IMPORTS_RUNTIME);
    const offers = reports.flatMap(({ suggestions = [] }) => suggestions);
    expect(offers.find(({ fix }) => IMPORTS_RUNTIME.test(fix.text))?.desc).toContain('needs lockproof');
  }
});

test('a text without a file name gets a type for its new parameter', () => {
  const code = `export const lock = (key: string) => redis.set(\`lock:\${key}\`, '1', 'EX', 60, 'NX');
export const unlock = (key: string) => redis.del(\`lock:\${key}\`);
`;
  const { plugins = {}, rules = {} } = plugin.configs.ci;
  const [report] = new Linter().verify(code, { plugins, rules, languageOptions: { parser: tsParser } });
  expect(report?.suggestions?.at(-1)?.fix.text).toContain('unlock = (key: string, token: string)');
});

const AROUND = (
  work: string,
): string => `const FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export async function run(redis) {
  const token = crypto.randomUUID();
  if (!(await redis.set('job:lock', token, 'PX', 8000, 'NX'))) {
    // Someone else has it.
    return false;
  }
  ${work.replace('RELEASE', "await redis.eval(FREE, 1, 'job:lock', token);")}
  return true;
}
`;

test.each([
  ['a comment', '// The work goes here.\n  RELEASE', 1],
  ['a log', "console.log('working');\n  RELEASE", 1],
  ['a sleep', 'await new Promise((done) => setTimeout(done, 100));\n  RELEASE', 1],
  ['an empty try', 'try {} finally { RELEASE }', 1],
  ['nothing, as in a probe', 'RELEASE', 0],
  ['a comment about the release', '// It was free, so release it at once.\n  RELEASE', 0],
])('an unchecked release behind %s', (title, work, count) => {
  const reports = lint({ code: AROUND(work), extension: 'js', rule: 'no-unchecked-release', title });
  expect(reports.map(({ messageId }) => messageId)).toEqual(Array(count).fill('uncheckedRelease'));
});
