/** `lockproof check` in a Go project: nothing is installed there, and there is no package.json. */
import { expect, test } from 'vitest';
import { projectForTest, type Files } from '../../support/project.ts';
import { check, type CheckJson } from '../../support/hosts/command-line.ts';
import { WRONG as WITH_REQUEST_CONTEXT } from '../../support/wrong-go.ts';

/** A release on the request's context would be a third finding. */
const WRONG = WITH_REQUEST_CONTEXT.replace('Del(ctx', 'Del(context.Background()');

const goProject = (files: Files): string => projectForTest({ 'go.mod': 'module shop\n', ...files }).folder;

test('findings are printed with their places and the right code, in both languages', async () => {
  const folder = goProject({ 'order/order.go': WRONG });
  const release =
    'defer func() {\n         \tif released, err := rdb.Eval(context.Background(), releaseScript,';
  const english = await check(folder);
  expect(english).toMatchObject({ code: 1, stderr: '' });
  expect(english.stdout).toMatch(/^ +5 \| .*SetNX[^]*\(require-unique-token\)$/m);
  expect(english.stdout).toMatch(/^order\/order\.go:8:8 {2}error {2}lockproof\/no-blind-release$/m);
  expect(english.stdout).toContain(release);
  expect(english.stdout).toContain('Checked 1 file: 2 findings');
  const chinese = await check(folder, '--lang', 'zh-CN');
  expect(chinese.stdout).toContain(release);
});

test('--fix repairs two files of one package, which then share one script', async () => {
  const order = WITH_REQUEST_CONTEXT.replace('\n\n', '\n\nimport "github.com/redis/go-redis/v9"\n\n');
  const folder = goProject({
    'order.go': order,
    'seat.go': order.replace('run', 'book').replace('order:', 'seat:'),
  });
  const { code, stdout } = await check(folder, '--fix', '--json');
  const { changes } = JSON.parse(stdout) as CheckJson;
  expect(changes.map(({ file, diff }) => [file, diff.includes('redis.call')])).toEqual([
    ['order.go', true],
    ['seat.go', false],
  ]);
  expect(code).toBe(0);
});

test('tests, and what is copied into vendor, are left out; --json has the same findings', async () => {
  const { code, stdout } = await check(
    goProject({
      'order.go': WRONG,
      'order_test.go': WRONG,
      'vendor/lib/lock.go': WRONG,
      'main.go': 'package main\n',
    }),
    '--json',
  );
  const { files, findings } = JSON.parse(stdout) as {
    files: number;
    findings: { file: string; line: number }[];
  };
  expect(code).toBe(1);
  expect(files).toBe(3);
  expect(findings.map(({ file, line }) => `${file}:${String(line)}`)).toEqual(['order.go:5', 'order.go:8']);
});

test('a key that Go takes and Node deletes is one lock', async () => {
  const folder = goProject({
    'take.go': `package order

func Lock(ctx context.Context, rdb *redis.Client, id string) (bool, error) {
	return rdb.SetNX(ctx, "order:lock:"+id, "locked", 8*time.Second).Result()
}
`,
    'end.js':
      "import { Redis } from 'ioredis';\nconst redis = new Redis();\nexport const end = (id) => redis.del(`order:lock:${id}`);\n",
  });
  const { stdout } = await check(folder);
  expect(stdout).toMatch(/^end\.js:3:\d+ {2}error {2}lockproof\/no-blind-release$/m);
  expect(stdout).toContain('acquires the lock in `take.go`');
});
