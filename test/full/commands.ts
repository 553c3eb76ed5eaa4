/** The commands that the pages show. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listMarkdownFiles } from '../runtime/pages/page.ts';
import { readMarkdown } from '../support/markdown.ts';
import { root } from '../support/project.ts';

export interface Shown {
  command: string;
  /** What the page says that it prints; null when it does not say. */
  output: string | null;
}

/** Texts for whoever changes this repository. */
const NO_PAGES = ['CONTRIBUTING.md', 'CHANGELOG.md'];

/** The commands of all pages, each once, in their order. */
function shownCommands(): Shown[] {
  const shown = new Map<string, Shown>();
  for (const page of listMarkdownFiles()
    .sort()
    .filter((name) => !NO_PAGES.includes(name))) {
    const { fences } = readMarkdown(page, readFileSync(join(root, page), 'utf8'));
    for (const [index, { language, code }] of fences.entries()) {
      if (language !== 'sh') continue;
      const next = fences[index + 1];
      const output = next?.language === 'text' ? next.code : null;
      for (const line of code.trim().split('\n')) {
        const command = line.replace(/\s+#.*$/, '');
        if (!shown.get(command)?.output) shown.set(command, { command, output });
      }
    }
  }
  return [...shown.values()];
}

const shown = shownCommands();
const startingWith = (text: string): Shown[] => shown.filter(({ command }) => command.startsWith(text));

/** What users type in projects of their own. */
export const installs = startingWith('npm install');
export const commands = startingWith('npx');
/** What makes the clone in which the other commands are typed. */
export const clones = startingWith('git clone');
/** What is typed in this repository. */
export const ofRepository = shown.filter((each) => ![...installs, ...commands, ...clones].includes(each));
