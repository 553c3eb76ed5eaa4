/** The messages of `lockproof init-test`. */
import { message } from '../shared.ts';

export const catalog = {
  summary: { en: 'write the races as a test of your project', zh: '为项目生成锁的竞态测试' },
  usage: { en: 'lockproof init-test MODULE [options]', zh: 'lockproof init-test MODULE [选项]' },
  about: {
    en: 'Writes a test for vitest, jest or node:test, whichever the project uses. The test runs lockproof prove on the lock functions of MODULE, and fails with the step that broke them.',
    zh: '按项目使用的测试框架（vitest、jest 或 node:test）生成测试。该测试对 MODULE 的锁函数运行 lockproof prove，失败时指出出错的步骤。',
  },
  options: {
    out: {
      en: "the test file; by default in the project's test folder, or beside the module",
      zh: '测试文件路径；默认放在项目的测试目录，没有则与模块同目录',
    },
  },
  examples: ['lockproof init-test src/lock.js'],

  invalidManifest: message({
    en: (file: string, reason: string) => `cannot read ${file}: ${reason}`,
    zh: (file, reason) => `无法读取 ${file}：${reason}`,
  }),
  exists: message({
    en: (file: string) => `${file} already exists; name another file with --out`,
    zh: (file) => `${file} 已存在，请用 --out 指定其他文件`,
  }),
  title: { en: 'the lock survives every race', zh: '锁经得起每一种竞态' },
  comment: {
    en: [
      'Requests A and B compete for one lock: one pauses past its TTL, releases or renews too late, or both acquire at once.',
      'The races run in a separate process on a temporary Redis. On failure, the error shows each step.',
    ],
    zh: [
      '请求 A、B 争抢同一把锁：一方停顿超过 TTL、过期后才释放或续期，或者双方同时加锁。',
      '测试在独立进程和临时 Redis 上运行，失败时会列出每一步。',
    ],
  },
  written: message({ en: (run: string) => `Run it: ${run}`, zh: (run) => `运行测试：${run}` }),
};
