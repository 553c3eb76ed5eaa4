import { defineRule } from './define-rule.ts';
import { keyOf } from '../locks/race.ts';
import { quote } from './messages.ts';

const OF_REQUEST = {
  part: { en: 'a new random value or timestamp', zh: '本次请求刚生成的随机值或时间戳' },
  who: { en: 'A and B', zh: 'A 和 B ' },
};

const OF_PROCESS = {
  part: { en: 'a value that differs in each process', zh: '每个进程各不相同的值' },
  who: { en: 'two servers', zh: '两台服务器' },
};

export default defineRule({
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
      en: 'The key {{key}} contains {{part}}: {{who}} lock different keys and work at the same time.',
      zh: '键 {{key}} 含有{{part}}：{{who}}锁的是不同的键，会同时执行。',
    },
  },
  check({ problemsOf, report }) {
    // A key without a pattern is quoted, because its expression is what has to change.
    for (const problem of problemsOf('privateKey')) {
      const { finding, lock } = problem;
      const scope = finding.details?.isOfProcess ? OF_PROCESS : OF_REQUEST;
      report({ ...problem, data: { key: quote(keyOf(finding, lock)), ...scope } });
    }
  },
});
