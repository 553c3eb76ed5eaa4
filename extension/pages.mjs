/** The rules' pages as they are read inside the editor. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';

/** Copies the pages without their links to what is not in the extension: the list of all rules in the plugin's README. */
export async function copyRulePages(from, to) {
  await mkdir(to, { recursive: true });
  for (const name of await readdir(from)) {
    const page = await readFile(`${from}/${name}`, 'utf8');
    await writeFile(`${to}/${name}`, page.replaceAll(/ \| \[[^\]]+\]\(\.\.\/[^)]*\)/g, ''));
  }
}

/** VS Code resolves no relative address on an extension's page, so pictures and links are left out. */
export async function copyReadme(from, to) {
  const page = (await readFile(from, 'utf8')).replaceAll(/^(?:!\[|English \| ).*\n\n/gm, '');
  await writeFile(to, page.replaceAll(/\[([^\]]+)\]\([^)]*\)/g, '$1'));
}
