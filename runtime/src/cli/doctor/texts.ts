/** The messages of `lockproof doctor`. */
import { message } from '../shared.ts';

export const catalog = {
  summary: { en: 'check whether a Redis server is safe for locks', zh: '检查 Redis 服务器是否适合用作锁' },
  usage: { en: 'lockproof doctor [URL] [options]', zh: 'lockproof doctor [URL] [选项]' },
  about: {
    en: "Checks version, eviction, persistence, replication, Cluster state, clock and round trip on every primary, and runs the runtime's lock scripts there. URL defaults to REDIS_URL, then redis://127.0.0.1:6379.",
    zh: '检查每个主节点的版本、淘汰策略、持久化、复制、集群状态、时钟和往返时间，并实际执行运行时的锁脚本。URL 默认取 REDIS_URL，其次是 redis://127.0.0.1:6379。',
  },
  options: {
    redis: {
      en: 'the same as URL, such as redis://user:password@host:6379; rediss:// for TLS',
      zh: '等同于 URL，如 redis://user:password@host:6379；TLS 用 rediss://',
    },
    prefix: {
      en: 'the prefix of the test keys, for an ACL that restricts keys; lockproof: by default',
      zh: '测试键的前缀，用于 ACL 限制了键名的情况；默认 lockproof:',
    },
    strict: {
      en: 'also exit with 2 if the server hides a setting from this user',
      zh: '当前用户读不到某项配置时，也以退出码 2 结束',
    },
  },
  examples: ['lockproof doctor redis://127.0.0.1:6379'],

  names: {
    connection: { en: 'connection', zh: '连接' },
    version: { en: 'version', zh: '版本' },
    eviction: { en: 'eviction', zh: '淘汰策略' },
    persistence: { en: 'persistence', zh: '持久化' },
    replication: { en: 'replication', zh: '主从复制' },
    cluster: { en: 'Cluster', zh: '集群' },
    rights: { en: 'lock scripts', zh: '锁脚本' },
    clock: { en: 'clock', zh: '时钟' },
    'round trip': { en: 'round trip', zh: '往返时间' },
  },
  consequences: {
    hidden: {
      en: 'Not checked: the server does not show this setting to your Redis user.',
      zh: '未检查：当前用户无法读取此项。',
    },
    unreachable: {
      en: 'Not checked: the connection to this primary failed.',
      zh: '未检查：无法连接该主节点。',
    },
    notTried: {
      en: 'Not checked: this node does not accept writes to the test key.',
      zh: '未检查：该节点不接受对测试键的写入。',
    },
    tooOld: {
      en: 'This version is too old: locks need SET with NX and PX, and Lua scripts.',
      zh: '版本过旧：加锁需要带 NX、PX 的 SET 和 Lua 脚本。',
    },
    nativeCompare: {
      en: 'Compare-and-delete is available natively (DELEX or DELIFEQ) and through scripts.',
      zh: '原生支持比较后删除（DELEX 或 DELIFEQ），也可以用脚本实现。',
    },
    scriptCompare: { en: 'Scripts compare and delete atomically.', zh: '可通过脚本原子地比较并删除。' },
    noLimit: { en: 'No memory limit is set, so no lock is evicted.', zh: '未设置内存上限，锁不会被淘汰。' },
    rejectsWhenFull: { en: 'When memory is full, every acquire fails.', zh: '内存写满后，加锁会全部失败。' },
    evictsLocks: {
      en: 'When memory is full, a held lock can be evicted and get a second holder. Set maxmemory-policy noeviction, or keep locks on a separate server.',
      zh: '内存写满后，持有中的锁可能被淘汰，导致互斥失效。请设置 maxmemory-policy noeviction，或为锁使用独立实例。',
    },
    durable: { en: 'Locks survive a restart.', zh: '重启不会丢锁。' },
    lostOnCrash: {
      en: 'A crash can lose the most recent locks and admit a second holder. Guard the write in the database.',
      zh: '宕机可能丢失刚加的锁，导致互斥失效。请在数据库层为写入兜底。',
    },
    lostOnRestart: {
      en: 'A restart loses held locks and admits a second holder for up to a TTL. Guard the write in the database.',
      zh: '重启会丢锁，互斥最长失效一个 TTL。请在数据库层为写入兜底。',
    },
    replica: {
      en: 'This is a replica: use the address of its primary.',
      zh: '这是从节点，请改用主节点地址。',
    },
    noReplica: {
      en: 'There is no replica: while this server is down, every acquire fails.',
      zh: '没有从节点，停机期间无法加锁。',
    },
    lostOnFailover: {
      en: 'Replication is asynchronous, so a failover can lose a held lock. Guard the write in the database.',
      zh: '复制是异步的，主从切换可能丢锁。请在数据库层为写入兜底。',
    },
    standalone: { en: 'This address does not use Cluster mode.', zh: '该地址未启用集群模式。' },
    cluster: {
      en: 'The keys of a multi-key lock must share a slot: give them the same {hash tag}.',
      zh: '多键锁的各个键必须位于同一个槽，请使用相同的 {hash tag}。',
    },
    clusterDown: {
      en: 'Some slots are not served, so locks in them fail.',
      zh: '部分槽不可用，对应的键无法加锁。',
    },
    allowed: {
      en: 'Acquire, renew, release and fencing tokens work, and wake-ups are permitted.',
      zh: '加锁、续期、释放锁和 fencing token 均正常，也具备唤醒所需的权限。',
    },
    keyDenied: {
      en: 'The ACL denies the test key. Use --prefix to choose a permitted one.',
      zh: 'ACL 不允许访问测试键，请用 --prefix 指定允许的前缀。',
    },
    lockFails: {
      en: "The runtime's scripts fail here. If the ACL is the cause, lockproof/docs/clients.md lists the required commands.",
      zh: '运行时的脚本在此执行失败。如果是 ACL 所致，所需命令见 lockproof/docs/clients.zh-CN.md。',
    },
    noFence: { en: 'Locks work, but fence: true fails.', zh: '可以加锁，但 fence: true 不可用。' },
    noWakeUp: {
      en: 'Locks work, but waiters poll instead of being woken.',
      zh: '可以加锁，但无法唤醒等待方，只能轮询。',
    },
    basicOnly: {
      en: 'Locks work, but fence: true fails, and waiters poll instead of being woken.',
      zh: '可以加锁，但 fence: true 不可用，等待方也只能轮询。',
    },
    clockInSync: { en: "TTLs depend only on the server's clock.", zh: 'TTL 只取决于服务器时钟。' },
    clockSkew: {
      en: "TTLs depend only on the server's clock, so locks work. Do not compare its timestamps with local ones.",
      zh: 'TTL 只取决于服务器时钟，不影响加锁；但不要将服务器时间与本机时间直接比较。',
    },
  },
  minimumTtl: message({
    en: (ttlMs: number) => `Below a TTL of ${ttlMs} ms, network latency alone could lose a lock.`,
    zh: (ttlMs) => `TTL 低于 ${ttlMs} ms 时，仅网络延迟就可能导致丢锁。`,
  }),
  unchecked: message({
    en: (names: readonly string[]) => `Could not check: ${names.join(', ')}.`,
    zh: (names) => `未能检查：${names.join('、')}。`,
  }),
  scriptsWork: {
    en: 'The lock scripts run. To check the hidden settings, run again as a user with +info and +time, and not through a proxy.',
    zh: '锁脚本可以执行。要检查其余配置，请换用具有 +info 和 +time 权限的用户，并直连服务器而非代理。',
  },
  fine: { en: 'Locks work here.', zh: '检查通过，可以正常加锁。' },
  problems: message({
    en: (count: number) => `${count} ${count === 1 ? 'finding' : 'findings'} for locks here.`,
    zh: (count) => `发现 ${count} 个影响锁的问题。`,
  }),
};
