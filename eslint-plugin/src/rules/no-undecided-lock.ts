import type { Lock } from '../project/records/index.ts';
import { explainUndecided } from '../project/verdict/obligations.ts';
import type { Text } from '../support/text.ts';
import { basename } from '../workspace/files.ts';
import { defineRule, type Message } from './define-rule.ts';
import { quote } from './messages.ts';

type MessageId = 'notChecked' | 'possibleLock';

export default defineRule({
  name: 'no-undecided-lock',
  description: {
    en: 'disallow locks that the analysis can neither pass nor report',
    zh: '禁止分析既无法判定通过、也无法报告问题的锁',
  },
  preset: 'all',
  level: 'warn',
  fix: 'none',
  messages: {
    notChecked: {
      en: 'This lock is not fully checked, so a finding may be missing. {{gap}}.',
      zh: '这把锁未能完整检查，可能漏报问题。{{gap}}。',
    },
    possibleLock: {
      en: '{{key}} may be a lock, and is not checked as one. Mark it with `// lockproof: lock` or `// lockproof: not-a-lock`.',
      zh: '{{key}} 可能是锁，但没有按锁检查。请用 `// lockproof: lock` 或 `// lockproof: not-a-lock` 标注。',
    },
  },
  checkVerdicts({ summary, locks }) {
    const undecided = locks.flatMap((lock): Message<MessageId>[] => {
      const range = lock.uses.find(({ path }) => path === summary.path)?.range;
      if (lock.verdict !== 'undecided' || !range) return [];
      return lock.confidence === 'undecided'
        ? [{ range, messageId: 'possibleLock', data: { key: quote(lock.keyPattern ?? lock.key) } }]
        : [{ range, messageId: 'notChecked', data: { gap: describeDoubt(lock) } }];
    });
    const unfinished = summary.gaps.map(({ path, range, message }): Message<MessageId> => ({
      range: path === summary.path ? range : [0, 0],
      messageId: 'notChecked',
      data: { gap: message },
    }));
    return [...undecided, ...unfinished];
  },
});

function describeDoubt(lock: Lock): Text {
  const [en, zh] = [explainUndecided(lock, 'en'), explainUndecided(lock, 'zh')];
  const place = en.place && `${basename(en.place.path)}:${en.place.line}`;
  return {
    en: `${en.reason}${place ? ` (${place})` : ''}. ${en.action}`,
    zh: `${zh.reason}${place ? `（${place}）` : ''}。${zh.action}`,
  };
}
