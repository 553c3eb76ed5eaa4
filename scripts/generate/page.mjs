// The generated parts of a rule's page: its facts under the title, and its options.
import plugin from 'eslint-plugin-lockproof';
import { pageName } from './page-name.mjs';
import { describe, presetOf, repairOf } from './rules-table.mjs';
import { between, LANGUAGES, OPTIONS_ZH, table, WORDS } from './texts.mjs';

export function fillRulePage(text, name, language) {
  const page = between(text, 'rule', ruleFacts(name, language));
  const hasOptions = plugin.rules[name].meta.schema.length > 0;
  return hasOptions ? between(page, 'options', ruleOptions(name, language)) : page;
}

function ruleFacts(name, language) {
  const { meta } = plugin.rules[name];
  const words = WORDS[language];
  const other = LANGUAGES.find((l) => l !== language);
  const readme = language === 'zh' ? '../../README.zh-CN.md#规则' : '../../README.md#rules';
  return [
    sentence(describe(meta, language), language),
    words.facts(presetOf(name, language), repairOf(meta, language) || words.none),
    `[${words.otherLanguage}](${pageName(name, other)}) | [${words.allRules}](${readme})`,
  ].join('\n\n');
}

function ruleOptions(name, language) {
  const { meta } = plugin.rules[name];
  const words = WORDS[language];
  const [defaults] = meta.defaultOptions;
  const [recommended, strict] = ['recommended', 'strict'].map((preset) => {
    const entry = plugin.configs[preset].rules[`lockproof/${name}`];
    return { ...defaults, ...(Array.isArray(entry) ? entry[1] : {}) };
  });
  const rows = Object.entries(propertiesOf(meta)).map(([option, { description }]) => [
    `\`${option}\``,
    language === 'zh' ? inChinese(option) : description,
    `\`${recommended[option]}\``,
    `\`${strict[option]}\``,
  ]);
  return table(words.options, rows);
}

const propertiesOf = (meta) => meta.schema[0]?.properties ?? {};

function inChinese(option) {
  const text = OPTIONS_ZH[option];
  if (!text) throw new Error(`scripts/generate/texts.mjs has no Chinese for the option ${option}`);
  return text;
}

const sentence = (text, language) =>
  language === 'zh' ? `${text}。` : `${text[0].toUpperCase()}${text.slice(1)}.`;
