// Writes what is made from the code's own data: tables in READMEs and rule pages, and the
// extension's manifest with its texts. `--check` only compares.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import plugin from 'eslint-plugin-lockproof';
import { format, resolveConfig } from 'prettier';
import { manifest, manifestTexts, settingsTable } from './generate/extension.mjs';
import { PAGES, pageName } from './generate/page-name.mjs';
import { fillRulePage } from './generate/page.mjs';
import { drawRace } from './generate/race/draw.mjs';
import { handWritten, play, runtime } from './generate/race/play.mjs';
import { rulesTable } from './generate/rules-table.mjs';
import { between, LANGUAGES } from './generate/texts.mjs';

/** Texts about rules with generated parts: their paths, and how the parts are filled. */
const RULE_TEXTS = LANGUAGES.flatMap((language) => {
  const readme = language === 'zh' ? 'README.zh-CN.md' : 'README.md';
  return [
    { path: `eslint-plugin/${readme}`, fill: (text) => between(text, 'rules', rulesTable(language)) },
    ...Object.keys(plugin.rules).map((rule) => ({
      path: `${PAGES}/${pageName(rule, language)}`,
      fill: (text) => fillRulePage(text, rule, language),
    })),
  ];
});
const EXTENSION_TEXTS = [
  { path: 'extension/package.json', fill: manifest },
  { path: 'extension/package.nls.json', fill: manifestTexts('en') },
  { path: 'extension/package.nls.zh-cn.json', fill: manifestTexts('zh') },
  { path: 'extension/README.md', fill: settingsTable('en') },
  { path: 'extension/README.zh-CN.md', fill: settingsTable('zh') },
];
/** The pictures of the extension's walkthrough. */
const PICTURES = LANGUAGES.flatMap((language) => {
  // eslint-disable-next-line lockproof/no-nested-acquire, lockproof/no-unchecked-acquire -- `play` acts out three requests
  const draw = (lock) => async () => drawRace(await play(lock), language);
  const end = language === 'zh' ? '.zh-cn.svg' : '.svg';
  return [
    { path: `extension/media/race${end}`, fill: draw(handWritten) },
    { path: `extension/media/repaired${end}`, fill: draw(runtime) },
  ];
});
const TEXTS = [...RULE_TEXTS, ...EXTENSION_TEXTS, ...PICTURES];

const check = process.argv.includes('--check');
const stale = [];
for (const { path, fill } of TEXTS) {
  const url = new URL(`../${path}`, import.meta.url);
  // That no page is missing is claimed by the tests of the pages.
  if (!existsSync(url)) continue;
  const before = readFileSync(url, 'utf8');
  let filled;
  try {
    filled = await fill(before);
  } catch (error) {
    console.error(`${path}: ${error.message}`);
    process.exit(1);
  }
  // Prettier formats no pictures.
  const after = path.endsWith('.svg')
    ? filled
    : await format(filled, { ...(await resolveConfig(url)), filepath: path });
  if (after === before) continue;
  stale.push(path);
  if (!check) writeFileSync(url, after);
}
if (check && stale.length > 0) {
  console.error(`out of date: ${stale.join(', ')}; run \`npm run generate\``);
  process.exit(1);
}
console.log(stale.length > 0 ? `written: ${stale.join(', ')}` : 'everything is up to date');
