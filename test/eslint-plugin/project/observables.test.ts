/** A lock that RxJS's `finalize` releases. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

const guard = (
  body: string,
  from = 'rxjs',
): string => `import { finalize, map, takeUntil, timeout } from '${from}';
import { Redis } from 'ioredis';
import { releaseLease } from 'lockproof';
const redis = new Redis();
export async function intercept(id, next, other) {
  const key = 'submit:lock:' + id;
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 9000, 'NX'))) throw new Error('busy');
  const release = () => void releaseLease(redis, key, token);
  ${body}
}`;

test.each([
  ['pass', guard('return next.handle().pipe(finalize(release));')],
  ['pass', guard('return next.handle().pipe(finalize(release));', 'rxjs/operators')],
  ['pass', guard('const reply = next.handle(); return reply.pipe(map((x) => x.id), finalize(release));')],
  ['undecided', guard('return next.handle().pipe(timeout(100), finalize(release));')],
  ['undecided', guard('return next.handle().pipe(finalize(release), takeUntil(other));')],
  ['undecided', guard('return next.handle().pipe(finalize(release));', 'some-streams')],
])('program %# is judged: %s', async (verdict, text) => {
  expect((await setUp({ 'guard.js': text }).locks()).map((lock) => lock.verdict)).toEqual([verdict]);
});
