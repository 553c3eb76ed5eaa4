/** `lockproof report` prints what a maintainer needs, and nothing that tells whose code it is. */
import { expect, test } from 'vitest';
import { LINTER, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const SHOP = `// For ACME only
import { Redis } from 'ioredis';
const redis = new Redis('redis://:s3cretpw@phoenix.acme.internal');
const invoices = 'phoenix';
export class PhoenixLocks {
  constructor(metrics) { this.metrics = metrics; }
  async lockVoucher(voucher) {
    this.metrics.count();
    return (await redis.set(\`phoenix:lock:\${voucher}\`, 'acme', 'PX', 8000, 'NX')) === 'OK';
  }
  refund() { return invoices; }
  async unlockVoucher(voucher) {
    await redis.del(\`phoenix:lock:\${voucher}\`); // asked for by ACME
  }
}
`;

test('the code around a finding is printed with other names, and has the same finding', async () => {
  const folder = project(LINTER, { 'shop.js': SHOP });
  const { code, stdout, stderr } = await lockproofHere(['report', 'shop.js:13'], { cwd: folder });
  expect(code).toBe(0);
  expect(stdout).not.toMatch(/acme|phoenix|voucher|metrics|s3cret|refund|invoices/i);
  expect(stdout).toMatch(/ {2}async lockName(\d)\(name\1\) \{\n {4}this\.name\d\.count\(\);/);
  expect(stdout).toMatch(/^\d+: lockproof\/no-blind-release: This deletes `name\d:lock:/m);
  expect(stderr).toContain('false-alarm issue');
});

test.each([
  ["'rediss://default:first-lock-wins@cache.example:7000'", /first|wins|7000/],
  ['`redis://:${user}:first-lock@${host}`', /first/],
  ["{ password: 'master', port: 6379 }", /master/],
  ["{ 'password': process.env.PW ?? 'first:lock' }", /first/],
  ["`${process.env.PW ?? 'first try wins'}`", /first|wins/],
  ["client.auth('default', 'master')", /master/],
  ["'host=cache;password=first:lock'", /first/],
  ["'first-try-wins'", /first|wins/],
  ["'!#%^&*~'", /#%/],
  [String.raw`'\x73\x65\x63'`, /x73/],
  ["['4012 8888 8888 1881', 'card:4012-8888', '(030) 555 0123', '4821']", /4012|8888|555|4821/],
  ['f(5105105105105100) + 13_912_345_678n + 0xdeadbeef + 4821 + 48.137154', /5105|912|dead|4821|137154/],
  ['Buffer.from([211, 47, 0x9f, 183])', /211|47|9f|183/],
  ['account5105105105', /5105/],
])('nothing secret is left of %s', async (value, secret) => {
  const code = WRONG.replace('work();', () => `work(${value});`);
  const { stdout } = await lockproofHere(['report', 'a.js:6'], { cwd: project(LINTER, { 'a.js': code }) });
  expect(
    stdout
      .split('\n')
      .find((line) => line.includes('try {'))
      ?.slice('  try'.length),
  ).not.toMatch(secret);
  expect(stdout).toMatch(/'locked', 'PX', 8000, 'NX'[^]*^\d+: lockproof\/no-blind-release: /m);
});

test('a script, a key and a token keep their form', async () => {
  const code = `import { Redis } from '@upstash/redis';
const redis = new Redis();
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then " + "return redis.call('del', KEYS[1]) " + 'else return 0 end';
export async function run(id, work) {
  const token = \`\${process.pid}:\${Date.now()}\`;
  if (!(await redis.set(\`order:lock:\${id}\`, token, { nx: true, ex: 86400 }))) return;
  try { await work(); } finally { await redis.eval(RELEASE, [\`order:lock:\${id}\`], [token]); }
}`;
  const { stdout } = await lockproofHere(['report', 'a.js:6'], { cwd: project(LINTER, { 'a.js': code }) });
  expect(stdout).toContain(code);
});

const GO = `package phoenix

import "github.com/redis/go-redis/v9"

func refund() int { return 4711 }

// For ACME only
func redeemVoucher(ctx context.Context, rdb *redis.Client) {
	if rdb.SetNX(ctx, "phoenix:lock", "acme", time.Minute).Val() {
		defer rdb.Del(ctx, "phoenix:lock")
		redeem(ctx, "10.20.30.40")
	}
}
`;
const JAVA = `package com.acme;

@Service
public class Phoenix {
  private static final String VOUCHER = "phoenix:lock";
  @Autowired private StringRedisTemplate redis;
  int refund() { return 4711; }
  void redeemVoucher() {
    if (!redis.opsForValue().setIfAbsent(VOUCHER, "acme", 8, TimeUnit.SECONDS)) return;
    try { redeem(); } finally { redis.delete(VOUCHER); }
  }
}
`;
const PYTHON = `import redis

class Phoenix:
    def __init__(self):
        self.r = redis.Redis()  # ACME's

    def redeem_voucher(self, voucher):
        if self.r.set(f"lock:{voucher}", "acme", nx=True, ex=8):
            redeem(voucher)
            self.r.delete(f"lock:{voucher}")

    def refund(self):
        return 4711
`;

test.each([
  ['a.go', GO],
  ['A.java', JAVA],
  ['a.py', PYTHON],
])('%s is cut down and anonymised too', async (file, text) => {
  const { stdout } = await lockproofHere(['report', `${file}:10`], {
    cwd: project(LINTER, { [file]: text }),
  });
  expect(stdout).not.toMatch(/acme|phoenix|voucher|redeem|4711|10\.20/i);
  expect(stdout).toMatch(/^\d+: lockproof\/no-blind-release: /m);
});

test.each([
  ['shop.js', /name one place, such as src\/lock\.js:10/],
  ['shop.js:99', /line 99 has no code/],
  ['none.js:1', /there is no file none\.js/],
  ['package.json:1', /package\.json cannot be analysed/],
])('report %s is refused with the way out', async (place, message) => {
  const run = await lockproofHere(['report', place], { cwd: project(LINTER, { 'shop.js': SHOP }) });
  expect(run.code).toBe(2);
  expect(run.stderr).toMatch(message);
});
