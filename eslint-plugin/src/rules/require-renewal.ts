import { defineRule } from './define-rule.js';
import { orderingProblems } from './ordering.js';

export default defineRule<'unrenewedLease'>({
  name: 'require-renewal',
  description: {
    en: 'require a lease to be renewed or checked while work writes under it',
    zh: '要求锁内有写操作时，为租约续期或检查租约',
  },
  preset: 'strict',
  level: 'warn',
  fix: 'suggestion',
  messages: {
    unrenewedLease: {
      en: 'Nothing renews or checks the lease on {{key}}: if the work outlasts the TTL, line {{counterpart}} writes while another request holds the lock. Renew the lease, and check it before each write.',
      zh: '{{key}} 的租约既不续期也不检查：任务一旦超过 TTL，第 {{counterpart}} 行就会在其他请求持锁期间写入。请为租约续期，并在每次写入前检查它。',
    },
  },
  check({ locks, language, report }) {
    if (!language) orderingProblems(locks, 'unrenewedLease').forEach(report);
  },
});
