/** Finds the tests that replace the Redis client of a file by a hand-written mock. Tests are not parsed, so their text is searched. */
import type { Node } from '../../../support/types.js';
import { moduleNameOf } from '../../../semantic/references.js';
import { fileOf, projectOf, sourceOf } from '../../../semantic/sources.js';
import { listSpecifiers } from '../../../workspace/module-facts.js';
import { listImportSources } from '../import/declaration.js';

export interface Mock {
  readonly path: string;
  readonly hasEval: boolean;
  readonly expectsDelete: boolean;
  /** True if the test imports the file itself, or the mock stands in for one of the file's imports. */
  readonly isDirect: boolean;
}

const mockedMethod = (name: string): RegExp =>
  new RegExp(
    `(?<![.\\w])(?:${name})\\s*[:(,]|\\.(?:${name})(?:\\s*=[^=]|\\.mock|\\))|(?:spyOn|stub|method)\\([^)]*['"](?:${name})['"]`,
  );

const [MOCKED_DELETE, MOCKED_SET] = [mockedMethod('del|unlink'), mockedMethod('set|set[nN][xX]|setIf\\w+')];
const EXPECTS_DELETE =
  /(?:del|unlink)(?:Async|Mock|Spy|Stub|Fn)?(?:\)\s*\.to(?:HaveBeen|BeCalled)|\.called|\.mock\.call)/i;
const MOCKS_CLIENT = {
  id: 'mock',
  test: (text: string) => EXPECTS_DELETE.test(text) || (MOCKED_DELETE.test(text) && MOCKED_SET.test(text)),
};

export function findMocks(node: Node): Mock[] {
  const project = projectOf(node);
  const { path: own } = fileOf(node);
  const tests = new Set(['del', 'unlink'].flatMap((name) => project.filesContaining(name, MOCKS_CLIENT)));
  return [...tests].flatMap((path) => {
    if (path === own || !project.isTest(path)) return [];
    const text = project.textOf(path) ?? '';
    const isDirect =
      (path.includes('__mocks__') && importsModuleNamed(node, moduleNameOf(path))) ||
      listSpecifiers(text).some(
        (specifier) => specifier.includes(moduleNameOf(own)) && project.resolve(path, specifier) === own,
      );
    if (!isDirect && !MOCKED_SET.test(text)) return [];
    return [
      { path, isDirect, hasEval: mockedMethod('eval').test(text), expectsDelete: EXPECTS_DELETE.test(text) },
    ];
  });
}

const importsModuleNamed = (node: Node, name: string): boolean =>
  listImportSources(sourceOf(node)).some(
    (source) => source.split(/[/.]/).includes(name) || moduleNameOf(source) === name,
  );
