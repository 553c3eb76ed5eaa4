/** The extension's README says the same in both languages, and shows pictures that exist. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { readMarkdown } from '../support/markdown.ts';
import { setUp } from '../support/hosts/api.ts';
import { wrongLock } from './support/project.ts';

const extension = resolve(import.meta.dirname, '../../extension');
const READMES = ['README.md', 'README.zh-CN.md'].map((name) => {
  const text = readFileSync(join(extension, name), 'utf8');
  const { headings, fences } = readMarkdown(name, text);
  return {
    levels: headings.map((heading) => heading.replace(/ .*/, '')),
    code: fences.map(({ code }) => code),
    pictures: [...text.matchAll(/!\[.+?\]\((.+?)\)/g)].map(([, path]) => path ?? ''),
    rows: text.split('\n').filter((line) => line.startsWith('|')).length,
  };
});

it('has the same headings, code, tables and pictures in both languages', () => {
  const [english, chinese] = READMES;
  const pictures = chinese?.pictures.map((path) => path.replace('.zh-CN', ''));
  expect({ ...chinese, pictures }).toEqual(english);
});

it.each([
  ['-', 'before'],
  ['+', 'after'],
] as const)(
  'opens with the fix that a project without the runtime gets: the lines marked %s',
  async (sign, side) => {
    const { project, summarize } = setUp({ 'package.json': '{ "type": "module" }', 'stock.ts': wrongLock });
    const [finding] = (await summarize('stock.ts')).findings;
    const fix = finding && (await project.planFix(finding));
    const source = (fix?.kind === 'safe' ? fix.files[0]?.[side] : null) ?? '';
    const lines = (READMES[0]?.code[0] ?? '')
      .split('\n')
      .filter((line) => [sign, ' '].includes(line.charAt(0)));
    expect(source.replaceAll(/^ *\/\/.*\n/gm, '')).toContain(
      lines.map((line) => `  ${line.slice(1)}`).join('\n'),
    );
  },
);

it('shows pictures that exist', () => {
  const missing = READMES.flatMap(({ pictures }) => pictures).filter(
    (path) => !existsSync(join(extension, path)),
  );
  expect(missing).toEqual([]);
});
