import type { TimeToLive } from 'lockproof-engine';
import { defineRule } from '../define-rule.js';
import { quote } from '../messages.js';
import { isRuntimeCall } from '../syntax/runtime-calls.js';
import type { Text } from '../text.js';

export default defineRule<'wrongUnit' | 'tooLong' | 'tooShort'>({
  name: 'no-guessed-ttl',
  description: {
    en: 'disallow TTLs in the wrong unit, too long without renewal, or below the measured P99',
    zh: '禁止单位写错、无续期却过长、或低于实测 P99 的 TTL',
  },
  preset: 'strict',
  fix: 'suggestion',
  options: {
    maxTtlMs: {
      schema: {
        type: 'integer',
        minimum: 100,
        description: 'The longest literal TTL, in milliseconds, of a lock that is not renewed.',
      },
      default: 300_000,
    },
    p99Ms: {
      schema: {
        type: 'integer',
        minimum: 0,
        description: 'The measured P99 of the work, in milliseconds; 0 when it was not measured.',
      },
      default: 0,
    },
  },
  messages: {
    wrongUnit: {
      en: '{{ttl}} after {{unit}} is {{meant}}: {{consequence}}.',
      zh: '{{unit}} 后面的 {{ttl}} 是{{meant}}：{{consequence}}。',
    },
    tooLong: {
      en: 'Nothing renews the lock on {{key}}: if its holder crashes, every other request waits up to {{ms}} ms. Use a short TTL and renew it, or set at most {{max}} ms.',
      zh: '{{key}} 的锁没有续期：持有者一旦崩溃，其他请求最多要等 {{ms}} 毫秒。请使用较短的 TTL 并续期，或者把 TTL 设为不超过 {{max}} 毫秒。',
    },
    tooShort: {
      en: 'The TTL of {{key}} is {{ms}} ms, but the P99 of the work is {{p99}} ms: more than one request in a hundred keeps working after it has lost the lock.',
      zh: '{{key}} 的 TTL 是 {{ms}} 毫秒，而业务耗时的 P99 是 {{p99}} 毫秒：每一百个请求里，就有一个以上会在丢锁之后继续工作。',
    },
  },
  check({ sourceCode, locks, options, report }) {
    const max = Number(options.maxTtlMs);
    const p99 = Number(options.p99Ms);
    const inWrongUnit = new Set(locks.told('wrongUnit').map(({ lock }) => lock));
    for (const lock of locks.locks) {
      const { acquire, ttl, isRenewed } = lock;
      if (!acquire?.command || !ttl) continue;
      const { site: node, ms } = ttl;
      const data = { key: quote(acquire.key), ms: String(ms), max: String(max), p99: String(p99) };
      if (inWrongUnit.has(lock)) {
        const unit = isRuntimeCall(acquire.command) ? 'ttlMs' : ttl.unit;
        report({
          node,
          lock,
          messageId: 'wrongUnit',
          data: { ...data, ttl: sourceCode.getText(node), unit, ...describeWrongUnit(ttl, unit) },
        });
        continue;
      }
      const messageId = p99 > 0 && ms < p99 ? 'tooShort' : ms > max && !isRenewed ? 'tooLong' : null;
      if (messageId) report({ node, lock, messageId, data });
    }
  },
});

/** The duration that a TTL in the wrong unit really has, and its consequence. */
function describeWrongUnit({ unit, amount }: TimeToLive, option: string): { meant: Text; consequence: Text } {
  if (unit === 'EX') {
    const [hours, seconds] = [String(Math.round(amount / 360) / 10), String(amount / 1000)];
    return {
      meant: { en: `${hours} hours, not ${seconds} seconds`, zh: `${hours} 小时，不是 ${seconds} 秒` },
      consequence: {
        en: 'if the holder crashes, every other request waits that long',
        zh: '持有者崩溃后，其他请求都要等这么久',
      },
    };
  }
  return {
    meant: { en: `${String(amount)} milliseconds, not seconds`, zh: `${String(amount)} 毫秒，不是秒` },
    consequence:
      option === 'PX'
        ? { en: 'the lock is gone before any work is done', zh: '还没开始工作，锁就没了' }
        : {
            en: 'the runtime rejects so short a TTL, so every acquire fails',
            zh: '运行时不接受这么短的 TTL，每次加锁都会失败',
          },
  };
}
