// The page of public accidents: code that is linted here, the race that the rules see in it, and its repair.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { structuredPatch } from 'diff';
import { Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { loadTypescript } from '../load-typescript.mjs';
import { PAGES, pageName } from '../page-name.mjs';
import { ACCIDENTS, FIXTURES } from './list.mjs';

const root = join(import.meta.dirname, '../../..');
const { raceTextsIn } = await loadTypescript(
  new URL('../../../extension/src/server/answers/race-texts.ts', import.meta.url),
);
const { durationIn } = await loadTypescript(
  new URL('../../../extension/src/protocol/duration.ts', import.meta.url),
);

const WORDS = {
  en: { report: 'The report', place: (line) => ` (${line})` },
  zh: { report: '原始报告', place: (line) => `（${line}）` },
};

function lint(code, language, preset) {
  const linter = new Linter({ cwd: root });
  const settings = {
    lockproof: {
      ...plugin.configs[preset].settings?.lockproof,
      language: language === 'zh' ? 'zh-CN' : 'en',
    },
  };
  const messages = linter.verify(code, [{ ...plugin.configs[preset], settings }], {
    filename: join(root, 'shop.js'),
  });
  return { messages, source: linter.getSourceCode() };
}

/** What two requests do, step by step; the message of the rule where there is no race to tell. */
function story({ messages, source }, language) {
  const [message] = messages;
  const race = plugin.raceBehind(source, message);
  if (!race) return plugin.splitMessage(message.message).message;
  const locale = language === 'zh' ? 'zh-CN' : 'en';
  const { deeds, costs, line } = raceTextsIn(locale);
  const ttl = race.ttlMs === null ? null : durationIn(locale, race.ttlMs);
  const steps = race.steps.map(({ who, deed, range, isHarm }, index) => {
    const text = deeds[deed](who, who === 'A' ? 'B' : 'A', ttl);
    const place = range ? WORDS[language].place(line(source.getLocFromIndex(range[0]).line)) : '';
    return `${index + 1}. ${isHarm ? `**${text}**` : text}${place}`;
  });
  return [...steps, '', costs[race.cost]].join('\n');
}

const changes = (before, after) =>
  structuredPatch('', '', `${before}\n`, `${after}\n`, '', '', { context: 0 })
    .hunks.map(({ lines }) => lines.join('\n'))
    .join('\n@@\n');

function section({ name, issue, ...texts }, language) {
  const [before, after] = ['before', 'after'].map((which) =>
    readFileSync(join(root, FIXTURES, name, `${which}.js`), 'utf8').trim(),
  );
  const found = lint(before, language, 'recommended');
  if (found.messages.length === 0) throw new Error(`nothing is found in ${name}/before.js`);
  // Each example mends one accident, and only some of them are about renewal.
  const left = lint(after, language, 'strict').messages.find(
    ({ ruleId }) => ruleId !== 'lockproof/require-renewal',
  );
  if (left) throw new Error(`${name}/after.js is still wrong: ${left.message}`);
  const [title, text] = texts[language];
  const words = WORDS[language];
  const rule = found.messages[0].ruleId.replace('lockproof/', '');
  return [
    `## ${title}`,
    text,
    `\`\`\`js\n${before}\n\`\`\``,
    story(found, language),
    `\`\`\`diff\n${changes(before, after)}\n\`\`\``,
    `[${words.report}](https://github.com/${issue}) | [\`${rule}\`](../${PAGES}/${pageName(rule, language)})`,
  ].join('\n\n');
}

export const accidents = (language) => ACCIDENTS.map((each) => section(each, language)).join('\n\n');
