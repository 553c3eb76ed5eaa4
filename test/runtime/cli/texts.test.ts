/** What the command says in one language, it says in the other. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findLanguage } from '../../../eslint-plugin/src/cli/shared/texts.ts';
import { TEXTS as PLUGIN_TEXTS } from '../../../eslint-plugin/src/cli/texts.ts';
import { TEXTS } from '../../../runtime/src/cli/texts.ts';
import { lockproof, lockproofHere } from '../../support/hosts/command-line.ts';
import { root } from '../../support/project.ts';

/** The texts by their place in the table; a function's source stands for what it says. */
function sentences(value: unknown, place = ''): Map<string, string> {
  if (typeof value !== 'object' || value === null) return new Map([[place, String(value)]]);
  return new Map(Object.entries(value).flatMap(([name, part]) => [...sentences(part, `${place}/${name}`)]));
}

/** Commands to type, names and punctuation. */
const WITHOUT_WORDS =
  /^\/language$|\/(?:usage|server|examples\/\d+)$|^\/prove\/(?:title|step|notApplicable)$|^\/check\/(?:comma|colon|semicolon|sentence|withNote|withSentence)$/;

test.each([
  ['plugin', PLUGIN_TEXTS],
  ['runtime', TEXTS],
])('every text of the %s has its translation', (_, { en, zh }) => {
  const chinese = sentences(zh);
  expect([...chinese.keys()]).toEqual([...sentences(en).keys()]);
  const untranslated = [...chinese].filter(
    ([place, text]) => !WITHOUT_WORDS.test(place) && !/[\u4E00-\u9FFF]/.test(text),
  );
  expect(untranslated).toEqual([]);
});

test.each([
  [{ LANG: 'zh_CN.UTF-8' }, 'zh'],
  [{ LANG: 'en_US.UTF-8' }, 'en'],
  [{ LC_ALL: 'C', LANG: 'zh_CN.UTF-8' }, 'en'],
  [{ LC_ALL: '', LC_MESSAGES: 'zh_SG', LANG: 'en' }, 'zh'],
  [{ LANG: 'zh_TW' }, 'en'],
  [{}, 'en'],
])('%j reads %s', (env, language) => {
  expect(findLanguage(env)).toBe(language);
});

const COMMANDS = ['init', 'check', 'explain', 'report', 'prove', 'init-test', 'ttl', 'doctor', 'watch'];

test.each(COMMANDS)('%s --help describes every option, in both languages', async (command) => {
  const runs = [];
  for (const language of ['en', 'zh-CN']) {
    runs.push(await lockproofHere([command, '--help', '--lang', language]));
  }
  const options = runs.map(({ code, stdout }) => {
    expect(code).toBe(0);
    const rows = [...stdout.matchAll(/^ {2}--([\w-]+)(?: \S+)? {2,}(\S.*)$/gm)];
    expect(rows).toHaveLength(stdout.match(/^ {2}--/gm)?.length ?? -1);
    return rows.map(([, name]) => name);
  });
  expect(options[1]).toEqual(options[0]);
});

test('--version is that of the package', async () => {
  const { version } = JSON.parse(readFileSync(join(root, 'runtime/package.json'), 'utf8')) as {
    version: string;
  };
  expect(await lockproof(['--version'])).toMatchObject({ code: 0, stdout: `${version}\n` });
});

test('the general help lists the commands', async () => {
  const { stdout } = await lockproofHere([]);
  expect([...stdout.matchAll(/^ {2}([\w-]+) {2,}\S/gm)].map(([, name]) => name)).toEqual(COMMANDS);
});

test.each([
  [['prov'], /unknown command prov; npx --no -- lockproof --help/],
  [['prove', '--redsi', 'x'], /unknown option --redsi/],
  [['prove', '--redis'], /--redis needs a value: --redis URL/],
  [['prove', '--redis', '--json'], /--redis needs a value/],
  [['prove', '--json=yes'], /--json takes no value/],
  [['prove', '-x'], /unknown option -x/],
  [['--redis', 'x'], /unknown command --redis/],
  [['prove', '--lang', 'fr'], /unknown language fr; choose en or zh-CN/],
])('%j is refused', async (args, message) => {
  const { code, stderr } = await lockproofHere(args);
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
});
