import type { Gap, Lock } from '../project/records/index.js';
import { isAdvisory } from '../project/records/texts.js';
import type { Text } from '../support/text.js';
import { basename } from '../workspace/files.js';
import { defineRule, type Message } from './define-rule.js';
import { quote } from './messages.js';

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
    const undecided = locks.flatMap(
      ({ verdict, confidence, uses, gaps, obligations, keyPattern, key }): Message<MessageId>[] => {
        const range = uses.find(({ path }) => path === summary.path)?.range;
        if (verdict !== 'undecided' || !range) return [];
        const gap = gaps.find(({ kind }) => !isAdvisory(kind));
        return gap && confidence !== 'undecided'
          ? [{ range, messageId: 'notChecked', data: { gap: describeGap(gap, obligations) } }]
          : [{ range, messageId: 'possibleLock', data: { key: quote(keyPattern ?? key) } }];
      },
    );
    const unfinished = summary.gaps.map(({ path, range, message }): Message<MessageId> => ({
      range: path === summary.path ? range : [0, 0],
      messageId: 'notChecked',
      data: { gap: message },
    }));
    return [...undecided, ...unfinished];
  },
});

/** Names the open obligation, the line and the remedy. Go, Java and Python have only the gap. */
function describeGap(gap: Gap, obligations: Lock['obligations']): Text {
  const reason = gap.message.replace(/[.。]$/, '');
  const row = obligations.find(({ gaps }) => gaps.includes(gap));
  if (!row?.remedy) return { en: reason, zh: reason };
  const place = `${basename(gap.path)}:${gap.line}`;
  return {
    en: `Not shown: ${row.title.toLowerCase()}. ${reason} (${place}). ${row.remedy}`,
    zh: `未能验证：${row.title}。${reason}（${place}）。${row.remedy}`,
  };
}
