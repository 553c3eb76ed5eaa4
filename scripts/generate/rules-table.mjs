// The overview of all rules, and what it shares with the pages: a rule's description, configs and repairs in words.
import plugin from 'eslint-plugin-lockproof';
import { pageName } from './page-name.mjs';
import { table, WORDS } from './texts.mjs';

export const describe = ({ docs }, language) => (language === 'zh' ? docs.descriptionZh : docs.description);

/** The first preset that has the rule, and its level there. */
export function presetOf(name, language) {
  const { config } = plugin.rules[name].meta.docs;
  const [level] = [plugin.configs[config].rules[`lockproof/${name}`]].flat();
  return `\`${config}\`${level === 'warn' ? WORDS[language].warning : ''}`;
}

export function repairOf(meta, language) {
  const { fix, suggestion } = WORDS[language];
  if (meta.docs.fix === 'fix') return fix;
  return meta.hasSuggestions ? suggestion : '';
}

/** Each rule with a link to its page. */
export function rulesTable(language) {
  const { overview } = WORDS[language];
  const rows = Object.entries(plugin.rules)
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([name, { meta }]) => [
      `[\`${name}\`](docs/rules/${pageName(name, language)})`,
      describe(meta, language),
      presetOf(name, language),
      repairOf(meta, language),
    ]);
  return table(overview, rows);
}
