/** `init` ends with the way to the first fix. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkJson, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

/** Its TTL is missing, and no fix chooses one. */
const BY_HAND = `import { randomUUID } from 'node:crypto';
import { releaseLease } from 'lockproof';
export async function withCart(redis, work) {
  const token = randomUUID();
  if (!(await redis.set('cart:lock', token, 'NX'))) return;
  try { await work(); } finally { await releaseLease(redis, 'cart:lock', token); }
}
`;

const lastLineOf = ({ stdout }: { stdout: string }): string => stdout.trimEnd().split('\n').at(-1) ?? '';
const init = (cwd: string, ...flags: string[]) => lockproofHere(['init', '--yes', ...flags], { cwd });

test('the last line counts the safe fixes, and its command applies them in spite of the new baseline', async () => {
  const cwd = project(['lockproof'], { 'a.js': WRONG, 'b.js': BY_HAND });
  const line = lastLineOf(await init(cwd, '--ci'));
  expect(line).toBe('2 findings have a safe fix. To apply the fixes, run: npx --no lockproof check --fix');
  expect((await checkJson(cwd)).findings).toEqual([]);
  // A second run sees only accepted findings.
  expect(lastLineOf(await init(cwd, '--ci'))).toBe(line);

  await lockproofHere(line.split(' lockproof ')[1]?.split(' ') ?? [], { cwd });
  expect(readFileSync(join(cwd, 'a.js'), 'utf8')).toContain("from 'lockproof'");
  expect((await checkJson(cwd, '--no-baseline')).wrongFiles).toEqual(['b.js']);
  expect((await init(cwd)).stdout).not.toContain('--fix');
});

test('the count has all findings of a project so large that check plans only some fixes', async () => {
  const locks = [1, 2, 3, 4, 5].map((n) => [
    `lock${n}.js`,
    WRONG.replace('key, work) {', `work) { const key = 'job${n}:lock';`),
  ]);
  const others = Array.from({ length: 100 }, (_, n) => [`other${n}.js`, 'export {};\n']);
  const cwd = project(['lockproof'], Object.fromEntries([...locks, ...others]) as Record<string, string>);
  expect(JSON.parse((await init(cwd, '--json')).stdout)).toMatchObject({ safeFixes: 10 });
});
