/** The pages as they are read inside the editor. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { RULES } from 'eslint-plugin-lockproof/project';

/** Copies the pages without their links to what is not in the extension: the list of all rules in the plugin's README. */
export async function copyRulePages(from, to) {
  await mkdir(to, { recursive: true });
  for (const name of await readdir(from)) {
    const page = await readFile(`${from}/${name}`, 'utf8');
    await writeFile(`${to}/${name}`, page.replaceAll(/ \| \[[^\]]+\]\(\.\.\/[^)]*\)/g, ''));
  }
}

/** VS Code resolves no relative address on an extension's pages, and vsce accepts only pictures from an HTTPS host. */
const withoutLinks = (page) =>
  page.replaceAll(/^(?:!\[|English \| ).*\n\n/gm, '').replaceAll(/\[([^\]]+)\]\([^)]*\)/g, '$1');

/** The reader has installed the extension, so the rules take the place of that section. */
export async function copyReadme(from, to) {
  const rows = Object.entries(RULES).map(
    ([name, { description, preset }]) => `| \`${name}\` | ${description.en} | \`${preset}\` |`,
  );
  const rules = ['## Rules', '', '| Rule | Purpose | Preset |', '| - | - | - |', ...rows, '', ''].join('\n');
  const page = withoutLinks(await readFile(from, 'utf8'));
  await writeFile(
    to,
    page.replace(/^## Install\n.*?(?=^## )/ms, () => rules),
  );
}

export async function copyChangelog(from, to) {
  await writeFile(to, withoutLinks(await readFile(from, 'utf8')));
}
