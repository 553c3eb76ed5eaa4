// What the extension's manifest, its texts and its READMEs say of settings, rules and languages, from their one source in the code.
import plugin from 'eslint-plugin-lockproof';
import { EDITOR_LANGUAGES } from '../../extension/src/protocol/languages.ts';
import { SETTINGS } from '../../extension/src/protocol/settings.ts';
import { between, table, WORDS } from './texts.mjs';

const RULES = Object.entries(plugin.rules).sort(([a], [b]) => a.localeCompare(b));
const textsOf = (language) => [
  ...Object.entries(SETTINGS).flatMap(([name, { description, choices = {} }]) => [
    [`settings.${name}`, description[language]],
    ...Object.entries(choices).map(([value, text]) => [`settings.${name}.${value}`, text[language]]),
  ]),
  ...RULES.map(([name, { meta }]) => [
    `rules.${name}`,
    language === 'zh' ? meta.docs.descriptionZh : meta.docs.description,
  ]),
];

/** package.json with the settings and the languages that start the extension. */
export function manifest(text) {
  const json = JSON.parse(text);
  json.activationEvents = Object.keys(EDITOR_LANGUAGES).map((language) => `onLanguage:${language}`);
  json.capabilities.untrustedWorkspaces.restrictedConfigurations = Object.entries(SETTINGS)
    .filter(([, { restricted }]) => restricted)
    .map(([name]) => `lockproof.${name}`);
  json.contributes.configuration = {
    title: 'Lockproof',
    properties: Object.fromEntries(
      Object.entries(SETTINGS).map(([name, setting], order) => [
        `lockproof.${name}`,
        { order, ...property(name, setting) },
      ]),
    ),
  };
  return JSON.stringify(json, null, 2);
}

function property(name, { default: value, choices, schema }) {
  return {
    scope: 'resource',
    type: Array.isArray(value) ? 'array' : typeof value,
    default: value,
    markdownDescription: `%settings.${name}%`,
    ...(choices && {
      enum: Object.keys(choices),
      markdownEnumDescriptions: Object.keys(choices).map((choice) => `%settings.${name}.${choice}%`),
    }),
    ...schema,
    ...(name === 'rules' && { properties: levelsByRule(schema.additionalProperties) }),
  };
}

/** So that the editor of settings completes the names of the rules. */
const levelsByRule = (level) =>
  Object.fromEntries(
    RULES.map(([name]) => [`lockproof/${name}`, { ...level, description: `%rules.${name}%` }]),
  );

/** package.nls.json or its translation: the generated texts behind those that are written by hand. */
export const manifestTexts = (language) => (text) => {
  const byHand = Object.entries(JSON.parse(text)).filter(([key]) => !/^(?:settings|rules)\./.test(key));
  return JSON.stringify(Object.fromEntries([...byHand, ...textsOf(language)]), null, 2);
};

/** A README with the table of settings. */
export const settingsTable = (language) => (text) => {
  const rows = Object.entries(SETTINGS).map(([name, { default: value, description, choices }]) => {
    const values = Object.entries(choices ?? {}).map(([choice, what]) => `\`${choice}\`: ${what[language]}`);
    return [
      `\`lockproof.${name}\``,
      [description[language], ...values].join('<br>'),
      `\`${JSON.stringify(value)}\``,
    ];
  });
  return between(text, 'settings', table(WORDS[language].settings, rows));
};
