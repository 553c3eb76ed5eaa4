/** Finds the tests that depend on a lock's value. Tests are not parsed, and may be in any language. */
import { isDistinctive } from 'lockproof-engine/key-patterns';
import type { SourceFile } from '../../semantic/sources.ts';
import type { Span } from '../../support/types.ts';
import { stored } from '../../workspace/stored.ts';
import { firstFileOf } from '../cache/keys.ts';
import type { Model } from '../interfaces.ts';
import { modelOf } from '../cache/source-file.ts';
import { pointAt } from './mentions.ts';

/** Tests that name or import the key or the lock's module, and expect the stored value in a SET or from a GET. */
export const findTestsOfValue = (file: SourceFile, pattern: string, value: string): Span[] =>
  askTestsOfValue(modelOf(file), file.path, pattern, value);

/** A value such as `1` occurs in most files, so a fix depends only on the answer. */
const askTestsOfValue = stored('tests of value', searchTests);

/** All locks of a project ask for `NX`. */
const askTestsWith = stored('tests with', ({ workspace }: Model, from: string, word: string) =>
  workspace.search(from, [word]).filter((path) => workspace.isTest(path)),
);

function searchTests(model: Model, own: string, pattern: string, value: string): Span[] {
  const { workspace } = model;
  const quoted = `['"\`]${RegExp.escape(value)}['"\`]`;
  const expectation = new RegExp(
    [
      `set\\w*\\)?\\s*\\.(?:to\\w*Called\\w*With|called\\w*With|assert_\\w*call\\w*)\\([^;]{0,200}?${quoted}`,
      // In a SET NX, a name in the value's position may stand for it.
      `set\\w*\\)?\\s*\\.(?:to\\w*Called\\w*With|called\\w*With)\\([^;,]{0,200},\\s*[\\w$.]+\\s*,[^;]{0,200}?\\bnx\\b`,
      `\\.get\\([^;\\n]*(?:\\.to\\w+\\(|\\.equal\\(|, *|==+ *b?)${quoted}`,
      `assertEquals\\(${quoted},[^;]*\\.get\\(`,
    ].join('|'),
    'i',
  );
  const moduleName = RegExp.escape(/([\w.-]+)\.\w+$/.exec(own)?.[1] ?? own);
  const importsModule = new RegExp(
    `/${moduleName}(?:\\.\\w+)?['"]|\\b(?:from|import) (?:\\w+\\.)*${moduleName}\\b`,
  );
  const parts = pattern.split('*').filter(isDistinctive);
  return [
    ...new Set([value, 'NX', 'nx'].flatMap((word) => askTestsWith(model, firstFileOf(model, own), word))),
  ].flatMap((path) => {
    const text = workspace.store.readText(path) ?? '';
    const offset = text.search(expectation);
    if (offset < 0) return [];
    const imported = workspace.index.importsIn(path, text);
    const texts = [text, ...imported.map((module) => workspace.store.readText(module) ?? '')];
    return importsModule.test(text) || parts.some((part) => texts.some((one) => one.includes(part)))
      ? pointAt(path, offset)
      : [];
  });
}
