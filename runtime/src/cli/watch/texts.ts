/** The messages of `lockproof watch`. */
import { message, singleLine } from '../shared.ts';
import { formatDuration } from '../ttl/draw.ts';
import type { Finding } from './finding.ts';
import type { Measured } from './measures.ts';

const age = ({ atMs, hold }: Finding): string => formatDuration(Math.round(atMs - hold.takenAtMs));
const delay = ({ atMs, hold }: Finding): string => formatDuration(Math.round(atMs - hold.untilMs));
const ttl = ({ hold }: Finding): string => formatDuration(hold.ttlMs ?? Infinity);
const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);

export const catalog = {
  summary: {
    en: 'find wrong locks in a running system, in any language',
    zh: '在运行中的系统里发现错误的锁，不限语言',
  },
  usage: { en: 'lockproof watch [URL] [options]', zh: 'lockproof watch [URL] [选项]' },
  about: {
    en: 'Reads every command with MONITOR and tracks which client holds each lock. URL defaults to REDIS_URL, then redis://127.0.0.1:6379. For a Cluster or a Sentinel, all primaries are watched. A database number in URL limits the watch to that database.',
    zh: '通过 MONITOR 读取所有命令，跟踪每把锁的持有者。URL 默认取 REDIS_URL，其次是 redis://127.0.0.1:6379。对集群或哨兵会监控全部主节点。URL 带数据库编号时，只监控该库。',
  },
  options: {
    for: { en: 'how long to watch; 60 by default', zh: '监控时长，默认 60 秒' },
    keys: {
      en: "watch only these keys and treat them as locks, such as 'order:lock:*'; repeatable",
      zh: "只监控匹配的键，并将其视为锁，如 'order:lock:*'；可多次指定",
    },
    html: { en: 'also write the result to FILE as a self-contained page', zh: '同时将结果写入独立网页 FILE' },
  },
  examples: [
    'lockproof watch redis://127.0.0.1:6379',
    "lockproof watch --for 10 --keys 'order:lock:*' --html locks.html",
  ],

  scope: message({
    en: (globs: readonly string[], db: number | null) =>
      `${globs.join(', ') || 'all keys'} in ${db === null ? 'all databases' : `database ${db}`}`,
    zh: (globs, db) => `${db === null ? '所有数据库' : `${db} 号库`}：${globs.join('、') || '全部键'}`,
  }),
  reads: message({
    en: (seconds: number) =>
      `every command for ${seconds} s or until Ctrl-C; MONITOR slows a busy server considerably`,
    zh: (seconds) => `所有命令，持续 ${seconds} 秒，可按 Ctrl-C 结束；MONITOR 会明显降低繁忙服务器的吞吐量`,
  }),
  invalidDuration: { en: '--for needs a number of seconds, at most a day', zh: '--for 须为秒数，最长一天' },
  invalidPattern: message({
    en: (glob: string) => `--keys ${glob} is not a valid key pattern`,
    zh: (glob) => `--keys ${glob} 不是有效的键模式`,
  }),
  monitorDenied: message({
    en: (reply: string) =>
      `the server refused MONITOR: ${reply}. Grant this user +monitor and +client|list, or watch a test server. Without MONITOR, observe(redis) from lockproof/testing finds wrong locks inside Node programs, and lockproof ttl analyses recorded hold times`,
    zh: (reply) =>
      `服务器拒绝执行 MONITOR：${reply}。请为该用户授予 +monitor 和 +client|list，或改为监控测试环境。无法使用 MONITOR 时，可用 lockproof/testing 的 observe(redis) 在 Node 进程内检测，用 lockproof ttl 分析持锁时长`,
  }),
  interruptions: {
    lagging: {
      en: "commands arrived faster than they could be read, and the backlog would use the server's memory",
      zh: '读取速度跟不上命令流量，积压会占用服务器内存',
    },
    failover: {
      en: 'the primaries changed; run the command again to watch the new ones',
      zh: '主节点已变更，请重新运行以监控新的主节点',
    },
    replica: {
      en: "this server is a replica, which does not see the clients' commands; use the address of its primary",
      zh: '该服务器是从节点，看不到客户端的命令，请改用主节点地址',
    },
  },
  endedEarly: message({
    en: (reason: string) => `The watch ended early: ${reason}.`,
    zh: (reason) => `监控提前结束：${reason}。`,
  }),
  unmatched: message({
    en: (glob: string) => `No lock matched --keys ${glob}.`,
    zh: (glob) => `没有锁匹配 --keys ${glob}。`,
  }),
  dropped: message({
    en: (count: number) =>
      `${count} unreleased keys were dropped to limit memory. Narrow the watch with --keys.`,
    zh: (count) => `为限制内存占用，已放弃跟踪 ${count} 个未释放的键。请用 --keys 缩小范围。`,
  }),
  progress: message({
    en: (seconds: number, commands: number) => `${seconds} s, ${commands} commands`,
    zh: (seconds, commands) => `${seconds} 秒，${commands} 条命令`,
  }),
  busiest: message({
    en: ({ kind, waitMs, holdMs, lost }: Measured) =>
      `${singleLine(kind)} waited ${formatDuration(waitMs?.p95 ?? 0)}, held ${formatDuration(holdMs?.p95 ?? 0)} (P95), lost ${lost}`,
    zh: ({ kind, waitMs, holdMs, lost }) =>
      `${singleLine(kind)} 等待 ${formatDuration(waitMs?.p95 ?? 0)}，持锁 ${formatDuration(holdMs?.p95 ?? 0)}（P95），丢锁 ${lost} 次`,
  }),

  surely: { en: 'surely', zh: '确定' },
  probably: { en: 'probably', zh: '疑似' },
  faultNames: {
    deleted: { en: 'deleted by another client', zh: '被其他客户端误删' },
    extended: { en: 'renewed by another client', zh: '被其他客户端续期' },
    late: { en: 'released after expiry', zh: '过期后才释放' },
    endless: { en: 'no TTL', zh: '未设置 TTL' },
    'half taken': { en: 'SETNX without EXPIRE', zh: 'SETNX 后缺少 EXPIRE' },
    unreleased: { en: 'never released', zh: '未释放' },
  },
  faults: {
    deleted: message({
      en: (finding: Finding) =>
        `${finding.command} ${finding.key} by ${finding.by} deleted the lock that ${finding.holder} acquired ${age(finding)} ago`,
      zh: (finding) =>
        `${finding.by} 执行 ${finding.command} ${finding.key}，误删了 ${finding.holder} 在 ${age(finding)} 前加的锁`,
    }),
    extended: message({
      en: (finding: Finding) =>
        `${finding.command} ${finding.key} by ${finding.by} renewed the lock that ${finding.holder} acquired ${age(finding)} ago`,
      zh: (finding) =>
        `${finding.by} 执行 ${finding.command} ${finding.key}，误给 ${finding.holder} 在 ${age(finding)} 前加的锁续期`,
    }),
    late: message({
      en: (finding: Finding) =>
        `${finding.by} released ${finding.key} ${delay(finding)} after its lease expired: the work took ${age(finding)}, the TTL is ${ttl(finding)}`,
      zh: (finding) =>
        `${finding.by} 释放 ${finding.key} 时，锁已过期 ${delay(finding)}：业务耗时 ${age(finding)}，TTL 为 ${ttl(finding)}`,
    }),
    endless: message({
      en: ({ key, holder }: Finding) =>
        `${holder} held ${key} without a TTL: a crash would leave it locked forever`,
      zh: ({ key, holder }) => `${holder} 持有的 ${key} 未设置 TTL：进程一旦崩溃就会死锁`,
    }),
    'half taken': message({
      en: ({ key, holder }: Finding) =>
        `${holder} acquired ${key} with SETNX, but the usual EXPIRE did not follow: the lock never expires`,
      zh: ({ key, holder }) => `${holder} 用 SETNX 对 ${key} 加锁后没有照常执行 EXPIRE：这把锁永不过期`,
    }),
    unreleased: message({
      en: ({ key, holder }: Finding) =>
        `${holder} acquired ${key} and did not release it: it stayed locked until its TTL ended`,
      zh: ({ key, holder }) => `${holder} 对 ${key} 加锁后没有释放：其他请求只能等它过期`,
    }),
  },
  repairs: {
    deleted: {
      en: 'Store a unique token on each acquire, then compare and delete in one script.',
      zh: '每次加锁写入唯一的 token，释放时在同一个脚本中先比较再删除。',
    },
    extended: { en: 'Compare the token and renew in one script.', zh: '在同一个脚本中先比较 token 再续期。' },
    late: {
      en: 'Renew the lease while the work runs, or use a longer TTL: the ttl command advises one.',
      zh: '在业务执行期间续期，或调大 TTL（可参考 ttl 命令的建议）。',
    },
    endless: {
      en: 'Set the TTL in the acquire: SET key token NX PX 30000.',
      zh: '加锁时一并设置 TTL：SET key token NX PX 30000。',
    },
    'half taken': {
      en: 'Delete this key once its holder has stopped, and set the TTL in the acquire: SET key token NX PX 30000.',
      zh: '确认持有者已退出后删除该键，并改为加锁时一并设置 TTL：SET key token NX PX 30000。',
    },
    unreleased: {
      en: 'Release in a finally block, and check whether the process was killed.',
      zh: '请在 finally 中释放锁，并排查进程是否被强制终止。',
    },
  },
  inDatabase: message({ en: (db: number) => ` (database ${db})`, zh: (db) => `（${db} 号库）` }),
  actors: message({
    en: ({ by, holder }: Finding) => `A is ${by}, B is ${holder}`,
    zh: ({ by, holder }) => `A 是 ${by}，B 是 ${holder}`,
  }),
  moreFindings: message({
    en: (count: number) => `${count} more like these: see --json.`,
    zh: (count) => `另有 ${count} 个同类问题，详见 --json。`,
  }),
  morePatterns: message({
    en: (count: number) => `${count} more key patterns: see --json.`,
    zh: (count) => `另有 ${count} 种键模式，详见 --json。`,
  }),
  undecided: message({
    en: (pattern: string, count: number) =>
      `Undecided: ${pattern} was changed ${times(count)} by a client that did not hold it. That is normal for a cache, a marker or a hand-over. If it is a lock, name it with --keys.`,
    zh: (pattern, count) =>
      `待确认：${pattern} 被非持有者修改了 ${count} 次。对缓存、标记或锁的移交来说这是正常的；如果它是锁，请用 --keys 指定。`,
  }),
  noHolds: {
    en: 'No lock was both acquired and released during the watch.',
    zh: '监控期间没有出现完整的加锁和释放过程。',
  },

  pageTitle: message({ en: (redis: string) => `Locks on ${redis}`, zh: (redis) => `${redis} 锁监控报告` }),
  columns: { en: ['Lock', 'Finding', 'Count'], zh: ['锁', '问题', '次数'] },
  holdTimes: { en: 'Hold times', zh: '持锁时长' },
  usageOf: message({
    en: ({ ttlMs, holdMs, lost }: Measured) =>
      `${ttlMs === null ? 'no TTL' : `TTL ${formatDuration(ttlMs)}`}, held ${times(holdMs?.count ?? 0)}, lost ${times(lost)}`,
    zh: ({ ttlMs, holdMs, lost }) =>
      `${ttlMs === null ? '未设置 TTL' : `TTL ${formatDuration(ttlMs)}`}，持锁 ${holdMs?.count ?? 0} 次，丢锁 ${lost} 次`,
  }),
  waited: { en: 'waited', zh: '等待' },
  held: { en: 'held  ', zh: '持锁' },
  clean: message({
    en: (commands: number) => `No wrong lock in ${commands} commands.`,
    zh: (commands) => `${commands} 条命令中未发现错误的锁。`,
  }),
  unconfirmed: message({
    en: (commands: number) => `No confirmed finding in ${commands} commands; some keys are undecided.`,
    zh: (commands) => `${commands} 条命令中没有已确认的问题，部分键待确认。`,
  }),
  incomplete: message({
    en: (commands: number) => `Incomplete: ${commands} commands were read, but findings may be missing.`,
    zh: (commands) => `检查不完整：已读取 ${commands} 条命令，可能遗漏问题。`,
  }),
  found: message({
    en: (count: number, command: string) =>
      `${count} ${count === 1 ? 'finding' : 'findings'}. Run ${command} to find the code.`,
    zh: (count, command) => `发现 ${count} 个问题。可运行 ${command} 定位代码。`,
  }),
};
