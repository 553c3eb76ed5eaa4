// Words of the generated parts in both languages, and how a part is put into its place.

export const LANGUAGES = ['en', 'zh'];

export const WORDS = {
  en: {
    overview: ['rule', 'what it does', 'preset', 'ESLint fix'],
    facts: (preset, fix) => `Preset: ${preset}. ESLint fix: ${fix}.`,
    options: ['option', 'what it does', '`recommended`', '`strict`, `all`'],
    settings: ['setting', 'what it does', 'default'],
    warning: ' (warning)',
    fix: 'automatic',
    suggestion: 'suggestion',
    none: 'none',
    otherLanguage: '简体中文',
    allRules: 'all rules',
  },
  zh: {
    overview: ['规则', '作用', '预设', 'ESLint 修复'],
    facts: (preset, fix) => `预设：${preset}。ESLint 修复：${fix}。`,
    options: ['选项', '作用', '`recommended`', '`strict`、`all`'],
    settings: ['设置', '作用', '默认值'],
    warning: '（警告）',
    fix: '自动',
    suggestion: '建议',
    none: '无',
    otherLanguage: 'English',
    allRules: '所有规则',
  },
};

/** The Chinese of the descriptions in the options' schemas, which are English. */
export const OPTIONS_ZH = {
  checkBackOff: '报告带 TTL、且只在任务成功时才释放的手写锁。如果 TTL 是有意用来推迟重试的，请关闭它。',
  checkDetachedWork: '同时报告在锁内启动、既没有 await 也没有返回的任务。',
  checkFloatingRelease: '同时报告既没有 await 也没有捕获错误的释放。',
  checkLockOrder: '同时报告以相反顺序获取的两把锁。不通过预设、单独启用本规则时默认开启。',
  checkLongTtl: '报告超过 `maxTtlMs` 的 TTL。不通过预设、单独启用本规则时默认开启。',
  checkMaxDuration: '报告短于所在路由 `maxDuration` 的 TTL。',
  checkRedisError: '同时报告把 Redis 报错当成加锁成功的情况。',
  checkFailure: '同时报告手写的释放因 Redis 报错而取代任务结果的情况。',
  checkRejection: '同时报告锁库的释放抛出异常、取代任务结果的情况。',
  checkSecondRelease: '同时报告锁库的释放执行两次的情况。',
  checkSharedWatch: '同时报告在共用连接上执行的 WATCH、GET、MULTI、DEL、EXEC。',
  checkWithoutRelease: '同时报告名称像锁、但看不到释放操作的加锁。',
  maxTtlMs: '不续期的锁允许的最长字面量 TTL，单位毫秒。',
  p99Ms: '实测的业务耗时 P99，单位毫秒；没有测过则为 0。',
  checkLoops: '同时报告持锁期间循环写入、却不检查 `signal` 或 `throwIfLost()` 的代码。',
};

/** A Markdown table; Prettier aligns it. */
export const table = (head, rows) =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

/** The text with new content between `<!-- name:start -->` and `<!-- name:end -->`. */
export function between(text, name, content) {
  const [start, end] = [`<!-- ${name}:start -->`, `<!-- ${name}:end -->`];
  const [from, to] = [text.indexOf(start), text.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`no lines ${start} and ${end}`);
  return `${text.slice(0, from)}${start}\n\n${content}\n\n${text.slice(to)}`;
}
