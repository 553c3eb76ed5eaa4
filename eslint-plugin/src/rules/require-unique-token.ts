import { findOwnUses } from '../project/description/uses/index.ts';
import type { OpenFile } from '../project/interfaces.ts';
import { defineRule } from './define-rule.ts';
import { releaseIn } from '../locks/race.ts';
import { describeLoss, describePlace, describeSite, quote } from './messages.ts';
import { findFile, textOf } from '../semantic/sources.ts';
import { unwrap } from '../semantic/syntax/ast.ts';
import {
  argumentsOf,
  localSite,
  TOKEN_DEFECTS,
  isTokenAdvice,
  tokenOf,
  type Finding,
  type Token,
} from 'lockproof-engine';
import type { Text, Texts } from '../support/text.ts';

const SOURCE: Texts<NonNullable<Token['weak']>> = {
  clock: { en: 'the current time', zh: '当前时间' },
  pid: { en: 'the process id', zh: '进程号' },
  host: { en: 'the host name', zh: '主机名' },
  random: { en: 'a short random number', zh: '较短的随机数' },
  counter: { en: 'a counter', zh: '计数器' },
};

/** A constant is named by what Redis stores. A value that a script or a counter stores has no argument to quote. */
function describeValue(
  { defect, keyState: { value } }: Finding,
  written: string | null | undefined,
): string | Text {
  if (value.kind === 'constant' && typeof value.value === 'string') return quote(`'${value.value}'`);
  if (value.kind === 'constant' && typeof value.value === 'number') return quote(String(value.value));
  if (written) return quote(written);
  // The other messages start with the value.
  const isSubject = defect !== 'fixedValue' && defect !== 'acquireWithoutToken';
  return isSubject ? { en: 'The token', zh: '令牌' } : { en: 'as its token', zh: '作为令牌' };
}

/** A token defect that does not depend on the caller is reported in the helper's file. */
function isReportedInHelper(file: OpenFile, { keyState: { acquire }, part, defect }: Finding): boolean {
  if (part !== null) return false;
  return acquire.callStack.some((call) => {
    const path = findFile(call)?.path ?? file.path;
    const helper = path === file.path ? null : file.open(path)?.locks();
    return helper?.findingsOf(...TOKEN_DEFECTS).some(({ finding }) => {
      // Advice is usually not shown, so it cannot stand for a caller that shares the token.
      if (defect !== 'weakToken' && isTokenAdvice(finding.defect, finding.keyState)) return false;
      return call.range[0] === (finding.part ? finding.site : localSite(finding.keyState.acquire)).range[0];
    });
  });
}

export default defineRule({
  name: 'require-unique-token',
  description: {
    en: 'require a new random token for each acquisition of a lock',
    zh: '要求每次加锁使用新生成的随机令牌',
  },
  preset: 'recommended',
  fix: 'fix',
  options: {
    checkWithoutRelease: {
      schema: {
        type: 'boolean',
        description: 'Also report an acquire that is named as a lock, but has no release in sight.',
      },
      default: true,
    },
  },
  messages: {
    acquireWithoutToken: {
      en: 'Two requests can store the same value {{value}} in {{key}}, so no release could tell the holders apart. The fix takes a lease and lets it expire; to free it after the work, call `releaseLease` instead. If the key is no lock, write `// lockproof: not-a-lock` above it.',
      zh: '两个请求可能把同一个值 {{value}} 写进 {{key}}，任何释放操作都无法区分持有者。修复会改用租约并让它自然过期；若要在工作结束后释放，请改为调用 `releaseLease`。如果该键不是锁，请在它的上一行写 `// lockproof: not-a-lock`。',
    },
    fixedValue: {
      en: "Every request stores the same value {{value}} in {{key}}: if request A {{loses}}, its release {{release}} deletes request B's lock.",
      zh: '所有请求都把同一个值 {{value}} 写进 {{key}}：如果请求 A {{loses}}，它在{{release}}释放时删掉的就是请求 B 的锁。',
    },
    businessValue: {
      en: '{{value}} identifies the work, not this acquisition of {{key}}: if B does the same work, the release {{release}} deletes its lock.',
      zh: '{{value}} 标识的是业务对象，不是这一次对 {{key}} 的加锁：同一业务的第二个请求也会被当成持有者，它的锁会在{{release}}释放时被删掉。',
    },
    weakToken: {
      en: "{{value}} is made from {{source}}, so two requests can store the same value in {{key}}, and A's release {{release}} deletes B's lock.",
      zh: '{{value}} 来自{{source}}，两个请求可能把同一个值写进 {{key}}，其中一个在{{release}}释放时会删掉另一个的锁。',
    },
    sharedToken: {
      en: "{{value}} is created once {{origin}} and reused for every acquisition of {{key}}: A's release {{release}} deletes B's lock.",
      zh: '{{value}} 只在{{origin}}生成一次，却用于每一次对 {{key}} 的加锁：同一进程的所有请求都被当成同一个持有者，请求 A 在{{release}}释放时会删掉 B 的锁。',
    },
    sharedSlot: {
      en: "The token of {{key}} is kept {{origin}}, where the next request overwrites it: A's release {{release}} uses B's token and deletes B's lock.",
      zh: '{{key}} 的令牌保存在{{origin}}，下一个请求会覆盖它：如果请求 A 丢锁后 B 拿到锁，A 在{{release}}释放时用的是 B 的令牌，删掉的是 B 的锁。',
    },
    lostRelease: {
      en: "All requests record {{origin}} that {{key}} is held: if request A {{loses}}, it clears request B's record, and B skips its release {{release}}.",
      zh: '所有请求都在{{origin}}记录是否持有 {{key}}：如果请求 A {{loses}}，它会清掉请求 B 的记录，B 便不会在{{release}}释放锁。',
    },
  },
  check({ file, sourceCode, options, problemsOf, report }) {
    for (const problem of problemsOf(...TOKEN_DEFECTS)) {
      const { node, lock, finding, cause } = problem;
      if (problem.messageId === 'acquireWithoutToken' && !options.checkWithoutRelease) continue;
      if (!cause && isReportedInHelper(file, finding)) continue;
      const value = finding.part ?? file.facts().commandOf.get(node)?.value;
      // Without an acquire in sight, the value is that which the release expects.
      const expected = lock.acquire ? null : findOwnUses(lock).find(({ command }) => command.call === node);
      const written = value ?? expected?.value ?? argumentsOf(finding.keyState.acquire).value;
      const release = lock.releases.find(({ call }) => call === releaseIn(finding)) ?? lock.releases[0];
      // On another path, the lock may store something else.
      const { weak } = tokenOf(finding.keyState);
      report({
        ...problem,
        data: {
          loses: describeLoss(file, problem),
          release: describePlace(release, lock) ?? { en: 'in another file', zh: '其他文件中' },
          value: describeValue(finding, written && textOf(unwrap(written))),
          origin: describeSite(finding.origin ?? value ?? node, sourceCode),
          source: weak ? SOURCE[weak] : '',
        },
      });
    }
  },
});
