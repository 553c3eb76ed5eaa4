import { findTtlArguments, localSite, type Finding } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { defineRule, strictCheck } from './define-rule.ts';
import { distinct } from '../support/groups.ts';
import type { Locks } from '../locks/index.ts';
import { isRejectedByRuntime } from '../locks/race.ts';
import { scenarioRace } from '../locks/race-scenarios.ts';
import { quote } from './messages.ts';
import { maxDurationMsOf } from '../semantic/effects/max-duration.ts';
import type { Text, TextData } from '../support/text.ts';
import type { Node } from '../support/types.ts';

export default defineRule({
  name: 'no-guessed-ttl',
  description: {
    en: 'disallow TTLs that are invalid, in the wrong unit, too long without renewal, or shorter than the work',
    zh: '禁止无效、单位写错、无续期却过长、或短于业务耗时的 TTL',
  },
  preset: 'recommended',
  level: 'warn',
  strictLevel: 'error',
  fix: 'suggestion',
  options: {
    checkLongTtl: {
      schema: {
        type: 'boolean',
        description: 'Report a TTL above `maxTtlMs`. On if you enable the rule without a preset.',
      },
      default: true,
      recommended: false,
    },
    checkMaxDuration: strictCheck("Report a TTL below its route's `maxDuration`."),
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
      en: 'The lock reads {{ttl}} as {{meant}}: {{consequence}}.',
      zh: '锁把 {{ttl}} 当作{{meant}}：{{consequence}}。',
    },
    refusedTtl: {
      en: '{{ttl}} gives {{key}} a TTL {{amount}}: Redis accepts only a positive integer, so the command fails.',
      zh: '{{ttl}} 使 {{key}} 的 TTL {{amount}}：Redis 只接受正整数，命令会失败。',
    },
    shorterThanLimit: {
      en: '`maxDuration` lets this route run for {{limit}} ms, but {{key}} expires after {{ms}} ms and is not renewed: B can acquire it while A still works.',
      zh: '`maxDuration` 允许这个路由运行 {{limit}} 毫秒，而 {{key}} 在 {{ms}} 毫秒后过期且没有续期：A 还在执行时，B 就能加锁。',
    },
    timestampTtl: {
      en: 'This TTL of {{key}} is a point in time, but Redis reads it as a duration: if the holder crashes, the key stays for decades.',
      zh: '{{key}} 的这个 TTL 是一个时间点，Redis 却把它当作时长：持有者一旦崩溃，这个键会保留几十年。',
    },
    waitExceedsTtl: {
      en: 'With this call the request can wait {{ms}} ms, but {{key}} expires after {{ttl}} ms and is not renewed: B can acquire it while A still works.',
      zh: '算上这次调用，请求可能等待 {{ms}} 毫秒，而 {{key}} 在 {{ttl}} 毫秒后过期且没有续期：A 还在执行时，B 就能加锁。',
    },
    tooLong: {
      en: 'Nothing renews the lock on {{key}}: if its holder crashes, others wait up to {{ms}} ms. Renew a short TTL, or set at most {{max}} ms.',
      zh: '{{key}} 的锁没有续期：持有者一旦崩溃，其他请求最多要等 {{ms}} 毫秒。请使用较短的 TTL 并续期，或者把 TTL 设为不超过 {{max}} 毫秒。',
    },
    tooShort: {
      en: 'The TTL of {{key}} is {{ms}} ms, but the P99 of the work is {{p99}} ms: more than one request in a hundred keeps working after it has lost the lock.',
      zh: '{{key}} 的 TTL 是 {{ms}} 毫秒，而业务耗时的 P99 是 {{p99}} 毫秒：每一百个请求里，就有一个以上会在丢锁之后继续执行。',
    },
  },
  check({ file, sourceCode, language, locks, options, problemsOf, report }) {
    const wrongUnits = problemsOf('wrongUnit').filter(
      ({ node, finding }) =>
        finding.details?.msPerUnit === 1 ||
        !isJavaDuration(sourceCode.getText(node), sourceCode.text, file.path),
    );
    for (const problem of wrongUnits)
      report({
        ...problem,
        data: {
          ttl: quoteTtl(sourceCode.getText(problem.node), problem.finding),
          ...describeWrongUnit(problem.finding, file.path),
        },
      });
    for (const problem of problemsOf('waitExceedsTtl')) {
      const { details } = problem.finding;
      report({ ...problem, data: { ...problem.data, ms: String(details?.ms), ttl: String(details?.ttlMs) } });
    }
    for (const problem of problemsOf('refusedTtl'))
      report({ ...problem, data: describeRefusedTtl(sourceCode.getText(problem.node), problem.finding) });
    problemsOf('timestampTtl').forEach(report);
    const p99 = Number(options.p99Ms);
    const readsLimit = !language && (options.checkLongTtl === true || options.checkMaxDuration === true);
    const limitOf = tracked(() => (readsLimit ? maxDurationMsOf(sourceCode.ast) : null));
    for (const { node, lock, acquire, ms, run } of listConstantTtls(locks)) {
      if (wrongUnits.some((problem) => problem.lock === lock)) continue;
      const reportAt = (site: Node, messageId: LengthMessage, data: TextData): void => {
        const race = scenarioRace(
          messageId === 'tooLong' ? messageId : 'tooShort',
          { site, acquire: acquire.call },
          { key: acquire.key, ttlMs: ms },
          run,
        );
        report({ node: site, lock, messageId, data: { ms: String(ms), ...data }, race });
      };
      const limit = limitOf() ?? 0;
      const max = options.checkLongTtl
        ? Math.max(Number(options.maxTtlMs), MARGIN_OVER_LIMIT * limit)
        : Infinity;
      // A key that is left to expire is a cool-down, which need not cover the work.
      const mustCoverLimit = options.checkMaxDuration && !lock.isRenewed && lock.releases.length > 0;
      if (node && ms < p99) reportAt(node, 'tooShort', { p99: String(p99) });
      else if (mustCoverLimit && ms < limit)
        reportAt(node ?? acquire.call, 'shorterThanLimit', { limit: String(limit) });
      else if (node && ms > max && !lock.isRenewed) reportAt(node, 'tooLong', { max: String(max) });
    }
  },
});

type LengthMessage = 'shorterThanLimit' | 'tooLong' | 'tooShort';

/** A TTL of up to this many times a route's `maxDuration` follows from that limit, so it is not too long. */
const MARGIN_OVER_LIMIT = 2;

/** Each has the node where it is chosen: the command, or the outermost wrapper call that passes it. Null for another file's default. */
function listConstantTtls(locks: Locks) {
  const ttls = locks.analysis.locks.flatMap(({ keyState, ttl, baselineTrace: trace }) => {
    if (!ttl) return [];
    const lock = locks.locks.find(({ acquire }) => acquire?.call === localSite(keyState.acquire));
    const isLocal = keyState.expiry?.activation.module.tag === '';
    const node = findTtlArguments(keyState)[0]?.site ?? (isLocal ? ttl.site : null);
    return lock?.acquire ? { node, lock, acquire: lock.acquire, ms: ttl.ms, run: { trace, keyState } } : [];
  });
  return distinct(ttls, ({ node, acquire }) => node ?? acquire.call);
}

/** The reported code may be only an input of the TTL, as where a helper divides it by 1000. */
function describeRefusedTtl(text: string, { related, keyState }: Finding): TextData {
  const sent = (related === keyState.expiry ? keyState.ttl : related?.effects.find(({ ttl }) => ttl)?.ttl)
    ?.value;
  const value = sent?.kind === 'constant' ? quote(String(sent.value)) : null;
  return {
    ttl: quote(text),
    amount: value
      ? { en: `of ${value}`, zh: `等于 ${value}` }
      : { en: 'that can be a fraction', zh: '可能是小数' },
  };
}

/** A TTL that is configured elsewhere is reported at the acquire, whose text does not show it. */
const quoteTtl = (text: string, { site, keyState: { acquire, ttl } }: Finding): string =>
  quote(acquire.callStack.includes(site) && ttl?.value.kind === 'constant' ? String(ttl.value.value) : text);

/** Java cannot pass a `Duration` as a number of seconds. A trace that does has entered the wrong overload of another file. */
const isJavaDuration = (ttl: string, text: string, filename: string): boolean =>
  filename.endsWith('.java') &&
  (ttl.startsWith('Duration.') || [...text.matchAll(/\bDuration\s+(\w+)/g)].some(([, name]) => name === ttl));

/** By their length in milliseconds. */
const UNITS: ReadonlyMap<number | undefined, Text> = new Map([
  [3_600_000, { en: 'hours', zh: '小时' }],
  [60_000, { en: 'minutes', zh: '分钟' }],
  [1000, { en: 'seconds', zh: '秒' }],
  [1, { en: 'milliseconds', zh: '毫秒' }],
  [1e-3, { en: 'microseconds', zh: '微秒' }],
  [1e-6, { en: 'nanoseconds', zh: '纳秒' }],
]);

const EXPIRES_EARLY: Text = { en: 'it expires while the work still runs', zh: '任务还在执行，锁就过期了' };

const IS_REJECTED: Text = {
  en: 'the runtime rejects so short a TTL, so every acquire fails',
  zh: '运行时不接受这么短的 TTL，每次加锁都会失败',
};

function describeWrongUnit(finding: Finding, filename: string): TextData {
  const { details, keyState, site } = finding;
  const consequence = isRejectedByRuntime(finding) ? IS_REJECTED : EXPIRES_EARLY;
  const meant = UNITS.get(details?.meantMsPerUnit);
  const read = UNITS.get(details?.msPerUnit);
  if (meant && read && Number(details?.meantMsPerUnit) > 1000)
    return {
      meant: { en: `${read.en}, not ${meant.en}`, zh: `${read.zh}，而不是${meant.zh}` },
      consequence,
    };
  if (details?.msPerUnit !== 1)
    return {
      meant: { en: 'seconds, not milliseconds', zh: '秒，而不是毫秒' },
      consequence: {
        en: 'if the holder crashes, other requests wait 1000 times longer than intended',
        zh: '持有者崩溃后，其他请求的等待时间是预期的 1000 倍',
      },
    };
  // Go's libraries and its SET take a `time.Duration`.
  const isGoDuration =
    filename.endsWith('.go') && keyState.expiry?.name !== 'eval' && site.type === 'Literal';
  // A Java `TimeUnit` is lowered to a product in milliseconds.
  const factor =
    site.type === 'BinaryExpression' && site.right.type === 'Literal' ? Number(site.right.value) : 1;
  const length = isGoDuration ? 1e-6 : filename.endsWith('.java') ? factor : 1;
  const unit = length < 1 ? UNITS.get(length) : undefined;
  return {
    meant: unit ?? { en: 'milliseconds, not seconds', zh: '毫秒，而不是秒' },
    consequence,
  };
}
