/** Lockproof's own disable comments in every language, and fixes near disabled findings. */
import { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from '../project/samples.ts';

const DISABLE = 'lockproof-disable-next-line no-blind-release';

test.each([
  [
    'a.py',
    `import redis, uuid
r = redis.Redis()
def load(work):
    if not r.set("dock:lock", uuid.uuid4().hex, nx=True, ex=8):
        return
    try:
        work()
    finally:
        # ${DISABLE}
        r.delete("dock:lock")
`,
  ],
  [
    'a.go',
    `package dock
import ("context"; "time"; "github.com/google/uuid"; "github.com/redis/go-redis/v9")
func Load(ctx context.Context, rdb *redis.Client, work func()) {
	if ok, _ := rdb.SetNX(ctx, "dock:lock", uuid.NewString(), time.Minute).Result(); !ok { return }
	work()
	// ${DISABLE}
	rdb.Del(context.Background(), "dock:lock")
}
`,
  ],
  [
    'Dock.java',
    `import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;
class Dock {
  void load(Jedis jedis, Runnable work) {
    if (jedis.set("dock:lock", java.util.UUID.randomUUID().toString(), SetParams.setParams().nx().ex(8)) == null) return;
    try {
      work.run();
    } finally {
      // ${DISABLE}
      jedis.del("dock:lock");
    }
  }
}
`,
  ],
  [
    'locks/release.lua',
    `-- lockproof-disable-next-line no-unguarded-script\nreturn redis.call('del', KEYS[1])`,
  ],
])('disables a line of %s', async (name, text) => {
  const { findings, project, at } = setUp({ [name]: text });
  expect(await findings(name)).toEqual([]);
  project.setText(at(name), text.replace('lockproof-', ''));
  expect(await findings(name)).toHaveLength(1);
});

const lockWith = (aboveAcquire: string, aboveRelease: string): string =>
  `${CLIENT}export async function load(work) {
  ${aboveAcquire}
  if (!(await redis.set('dock:lock', '1', 'PX', 8000, 'NX'))) return;
  try {
    await work();
  } finally {
    ${aboveRelease}
    await redis.del('dock:lock');
  }
}
`;

test.each([
  ['the release', lockWith('', `// ${DISABLE}`), false],
  ['the release, for ESLint', lockWith('', '// eslint-disable-next-line lockproof/no-blind-release'), false],
  ['the value', lockWith('// lockproof-disable-next-line require-unique-token', ''), false],
  ['a rule without a finding', lockWith('', '// lockproof-disable-next-line require-expiry'), true],
])('a comment that disables %s decides whether the lock is fixed unasked', async (_, text, isFixed) => {
  const { root, project, at, summarize } = setUp({ 'a.js': text });
  const fixes = await Promise.all((await summarize('a.js')).findings.map((each) => project.planFix(each)));
  expect(new Set(fixes.map(({ kind }) => kind))).toEqual(new Set([isFixed ? 'safe' : 'unsafe']));
  const { output } = new Linter({ cwd: root }).verifyAndFix(text, [plugin.configs.recommended], at('a.js'));
  expect(output !== text).toBe(isFixed);
});
