/** Valid code that the tree-sitter grammars lack is analysed, and what cannot be read is not blamed on the file. */
import { join } from 'node:path';
import { createProject, type FileSummary } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { projectForTest } from '../../support/project.ts';
import { goAcquire, goJob } from './programs/go.ts';
import { javaAcquire, javaJob } from './programs/java.ts';
import { pythonAcquire, pythonJob } from './programs/python.ts';

const go = (code: string, rest = ''): [string, string] => [
  'job.go',
  goJob(`${goAcquire()}\n\tdefer rdb.Del(ctx, key)\n\t${code}\n\twork()\n\treturn nil`, rest),
];
const java = (code: string, rest = ''): [string, string] => [
  'Job.java',
  javaJob(`${javaAcquire()}\n        ${code}\n        work.run();\n        jedis.del(key);`) + rest,
];
const python = (code: string): [string, string] => [
  'job.py',
  pythonJob(`${pythonAcquire()}\n    ${code}\n    work()\n    r.delete(key)`),
];

function summarize([name, text]: readonly [string, string]): Promise<FileSummary> {
  const { folder: root } = projectForTest({ [name]: text });
  return createProject({ root }).summarize(join(root, name));
}

test.each(
  Object.entries({
    'annotated varargs': java('', 'class B { void f(int @A [] @B(max = 2) @c.C... rest) {} }'),
    'several patterns in a case': java('switch (work) { case Thread _, Task(_) -> {} default -> {} }'),
    'a qualified record pattern': java('if (work instanceof Jobs.Task(Jobs.Id(final int n))) {}'),
    'a final pattern': java('switch (work) { case final Thread t -> {} default -> {} }'),
    'a module import': ['Job.java', `import module java.base;\n${java('')[1]}`] as const,
    'statements before super': java('', 'class B extends C { B(int n) { check(n); super(n); } }'),
    'rare letters and digits': java('int caf\\u00e9 = 0_755, in€ = 1;'),
    'new with a value': go('use(new(2*time.Second), new(f(id)), new([]int), new(map[string]interface{}))'),
    'a generic method': go('', '\nfunc (c *Cache) Get[T ~[]E, E any](key string) {}\n'),
    'no last line break': go('', '\ntype Empty struct{}'),
    'a line that is indented less than its statement': python('n = (len(")") +  # sum\n1)'),
    'defaults of type parameters': python('class Box[T = list[int], *Ts = *tuple[()]]: pass'),
    'a lazy import': python('lazy import json'),
    unpacking: python('pair = *[1], {**part for part in parts}'),
  }),
)('%s', async (_, file) => {
  const { outcome, findings } = await summarize(file);
  expect(outcome).toEqual({ status: 'analysed' });
  expect(findings.map(({ messageId }) => messageId)).toContain('blindDelete');
});

test('syntax that the parser does not know fails the file', async () => {
  const { outcome } = await summarize(java('', '@interface Limits { record Range(int max) {} }'));
  expect(outcome).toMatchObject({ status: 'failed', reason: 'unknownSyntax' });
});

test.each([java('', 'class B { int n = 1 }'), java('run((;'), go('use(('), python('use((')])(
  'broken code in %s fails',
  async (...file) => {
    expect((await summarize(file)).outcome).toMatchObject({ status: 'failed', reason: 'syntax' });
  },
);
