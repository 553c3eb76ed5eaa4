/** Selects by their text the tests that may expect a lock's stored value. The previews use this module too, so it parses nothing. */
import { tracked } from 'lockproof-engine/caches';
import { isDistinctive } from 'lockproof-engine/key-patterns';
import type { SourceFile, Sources } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import type { Span } from '../../support/types.ts';
import { stored } from '../../workspace/stored.ts';
import { pointAt } from './mentions.ts';

type ExpectationFinder = (project: Sources, test: string, pattern: string, value: string) => Span[];

/** A file of test code, and the test code that imports it. */
type UserList = (project: Sources, path: string) => readonly string[];

type ValueSearch = (file: SourceFile, pattern: string, value: string) => Span[];

/** All locks of a project ask for `NX`. */
const listTestsWith = stored('tests with', (project: Sources, word: string) =>
  project.filesContaining(word).filter(project.isTest),
);

/** @param name under which the answers are stored. A value such as `1` occurs in most files, so a fix depends only on the answer. */
export function defineValueSearch(
  name: string,
  findExpectation: ExpectationFinder,
  listUsers: UserList = (_, path) => [path],
): ValueSearch {
  const listExpecting = stored(name, (project: Sources, own: string, pattern: string, value: string) =>
    listRelatedTests(project, { own, pattern, value }, listUsers).filter(
      (test) => findExpectation(project, test, pattern, value).length > 0,
    ),
  );
  return ({ project, path }, pattern, value) =>
    distinct(
      listExpecting(project, path, pattern, value).flatMap((test) =>
        findExpectation(project, test, pattern, value),
      ),
      ({ path, range }) => `${path}:${range[0]}`,
    );
}

interface Subject {
  /** The file of the acquire. */
  readonly own: string;
  readonly pattern: string;
  readonly value: string;
}

/** The tests that name the lock's module, or have or import a part of its key, with the helpers through which they may read it. */
function listRelatedTests(project: Sources, { own, pattern, value }: Subject, listUsers: UserList): string[] {
  const name = RegExp.escape(/([\w.-]+)\.\w+$/.exec(own)?.[1] ?? own);
  const namesModule = new RegExp(`/${name}(?:\\.\\w+)?['"]|\\b(?:from|import) (?:\\w+\\.)*${name}\\b`);
  const parts = pattern.split('*').filter(isDistinctive);
  const textOfFile = (path: string): string => project.textOf(path) ?? '';
  const hasKey = (path: string): boolean => parts.some((part) => textOfFile(path).includes(part));
  const isRelated = tracked(
    (test: string) => namesModule.test(textOfFile(test)) || [test, ...project.importsOf(test)].some(hasKey),
  );
  // A test that reads the key may import the value that it expects.
  const words = [value, 'get', 'GET', 'NX', 'nx'];
  const related = [...new Set(words.flatMap((word) => listTestsWith(project, word)))]
    .filter((reader) => MAY_READ.test(textOfFile(reader)))
    .flatMap((reader) => {
      const users = listUsers(project, reader).filter((user) => hasKey(reader) || isRelated(user));
      return users.length > 0 ? [reader, ...users] : [];
    });
  return [...new Set(related)];
}

/** A GET in any spelling, or a look at a stub's calls. */
const MAY_READ = /\bm?get(?:async|buffer|del|ex)?\b|call/i;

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
