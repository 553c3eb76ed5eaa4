/** The messages of `lockproof prove`. */
import { message } from '../shared.ts';
import { describeStep } from '../../testing/draw.ts';
import type { NotApplicable } from '../../testing/prove.ts';
import type { Timeline } from '../../testing/timelines.ts';
import { REASONS_ZH, TITLES_ZH, translateStep } from './timeline-texts.ts';

/** The actor that caused a fault, and the other one. */
type Actors = Readonly<Record<'who' | 'other', string>>;
type Skipped = Readonly<{ code: NotApplicable; reason: string }>;

const argsFor = (names: readonly string[]): string =>
  (names.length > 0 ? names : ['NAME']).map((name) => `--arg ${name}=…`).join(' ');

const WRAPPER_HINT = {
  en: 'For values that are not text or JSON, write a module that exports acquire(key) and release(key, handle) and calls your functions.',
  zh: '无法用文本或 JSON 表示的值，请另写一个模块，导出 acquire(key) 和 release(key, handle)，在其中调用你的函数。',
};
const ADAPTER_EXAMPLE = 'export const withLock = (key, work) => placeOrder({ sku: key, pay: work })';
const SETUP_EXAMPLE = "import { connect } from './redis.js'; await connect(); export * from './lock.js'";

export const catalog = {
  summary: { en: 'replay races against your own lock functions', zh: '用竞态场景验证你自己的锁函数' },
  usage: { en: 'lockproof prove MODULE [options]', zh: 'lockproof prove MODULE [选项]' },
  about: {
    en: 'MODULE exports acquire(key) and release(key, handle), or withLock(key, work). Other common names and parameters work, too.',
    zh: 'MODULE 应导出 acquire(key) 和 release(key, handle)，或 withLock(key, work)。其他常见的函数名和参数也能识别。',
  },
  options: {
    redis: {
      en: 'use this server; only keys that contain lockproof:prove: are written, and they are removed',
      zh: '使用指定的服务器；只写入包含 lockproof:prove: 的键，结束时删除',
    },
    memory: {
      en: 'use an in-memory store, for functions that take a client and use the lockproof runtime',
      zh: '使用内存存储；适用于以客户端为参数、基于 lockproof 运行时的函数',
    },
    ttl: {
      en: 'the TTL for functions that take one, in milliseconds; 500 by default',
      zh: '传给函数的 TTL，单位毫秒，默认 500',
    },
    only: { en: 'run only the named race, such as late-release', zh: '只运行指定的场景，如 late-release' },
  },
  examples: ['lockproof prove src/lock.js', 'lockproof prove src/lock.js --redis redis://127.0.0.1:6379'],

  notAModule: message({
    en: (path: string) =>
      `${path} is not a JavaScript or TypeScript file. For other languages, use the check or watch command`,
    zh: (path) => `${path} 不是 JavaScript 或 TypeScript 文件。其他语言请使用 check 或 watch 命令`,
  }),
  loadFailed: message({
    en: (path: string, error: string) => `could not load ${path}: ${error}`,
    zh: (path, error) => `无法加载 ${path}：${error}`,
  }),
  noFunctions: message({
    en: (names: string) =>
      `no lock function was found among the exports (${names || 'there are none'}). Export acquire(key) and release(key, handle), or withLock(key, work), for example from a module with "export { myLock as acquire, myUnlock as release } from './your-module.js'". For a lock inside a business function, export an adapter: "${ADAPTER_EXAMPLE}"`,
    zh: (names) =>
      `导出项（${names || '无'}）中没有锁函数。请导出 acquire(key) 和 release(key, handle)，或 withLock(key, work)，例如另写一个模块："export { myLock as acquire, myUnlock as release } from './your-module.js'"。锁写在业务函数内部时，请导出一个适配函数："${ADAPTER_EXAMPLE}"`,
  }),
  severalFunctions: message({
    en: (role: string, names: string) =>
      `several exports could be ${role}: ${names}. Choose one in a module with "export { … as ${role} } from './your-module.js'"`,
    zh: (role, names) =>
      `多个导出项都可能是 ${role}：${names}。请另写一个模块来指定："export { … as ${role} } from './your-module.js'"`,
  }),
  unknown: message({
    en: (functions: string, names: readonly string[]) =>
      `cannot infer what to pass for ${names.join(', ')} in ${functions}. Pass the values: ${argsFor(names)}. ${WRAPPER_HINT.en}`,
    zh: (functions, names) =>
      `无法推断 ${functions} 的参数 ${names.join('、')}。请指定：${argsFor(names)}。${WRAPPER_HINT.zh}`,
  }),
  noParameter: message({
    en: (name: string, functions: string) => `no parameter is called ${name} in ${functions}`,
    zh: (name, functions) => `${functions} 没有名为 ${name} 的参数`,
  }),
  otherKey: message({
    en: (key: string, functions: string, names: readonly string[]) =>
      `cannot check this lock: it went to the key ${key}, so an argument of ${functions} is missing. Pass it: ${argsFor(names)}. ${WRAPPER_HINT.en}`,
    zh: (key, functions, names) =>
      `无法验证：实际加锁的键是 ${key}，说明 ${functions} 缺少参数。请指定：${argsFor(names)}。${WRAPPER_HINT.zh}`,
  }),
  keptKey: message({
    en: (functions: string, names: readonly string[]) =>
      `cannot check this lock: the release left the key behind. Either it never works, or ${functions} needs other arguments: ${argsFor(names)}. ${WRAPPER_HINT.en}`,
    zh: (functions, names) =>
      `无法验证：释放锁后键仍然存在。可能是释放函数无效，也可能是 ${functions} 需要其他参数：${argsFor(names)}。${WRAPPER_HINT.zh}`,
  }),
  noRelease: {
    en: 'no function releases the lock: export release(key, handle)',
    zh: '没有找到释放锁的函数，请导出 release(key, handle)',
  },
  unsupportedTypeScript: message({
    en: (error: string, install: string) =>
      `Node cannot load this TypeScript without tsx: ${install}. The error was: ${error}`,
    zh: (error, install) => `加载这个 TypeScript 模块需要 tsx：${install}。原始错误：${error}`,
  }),
  noClient: message({
    en: (install: string) => `the functions take a Redis client, and none is installed: ${install}`,
    zh: (install) => `这些函数需要 Redis 客户端，请先安装：${install}`,
  }),
  clientFailed: message({
    en: (error: string) => `the project's Redis client could not connect: ${error}`,
    zh: (error) => `项目的 Redis 客户端连接失败：${error}`,
  }),
  noServer: {
    en: 'there is no redis-server to start. Install one (Debian and Ubuntu: apt-get install redis-server; macOS: brew install redis), or name a server with --redis',
    zh: '找不到 redis-server。请先安装（Debian、Ubuntu：apt-get install redis-server；macOS：brew install redis），或用 --redis 指定服务器',
  },
  sentinel: message({
    en: (primaries: readonly string[]) =>
      `this address is a Sentinel; pass a primary to --redis: ${primaries.join(', ')}`,
    zh: (primaries) => `该地址是哨兵，请用 --redis 指定主节点：${primaries.join('、')}`,
  }),
  noTimeline: message({
    en: (name: string, names: string) => `there is no timeline ${name}; choose from ${names}`,
    zh: (name, names) => `没有名为 ${name} 的场景，可选：${names}`,
  }),
  wrongTtl: {
    en: '--ttl needs an integer of milliseconds, at least 100',
    zh: '--ttl 须为不小于 100 的整数毫秒数',
  },
  memoryNeedsClient: {
    en: '--memory is for functions that take a client; these open their own connection. Omit it, or name a server with --redis',
    zh: '--memory 只适用于以客户端为参数的函数，而这些函数会自行连接 Redis。请去掉该选项，或用 --redis 指定服务器',
  },
  refused: message({
    en: (error: string | null) =>
      `the first acquire got no lock${error === null ? '' : `: ${error}`}. Does your program need set-up, such as connecting to Redis? Then prove a module that does it: ${SETUP_EXAMPLE}`,
    zh: (error) =>
      `首次加锁失败${error === null ? '' : `：${error}`}。如果程序需要先初始化（如连接 Redis），请另写一个模块完成初始化，再对它运行 prove：${SETUP_EXAMPLE}`,
  }),
  elsewhere: message({
    en: (server: string) =>
      `the acquire succeeded, but its key is not on ${server}: these functions ignore the key that they are passed, or use another Redis. They are given REDIS_URL, REDIS_HOST and REDIS_PORT; or name their server with --redis`,
    zh: (server) =>
      `加锁成功，但 ${server} 上没有对应的键，说明这些函数忽略了传入的键，或连接了其他 Redis。请让它们读取 REDIS_URL 或 REDIS_HOST、REDIS_PORT，或用 --redis 指定它们使用的服务器`,
  }),

  functions: { en: 'functions', zh: '函数' },
  started: message({
    en: (server: string) => `${server}, started for this run`,
    zh: (server) => `${server}（临时启动）`,
  }),
  inMemory: { en: 'in memory, with a virtual clock', zh: '内存存储，使用虚拟时钟' },
  early: message({
    en: (ttlMs: number) => `The TTL of ${ttlMs} ms is too long to wait for: keys are expired early.`,
    zh: (ttlMs) => `TTL 较长（${ttlMs} ms），将让键提前过期以免等待。`,
  }),

  title: message({
    en: (timeline: Timeline) => timeline.title,
    zh: (timeline) => TITLES_ZH[timeline.name] ?? timeline.title,
  }),
  step: { en: describeStep, zh: translateStep },
  notApplicable: message({ en: (proof: Skipped) => proof.reason, zh: (proof) => REASONS_ZH[proof.code] }),
  verdicts: {
    held: { en: 'held', zh: '通过' },
    broken: { en: 'broken', zh: '失败' },
    'not applicable': { en: 'not applicable', zh: '不适用' },
  },
  brokenBy: message({
    en: (step: number, sentence: string) => `step ${step} broke it: ${sentence}`,
    zh: (step, sentence) => `第 ${step} 步出错：${sentence}`,
  }),
  faults: {
    'not taken': message({
      en: ({ who }: Actors) => `${who} fails to acquire a free lock`,
      zh: ({ who }) => `锁空闲，${who} 却加锁失败`,
    }),
    'taken twice': message({
      en: ({ who, other }: Actors) => `${who} acquires the lock while ${other} holds it`,
      zh: ({ who, other }) => `${other} 持锁期间，${who} 也加锁成功`,
    }),
    'never expires': message({
      en: ({ who }: Actors) => `${who}'s lock does not expire: a crash would leave it locked forever`,
      zh: ({ who }) => `${who} 的锁不会过期，进程崩溃就会死锁`,
    }),
    deleted: message({
      en: ({ who, other }: Actors) => `${who}'s release deletes ${other}'s lock`,
      zh: ({ who, other }) => `${who} 释放锁时误删了 ${other} 的锁`,
    }),
    'not deleted': message({
      en: ({ who }: Actors) => `${who}'s release leaves the key behind`,
      zh: ({ who }) => `${who} 释放锁后键仍然存在`,
    }),
    overwritten: message({
      en: ({ who, other }: Actors) => `${who} overwrites ${other}'s lock`,
      zh: ({ who, other }) => `${who} 覆盖了 ${other} 的锁`,
    }),
    revived: message({
      en: ({ who }: Actors) => `${who}'s renewal recreates an expired lock`,
      zh: ({ who }) => `${who} 续期时重建了已过期的锁`,
    }),
    'silent loss': message({
      en: ({ who }: Actors) => `${who}'s release reports success, although its lock was lost`,
      zh: ({ who }) => `${who} 已丢锁，释放却返回成功`,
    }),
    'not extended': message({
      en: ({ who }: Actors) => `${who}'s renewal does not extend its own lock`,
      zh: ({ who }) => `${who} 的续期没有生效`,
    }),
    "extended another's": message({
      en: ({ who, other }: Actors) => `${who}'s renewal extends ${other}'s lock`,
      zh: ({ who, other }) => `${who} 误给 ${other} 的锁续期`,
    }),
    'false success': message({
      en: ({ who }: Actors) => `${who}'s renewal reports success, although its lock was lost`,
      zh: ({ who }) => `${who} 已丢锁，续期却返回成功`,
    }),
    'several won': message({ en: () => 'A and B both acquire the lock', zh: () => 'A 和 B 同时加锁成功' }),
    'no ttl': message({
      en: () => 'the key has no TTL: a crash would leave it locked forever',
      zh: () => '键未设置 TTL，进程崩溃就会死锁',
    }),
    'longer ttl': message({
      en: () => "the key's TTL is longer than requested",
      zh: () => '键的实际 TTL 比指定的长',
    }),
    'same value': message({
      en: () => 'A and B store the same value: a release cannot tell their locks apart',
      zh: () => 'A 和 B 写入的值相同，释放时无法区分持有者',
    }),
  },
  threw: message({ en: (error: string) => `it threw: ${error}`, zh: (error) => `抛出异常：${error}` }),
  uncaught: message({
    en: (error: string) => `uncaught error, which would crash a process: ${error}`,
    zh: (error) => `未捕获的异常，会导致进程崩溃：${error}`,
  }),
  held: message({
    en: (count: number) => `The lock held in ${count} timelines.`,
    zh: (count) => `${count} 个场景全部通过。`,
  }),
  broken: message({
    en: (count: number, all: number) => `The lock broke in ${count} of ${all} timelines.`,
    zh: (count, all) => `${all} 个场景中有 ${count} 个失败。`,
  }),
  incomplete: message({
    en: (names: readonly string[]) => `Not proven: could not run ${names.join(', ')}.`,
    zh: (names) => `验证不完整：未能运行 ${names.join('、')}。`,
  }),
  nextStep: message({
    en: (command: string) => `Run ${command} to find the lines to change.`,
    zh: (command) => `可运行 ${command} 定位代码。`,
  }),
};
