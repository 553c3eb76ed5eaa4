/** Every text that a user reads exists in both languages. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

const extension = resolve(import.meta.dirname, '../../extension');
const read = (path: string) => readFileSync(join(extension, path), 'utf8');
const readTexts = (path: string) => JSON.parse(read(path)) as Record<string, string>;

describe('the manifest', () => {
  const english = readTexts('package.nls.json');
  const chinese = readTexts('package.nls.zh-cn.json');

  it('has the same texts in both languages, and uses each', () => {
    const used = new Set([...read('package.json').matchAll(/"%([^%"]+)%"/g)].map(([, key]) => key));
    expect(Object.keys(chinese).sort()).toEqual(Object.keys(english).sort());
    expect([...used].sort()).toEqual(Object.keys(english).sort());
  });

  it('has no text left in English alone', () => {
    const texts = Object.entries(chinese).filter(([key]) => !key.endsWith('.picture'));
    expect(texts.filter(([, text]) => !/\p{Script=Han}/u.test(text))).toEqual([]);
  });
});

it('every message of the client has a translation', () => {
  const sources = readdirSync(join(extension, 'src/client'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => read(join('src/client', path)))
    .join('\n');
  const said = [...sources.matchAll(/l10n\.t\(\s*(['"])(.+?)\1/g)].map(([, , text]) => text);
  expect(said).toHaveLength(sources.match(/l10n\.t\(/g)?.length ?? 0);

  const translations = readTexts('l10n/bundle.l10n.zh-cn.json');
  expect(Object.keys(translations).sort()).toEqual([...new Set(said)].sort());
  const places = (text: string) => (text.match(/\{\d\}/g) ?? []).sort();
  for (const [text, translation] of Object.entries(translations)) {
    expect(places(translation)).toEqual(places(text));
  }
});
