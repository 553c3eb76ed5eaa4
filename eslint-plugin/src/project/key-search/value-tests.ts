/** Selects by their text the tests that may expect a lock's stored value. The previews use this module too, so it parses nothing. */
import { isDistinctive } from 'lockproof-engine/key-patterns';
import type { SourceFile, Sources } from '../../semantic/sources.ts';
import type { Span } from '../../support/types.ts';
import { stored } from '../../workspace/stored.ts';
import { pointAt } from './mentions.ts';

type ExpectationFinder = (project: Sources, test: string, pattern: string, value: string) => Span[];

type ValueSearch = (file: SourceFile, pattern: string, value: string) => Span[];

/** All locks of a project ask for `NX`. */
const listTestsWith = stored('tests with', (project: Sources, word: string) =>
  project.filesContaining(word).filter(project.isTest),
);

/** @param name under which the answers are stored. A value such as `1` occurs in most files, so a fix depends only on the answer. */
export function defineValueSearch(name: string, findExpectation: ExpectationFinder): ValueSearch {
  const listExpecting = stored(name, (project: Sources, own: string, pattern: string, value: string) =>
    listRelatedTests(project, own, pattern, value).filter(
      (test) => findExpectation(project, test, pattern, value).length > 0,
    ),
  );
  return ({ project, path }, pattern, value) =>
    listExpecting(project, path, pattern, value).flatMap((test) =>
      findExpectation(project, test, pattern, value),
    );
}

/** The tests that name the lock's module, or have or import a part of its key. */
function listRelatedTests(project: Sources, own: string, pattern: string, value: string): string[] {
  const name = RegExp.escape(/([\w.-]+)\.\w+$/.exec(own)?.[1] ?? own);
  const namesModule = new RegExp(`/${name}(?:\\.\\w+)?['"]|\\b(?:from|import) (?:\\w+\\.)*${name}\\b`);
  const parts = pattern.split('*').filter(isDistinctive);
  const textOfFile = (path: string): string => project.textOf(path) ?? '';
  const isRelated = (test: string): boolean =>
    namesModule.test(textOfFile(test)) ||
    [test, ...project.importsOf(test)].some((one) => parts.some((part) => textOfFile(one).includes(part)));
  // A test that reads the key may import the value that it expects.
  return [...new Set([value, 'get', 'NX', 'nx'].flatMap((word) => listTestsWith(project, word)))].filter(
    (test) => /\.get\(|call/i.test(textOfFile(test)) && isRelated(test),
  );
}

export const findSpeltExpectation: ExpectationFinder = (project, test, _pattern, value) =>
  pointAt(test, project.textOf(test)?.search(spellExpectation(value)) ?? -1);

/** For the previews. It is defined here because the editor loads them as a bundle of their own, in which no stored function is found. */
export const findTestsThatSpellValue = defineValueSearch('tests that spell a value', findSpeltExpectation);

function spellExpectation(value: string): RegExp {
  const quoted = `['"\`]${RegExp.escape(value)}['"\`]`;
  const spellings = [
    `set\\w*\\.assert_\\w*call\\w*\\([^;]{0,200}?${quoted}`,
    `\\.get\\([^;\\n]*(?:\\.to\\w+\\(|\\.equal\\(|, *|==+ *b?)${quoted}`,
    `assertEquals\\(${quoted},[^;]*\\.get\\(`,
  ];
  return new RegExp(spellings.join('|'), 'i');
}
