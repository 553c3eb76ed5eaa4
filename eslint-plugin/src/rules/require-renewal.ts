import {
  findCallLeadingTo,
  findUncheckedWrite,
  listUnreportedSections,
  listUnreportedWork,
} from '../locks/work/index.ts';
import { sourceOf } from '../semantic/sources.ts';
import { defineRule } from './define-rule.ts';
import { describeSite, lineOf } from './messages.ts';

export default defineRule({
  name: 'require-renewal',
  description: {
    en: 'require a lease to be renewed or checked while work writes under it',
    zh: '要求锁内有写操作时，为租约续期或检查租约',
  },
  preset: 'strict',
  level: 'warn',
  fix: 'suggestion',
  messages: {
    uncheckedWrite: {
      en: 'The lease on {{key}} is renewed, but losing it does not stop the write {{place}}: that may run while another request holds the lock. If the work may stop there, call `lease.throwIfLost()` before it. Otherwise make it a guarded write, as with `guardedUpdate`.',
      zh: '{{key}} 的租约会续期，但租约丢失并不会阻止{{place}}的写入：它可能在其他请求持锁期间执行。如果工作可以在那里中止，请在写入前调用 `lease.throwIfLost()`；否则请改用带条件的写入（如 `guardedUpdate`）。',
    },
    unrenewedLease: {
      en: 'Nothing renews or checks the lease on {{key}}: if the work outlasts the TTL, line {{counterpart}} writes while another request holds the lock. Renew the lease, and check it before the first write.',
      zh: '{{key}} 的租约既不续期也不检查：任务一旦超过 TTL，第 {{counterpart}} 行就会在其他请求持锁期间写入。请为租约续期，并在第一次写入前检查它。',
    },
  },
  check({ sourceCode, language, locks, problemsOf, report }) {
    if (language) return;
    problemsOf('unrenewedLease').forEach(report);
    for (const section of listUnreportedSections(locks)) {
      const { acquire: node, lock, renewal } = section;
      const write = findUncheckedWrite(section);
      // The TTL of a hold runs until a later request, and is not meant to bound this work.
      if (!write || lock.lifetime === 'hold') continue;
      if (renewal)
        report({ node, lock, messageId: 'uncheckedWrite', data: { place: describeSite(write, sourceCode) } });
      // The engine has judged unknown work, such as a callback, by its run.
      else if (!listUnreportedWork(section.work).some((call) => call === write)) {
        const shown = sourceOf(write) === sourceOf(node) ? write : findCallLeadingTo(section.work, write);
        if (shown) report({ node, lock, messageId: 'unrenewedLease', data: { counterpart: lineOf(shown) } });
      }
    }
  },
});
