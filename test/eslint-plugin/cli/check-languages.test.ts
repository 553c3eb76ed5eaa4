/** `lockproof check` in projects in other languages: nothing is installed there, and there is no package.json. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectForTest } from '../../support/project.ts';
import { checkJson, lockproofHere } from '../../support/hosts/command-line.ts';

const JAVA = `package com.shop;
import org.springframework.data.redis.core.StringRedisTemplate;
public class OrderService {
  @Autowired private StringRedisTemplate redis;

  public void pay(String id) {
    String key = "order:lock:" + id;
    if (!redis.opsForValue().setIfAbsent(key, "locked", 8, TimeUnit.SECONDS)) return;
    try {
      charge(id);
    } finally {
      redis.delete(key);
    }
  }
}
`;

const PYTHON = `import redis

r = redis.Redis()


def pay(order_id):
    key = f"order:lock:{order_id}"
    if not r.set(key, "locked", nx=True, ex=8):
        return
    try:
        charge(order_id)
    finally:
        r.delete(key)
`;

const END = `import { Redis } from 'ioredis';
const redis = new Redis();
export const end = (id) => redis.del(\`order:lock:\${id}\`);
`;

test.each([
  {
    language: 'java',
    text: JAVA,
    service: 'src/main/java/com/shop/OrderService.java',
    itsTest: 'src/test/java/com/shop/OrderServiceTest.java',
    places: ['8:10', '12:7'],
  },
  {
    language: 'python',
    text: PYTHON,
    service: 'shop/orders.py',
    itsTest: 'shop/test_orders.py',
    places: ['8:12', '13:9'],
  },
])(
  '$language: findings with their places; a key that Node deletes is the same lock; tests are left out',
  async ({ language, text, service, itsTest, places: [taken, released] }) => {
    const { folder } = projectForTest({ [service]: text, [itsTest]: text, 'end.js': END });
    const { code, stdout, stderr } = await lockproofHere(['check', '--languages', language], {
      cwd: folder,
      env: { CI: '' },
    });
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(stdout).toMatch(
      new RegExp(`^ +${parseInt(taken ?? '')} \\| [^]*\\(require-unique-token\\)$`, 'm'),
    );
    const places = stdout.split('\n').filter((line) => /^\S+:\d+:\d+ {2}/.test(line));
    expect(places).toEqual([
      expect.stringMatching(/^end\.js:3:\d+ {2}error {2}lockproof\/no-release-without-acquire$/),
      `${service}:${released}  error  lockproof/no-blind-release`,
    ]);
    // The Node service has no token to release with, so the lock can be repaired only without it.
    expect(await checkJson(folder, '--fix')).toMatchObject({ code: 1, changes: [] });
    rmSync(join(folder, 'end.js'));
    expect(await checkJson(folder, '--fix')).toMatchObject({ code: 0, changes: [{ file: service }] });
  },
);

test('all languages are read, unless --languages leaves some out: then the output says so', async () => {
  const { folder: cwd } = projectForTest({ 'OrderService.java': JAVA, 'orders.py': PYTHON });
  const check = (...args: string[]) => lockproofHere(['check', ...args], { cwd, env: { CI: '' } });
  const usual = await check();
  expect(usual.stdout).toMatch(/^OrderService\.java:/m);
  expect(usual.stdout).toMatch(/^orders\.py:/m);

  const asked = await check('--languages', 'go,python');
  expect(asked.stdout).toMatch(/^orders\.py:/m);
  expect(asked.stdout).not.toMatch(/^OrderService\.java:/m);
  expect(asked.stdout).toContain('(OrderService.java): --languages leaves out java');

  expect(await check('--languages', 'pascal')).toMatchObject({
    code: 2,
    stderr: 'lockproof: --languages does not accept pascal; choose from go, java, python\n',
  });
});
