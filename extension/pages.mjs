/** The pages as they are read inside the editor. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { RULES } from 'eslint-plugin-lockproof/project';
import { removeDeadLinks } from '../scripts/package/links.ts';

export async function copyRulePages(from, to) {
  await mkdir(to, { recursive: true });
  const names = await readdir(from);
  for (const name of names)
    await writeFile(`${to}/${name}`, removeDeadLinks(name, await readFile(`${from}/${name}`, 'utf8'), names));
}

/** VS Code resolves no relative address on an extension's pages, and vsce accepts only pictures from an HTTPS host. */
const withoutLinks = (page) => removeDeadLinks('', page, []);

/** The reader has installed the extension, so the rules take the place of that section. */
export async function copyReadme(from, to) {
  const rows = Object.entries(RULES).map(
    ([name, { description, preset }]) => `| \`${name}\` | ${description.en} | \`${preset}\` |`,
  );
  const rules = ['## Rules', '', '| Rule | Purpose | Preset |', '| - | - | - |', ...rows, '', ''].join('\n');
  const race = await readFile(`${import.meta.dirname}/media/race.md`, 'utf8');
  const page = withoutLinks((await readFile(from, 'utf8')).replace(/^!\[.*race\.png\)$/m, race));
  await writeFile(
    to,
    page.replace(/^## Install\n.*?(?=^## )/ms, () => rules),
  );
}

export async function copyChangelog(from, to) {
  await writeFile(to, withoutLinks(await readFile(from, 'utf8')));
}
