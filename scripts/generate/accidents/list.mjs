// Accidents that people have reported in public. The code is ours: `before.js` and `after.js` in a folder of this name, below FIXTURES.

export const FIXTURES = 'test/eslint-plugin/fixtures/accidents';

export const ACCIDENTS = [
  {
    name: 'fixed-value',
    issue: 'twentyhq/twenty/issues/25661',
    en: [
      'Every request stores the same value',
      'Each request stores the word `lock`, so a late release deletes the lock of the next holder.',
    ],
    zh: ['所有请求写入相同的值', '每个请求存的都是 `lock` 这个词，所以迟到的释放会删掉别人的锁。'],
  },
  {
    name: 'token-never-read',
    issue: 'nexspence/nexspence/issues/223',
    en: [
      'The token is never compared',
      'The lock stores a random token, but the release deletes the key without comparing it.',
    ],
    zh: ['令牌从未被比较', '加锁时存了随机令牌，释放时却不比较就删除键。'],
  },
  {
    name: 'two-steps',
    issue: 'SuperteamDAO/earn/pull/1478',
    en: [
      'GET, then DEL',
      'The release compares the token, then deletes the key. The lock can expire in between.',
    ],
    zh: ['先 GET 再 DEL', '释放时先比较令牌，再删除键。锁可能正好在两步之间过期。'],
  },
  {
    name: 'late-ttl',
    issue: 'actionhero/node-resque/issues/281',
    en: [
      'SETNX, then EXPIRE',
      'The scheduler sets the TTL in a second command. If it crashes before that, no scheduler ever runs again.',
    ],
    zh: ['先 SETNX 再 EXPIRE', '调度器用第二条命令设置 TTL。如果它在那之前崩溃，就再也没有调度器能运行。'],
  },
  {
    name: 'no-ttl',
    issue: 'kongluoxing/celerybeatredis/issues/11',
    en: ['No TTL', 'The lock has no TTL. After a crash, the key must be deleted manually.'],
    zh: ['没有 TTL', '锁没有 TTL。进程崩溃之后，只能手动删除键。'],
  },
  {
    name: 'ignored-reply',
    issue: 'actionhero/actionhero/pull/1031',
    en: [
      'The acquire is not checked',
      'The result of the acquire is ignored, so several servers hold the lock at once.',
    ],
    zh: ['未检查加锁结果', '加锁的结果被忽略，所以几台服务器会同时持有这把锁。'],
  },
  {
    name: 'zero-is-an-answer',
    issue: 'bungle/lua-resty-session/pull/87',
    en: [
      'A check that always passes',
      'The code checks for a value that Redis never returns, so every request believes that it holds the lock.',
    ],
    zh: ['永远通过的判断', '代码判断的是 Redis 从不返回的值，所以每个请求都以为自己拿到了锁。'],
  },
  {
    name: 'deleted-anyway',
    issue: 'redis/redis-py/issues/1221',
    en: [
      'Deleted anyway',
      'The release says that the lock has another owner. The code deletes it all the same.',
    ],
    zh: ['还是删掉了', '释放的结果说明锁已经不是自己的，代码照样把它删掉。'],
  },
  {
    name: 'renewal-ignored',
    issue: 'linagora/cozy-stack/pull/4911',
    en: [
      'Working on without the lock',
      'The renewal fails after a pause, but the migration goes on beside the next one.',
    ],
    zh: ['丢锁后继续执行', '停顿之后续期失败，迁移却继续进行，和下一个迁移同时工作。'],
  },
  {
    name: 'wrong-unit',
    issue: 'KanishJebaMathewM/Truxify/pull/6023',
    en: [
      'Seconds passed as milliseconds',
      'The caller means 30 seconds, the lock takes 30 milliseconds, and a payment runs without protection.',
    ],
    zh: ['把秒当成毫秒', '调用者想的是 30 秒，锁收到的是 30 毫秒，支付因此失去保护。'],
  },
];
