/** Every relative link in the manual leads to a file, and to a heading in it. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { listMarkdownFiles, readPage, root } from './runtime/pages/page.ts';

const pages = new Map(listMarkdownFiles().map((file) => [file, readPage(file)]));

function isBroken(file: string, link: string): boolean {
  const [path, anchor] = link.split('#');
  const target = path ? join(dirname(file), path) : file;
  if (!existsSync(join(root, target))) return true;
  return anchor !== undefined && pages.get(target)?.anchors.has(decodeURIComponent(anchor)) === false;
}

test.each([...pages.values()].filter(({ links }) => links.length > 0))('$file', ({ file, links }) => {
  expect(links.filter((link) => isBroken(file, link))).toEqual([]);
});
