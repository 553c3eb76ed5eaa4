/** The bundle that reads TypeScript holds a part of the compiler only: it has to read everything as the whole one does. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { parseTypeScript } from '../../../extension/src/server/analysis/typescript.ts';
import { IS_DEEP } from '../../support/depth.ts';

type Parse = typeof parseTypeScript;

const root = resolve(import.meta.dirname, '../../..');
const bundle = createRequire(import.meta.url)(join(root, 'extension/dist/typescript.js')) as {
  parseTypeScript: Parse;
};

/** The tree without what points back, or the error's message. */
function read(parse: Parse, text: string, path: string): string {
  try {
    const ast = parse(text, path);
    return JSON.stringify(ast, (key, value: unknown) =>
      key === 'parent' ? undefined : typeof value === 'bigint' ? String(value) : value,
    );
  } catch (error) {
    return (error as Error).message;
  }
}

const FOLDERS = IS_DEEP
  ? ['runtime/src', 'eslint-plugin/src', 'extension/src', 'test/eslint-plugin', 'node_modules/@types/node']
  : ['extension/src'];

it.each(FOLDERS)('reads all of %s, whole and cut off in the middle', (folder) => {
  const files = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => /\.[cm]?tsx?$/.test(file));
  expect(sources.length).toBeGreaterThan(10);
  for (const file of sources) {
    const text = readFileSync(join(root, folder, file), 'utf8');
    for (const part of [text, text.slice(0, text.length / 2)]) {
      const same = read(bundle.parseTypeScript, part, file) === read(parseTypeScript, part, file);
      expect({ file, same }).toEqual({ file, same: true });
    }
  }
});
