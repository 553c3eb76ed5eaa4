/** The handler of a promise cleans up as a clause does. */
import { expect, test } from 'vitest';
import { judge, project, WORK } from './judge.ts';

test.each([WORK, 'await load(id).finally(() => free(key, token));'])(
  'a failure before `%s` is a leak',
  async (work) => {
    expect(await judge(project(`await order.weigh(id); ${work}`))).toContain('throwsLocked');
  },
);
