/** One configuration, which gives the same findings with and without ESLint. */
import { Ajv } from 'ajv';
import { Linter } from 'eslint';
import { buildConfigSchema, ConfigError } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, CORRECT, WRONG } from '../project/samples.ts';

const RULE = 'lockproof/no-blind-release';
const BLIND = ['error blindDelete'];
// A rule's options may be left out of `[level, options]`, and Ajv would warn of that for each rule.
const matchesSchema = new Ajv({ strictTuples: false }).compile(buildConfigSchema());

/** A deduplication marker: it is deleted only after a failure. */
const MARKER = `${CLIENT}export async function handle(id, work) {
  if (!(await redis.set('seen:' + id, crypto.randomUUID(), 'EX', 60, 'NX'))) return;
  try { await work(); } catch (error) { await redis.del('seen:' + id); throw error; }
}`;
const WEAK = CORRECT.replace('crypto.randomUUID()', 'Math.random().toString(36).slice(2, 6)');

test.each<[string, string, object, string[]]>([
  ['no configuration', WRONG, {}, BLIND],
  ['ignoreKeys', WRONG, { ignoreKeys: ['dock:'] }, []],
  ['a rule that is off', WRONG, { rules: { 'no-blind-release': 'off' } }, []],
  ['exclude', WRONG, { exclude: ['./src'] }, []],
  ['an exception to exclude', WRONG, { exclude: ['*.js', '!a.js'] }, BLIND],
  ['disable-next-line', WRONG.replace('  try', `// eslint-disable-next-line a, ${RULE} -- why\ntry`), {}, []],
  ['disable-line', WRONG.replace('try', '/* eslint-disable-line */ try'), {}, []],
  ['disabling another rule', `/* eslint-disable lockproof/require-expiry */${WRONG}`, {}, BLIND],
  ['disable', `/* eslint-disable */${WRONG}`, {}, []],
  ['disable in a line comment', `// eslint-disable\n${WRONG}`, {}, BLIND],
  ['disable, then enable', `/* eslint-disable */ /* eslint-enable ${RULE} */${WRONG}`, {}, BLIND],
  [
    'our disable-next-line',
    WRONG.replace('  try', '// lockproof-disable-next-line no-blind-release -- why\ntry'),
    {},
    [],
  ],
  [
    'ours, above another comment',
    WRONG.replace('  try', `// lockproof-disable-next-line ${RULE}\n// @ts-ignore\ntry`),
    {},
    [],
  ],
  ['ours, above an empty line', WRONG.replace('  try', '// lockproof-disable-next-line\n\ntry'), {}, BLIND],
  ['our disable-line', WRONG.replace('try', '/* lockproof-disable-line */ try'), {}, []],
  ['ours, for another rule', `// lockproof-disable require-expiry\n${WRONG}`, {}, BLIND],
  ['our disable, then eslint-enable', `// lockproof-disable\n/* eslint-enable */${WRONG}`, {}, []],
  ['our disable, then our enable', `// lockproof-disable\n// lockproof-enable\n${WRONG}`, {}, BLIND],
  ['a level in a comment', `/* eslint ${RULE}: warn */${WRONG}`, {}, ['warning blindDelete']],
  ['a marker', MARKER, {}, []],
  ['lockKeys', MARKER, { lockKeys: ['seen:'] }, BLIND],
  ['`lock` above the acquire', MARKER.replace('  if', '// lockproof: lock\n// why\nif'), {}, BLIND],
  [
    '`not-a-lock` after the acquire',
    WRONG.replace('return;', 'return; // lockproof: not-a-lock -- why'),
    {},
    [],
  ],
  [
    '`not-a-lock` after the statement before',
    WRONG.replace('UUID();', 'UUID(); // lockproof: not-a-lock'),
    {},
    BLIND,
  ],
  ['`not-a-lock` in a string', WRONG.replace('return;', "return '// lockproof: not-a-lock';"), {}, BLIND],
  ['a likely defect', WEAK, {}, []],
  ['minConfidence', WEAK, { minConfidence: 'likely' }, ['error weakToken']],
])('%s', async (_, text, config, expected) => {
  expect(matchesSchema(config)).toBe(true);
  const { root, at, summarize } = setUp({
    'src/a.js': text,
    'lockproof.config.json': JSON.stringify(config),
  });
  const { findings } = await summarize('src/a.js');
  expect(findings.map(({ severity, messageId }) => `${severity} ${messageId}`)).toEqual(expected);
  const messages = new Linter({ cwd: root })
    .verify(
      text,
      [plugin.configs.recommended, { settings: { lockproof: { fixes: 'none' } } }],
      at('src/a.js'),
    )
    .filter(({ ruleId }) => ruleId?.startsWith('lockproof/'));
  expect(messages).toMatchObject(
    findings.map(({ rule, message, line, column, endLine, endColumn }) => ({
      ruleId: rule,
      message,
      line,
      column,
      endLine,
      endColumn,
    })),
  );
});

test("the nearest file applies, with comments, and the host's settings override it key by key", async () => {
  const { summarize } = setUp(
    {
      'lockproof.config.json': '{ "exclude": ["*"] }',
      'api/lockproof.config.json': `\uFEFF{ "preset": "strict", "language": "zh-CN", "ignoreKeys": ["dock"], // ours
        "rules": { "no-guessed-ttl": ["warn", { "maxTtlMs": 500 }], "require-renewal": "off", } }`,
      'api/a.js': CORRECT,
    },
    { configFor: () => ({ settings: { ignoreKeys: [] } }) },
  );
  const { findings } = await summarize('api/a.js');
  expect(findings).toMatchObject([
    { messageId: 'tooLong', severity: 'warning' },
    { messageId: 'failingRelease' },
  ]);
  expect(findings[0]?.message).toContain('500 毫秒');
});

test.each<[unknown, string]>([
  [[], 'must hold a JSON object'],
  [{ ignorekeys: [] }, '"ignorekeys" is not a known setting'],
  [{ lockKeys: [''] }, '"lockKeys[0]" must not be empty'],
  [{ rules: { 'require-expiry': 'loud' } }, '"rules.require-expiry" must be one of "off"'],
  [{ rules: { 'no-guessed-ttl': [2, { maxTtlMs: 1 }] } }, 'maxTtlMs" must be at least 100'],
  [{ wrappers: { acquire: [{ key: 1 }] } }, '"wrappers.acquire[0].name" is missing'],
  [undefined, 'invalid JSON'],
])('rejects %j and names the cause', async (config, cause) => {
  expect(matchesSchema(config)).toBe(false);
  const summary = setUp({
    'a.js': '',
    'lockproof.config.json': config ? JSON.stringify(config) : '{',
  }).summarize('a.js');
  await expect(summary).rejects.toThrow(ConfigError);
  await expect(summary).rejects.toThrow(cause);
});

test.each([
  [false, ['a.js:4', 'a.js:5']],
  [true, ['a.js:4', 'a.js:5', 'test/b.js:2']],
])('with `tests: %s` for their folder, the search for a key finds %j', async (tests, expected) => {
  const { locks, place } = setUp({
    'a.js': WRONG,
    'test/lockproof.config.json': JSON.stringify({ tests }),
    'test/b.js': `${CLIENT}export const isBusy = (id) => redis.exists(\`dock:lock:\${id}\`);`,
    'test/invalid/lockproof.config.json': '{',
    'test/invalid/c.js': '',
  });
  expect((await locks(['a.js'])).flatMap(({ uses }) => uses.map(place))).toEqual(expected);
});
