/** Go, Java and Python in the editor: findings, the other half of the bug, quick fixes, and the settings that leave them out. */
import { expect, it, onTestFinished } from 'vitest';
import { LanguageServer } from '../support/language-server.ts';
import { createProject } from '../support/project.ts';
import { WRONG } from '../../support/wrong-go.ts';

async function open(settings?: object, text = WRONG, file = 'order.go', language = 'go') {
  const project = createProject();
  const server = await LanguageServer.start(project.folder, settings ? { settings } : {});
  onTestFinished(async () => {
    await server.stop();
    project.remove();
  });
  return server.open(project.folder, file, language, text);
}

it('marks wrong locks in Go, and links the acquire and the release to each other', async () => {
  const document = await open();
  const found = await document.diagnostics();
  expect(found.map(({ code, range }) => `${String(code)} ${document.textAt(range)}`)).toEqual([
    'lockproof/require-unique-token rdb.SetNX(ctx, key, "locked", 8*time.Second)',
    'lockproof/no-blind-release rdb.Del(ctx, key)',
    'lockproof/require-release rdb.Del(ctx, key)', // The context may be cancelled by then.
  ]);
  const [, late] = found;
  expect(late?.relatedInformation?.map(({ location }) => document.textAt(location.range))).toEqual([
    'rdb.SetNX(ctx, key, "locked", 8*time.Second)',
  ]);
  const hover = await document.hover('rdb.Del(ctx, key)');
  expect(JSON.stringify(hover?.contents)).toContain('A acquires the lock for 8 s');
});

it('repairs a lock with a quick fix', async () => {
  const imports = 'import (\n\t"context"\n\t"time"\n\n\t"github.com/redis/go-redis/v9"\n)\n';
  const document = await open({}, WRONG.replace('\n\n', `\n\n${imports}\n`));
  const [found] = await document.diagnostics();
  const actions = found ? await document.codeActions(found.range) : [];
  const repair = actions.find(({ title }) => title.includes('token'));
  if (repair) await document.apply(repair);
  expect(await document.diagnostics()).toEqual([]);
});

const JAVA = `public class OrderService {
  @Autowired private StringRedisTemplate redis;
  public void pay(String key) {
    if (!redis.opsForValue().setIfAbsent(key, "locked", 8, TimeUnit.SECONDS)) return;
    try {
      charge(key);
    } finally {
      redis.delete(key);
    }
  }
}
`;

const PYTHON = `def pay(key):
    if not redis.set(key, "locked", nx=True, ex=8):
        return
    try:
        charge(key)
    finally:
        redis.delete(key)
`;

it.each([
  { file: 'order.go', language: 'go', text: WRONG, release: 'rdb.Del(ctx, key)' },
  { file: 'OrderService.java', language: 'java', text: JAVA, release: 'redis.delete(key)' },
  { file: 'order.py', language: 'python', text: PYTHON, release: 'redis.delete(key)' },
])('marks wrong locks in $language, where the user wants that', async ({ file, language, text, release }) => {
  const document = await open({ [language]: true }, text, file, language);
  const found = await document.diagnostics();
  expect(found.map(({ range }) => document.textAt(range))).toContain(release);
  expect(await (await open({ [language]: false }, text, file, language)).diagnostics()).toEqual([]);
});
