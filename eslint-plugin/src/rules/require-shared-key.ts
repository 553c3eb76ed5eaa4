import { defineRule } from './define-rule.js';
import { keyOf } from '../locks/race.js';
import { quote } from './messages.js';
import { orderingProblems } from './ordering.js';

export default defineRule<'privateKey'>({
  name: 'require-shared-key',
  description: {
    en: 'require a lock key that competing requests share',
    zh: '要求相互竞争的请求使用同一个锁键',
  },
  preset: 'recommended',
  level: 'warn',
  fix: 'none',
  messages: {
    privateKey: {
      en: 'The key {{key}} contains a new random value or timestamp: A and B lock different keys and work at the same time.',
      zh: '键 {{key}} 含有本次请求刚生成的随机值或时间戳：A 和 B 锁的是不同的键，会同时执行。',
    },
  },
  check({ locks, report }) {
    // A key without a pattern is quoted, because its expression is what has to change.
    for (const problem of orderingProblems(locks, 'privateKey'))
      report({ ...problem, data: { key: quote(keyOf(problem.finding, problem.lock)) } });
  },
});
