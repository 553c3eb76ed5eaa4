/** Finds the tests that a fix would break: those that expect the old commands or value, and fake clients without EVAL. */
import type { Node as Syntax } from 'web-tree-sitter';
import { pointAt } from '../../project/key-search/mentions.ts';
import { findTestsThatSpellValue } from '../../project/key-search/value-tests.ts';
import type { Caveat } from '../draft/index.ts';
import type { Source } from './dialect.ts';
import { isLiteral } from './nodes.ts';
import { defineFact } from '../../workspace/text-facts.ts';

/** The spellings of unittest.mock, redismock and Mockito. */
const EXPECTS_DELETE =
  /\.(?:delete|unlink)\.assert_(?:called|awaited|any)|\.Expect(?:Del|Unlink)\(|\bverify\([^;]*\)\s*\.(?:del|delete|unlink)\(/;

/** fakeredis runs Lua only with its `lua` extra. */
const lacksEval = (text: string): boolean =>
  /\bFake(?:Strict|Async)?Redis\b/.test(text) ||
  (/def (?:set|setnx)\(/.test(text) && text.includes('def delete(') && !text.includes('def eval('));

const MOCKS_CLIENT = defineFact(
  'expects a DEL or lacks EVAL',
  (text: string) => EXPECTS_DELETE.test(text) || lacksEval(text),
);

/** @param replaced the values that the fix no longer stores */
export function listTestCaveats(source: Source, replaced: readonly Syntax[]): Caveat[] {
  const pattern = source.lock.acquire?.pattern ?? '';
  const values = replaced.filter(isLiteral).map(({ text }) => text.replaceAll(/^b?["']|["']$/g, ''));
  const tests = values.flatMap((value) => findTestsThatSpellValue(source.file, pattern, value));
  return [...listMocks(source), ...tests.map((at): Caveat => ({ change: 'testExpectsValue', at }))];
}

/** Heuristic: a test belongs to the file if it names the file's module or class, or is in its Go package. */
function listMocks({ file: { project }, path: own }: Source): Caveat[] {
  const [, folder = '', name = '', extension = ''] = /^(.*[\\/])?(.*)\.(\w+)$/.exec(own) ?? [];
  const candidates =
    extension === 'go'
      ? project.filesContaining('package', MOCKS_CLIENT).filter((path) => path.startsWith(folder))
      : project.filesContaining(name, MOCKS_CLIENT);
  return candidates
    .filter((path) => path !== own && project.isTest(path))
    .map((path): Caveat => {
      const [at] = pointAt(path, project.textOf(path)?.search(EXPECTS_DELETE) ?? -1);
      return at
        ? { change: 'testExpectsDelete', at }
        : { change: 'mockNeedsEval', at: { path, range: [0, 0] } };
    });
}
