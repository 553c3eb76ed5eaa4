/** How a lock is given back with each Redis client: the right code, as data. */

export interface Client {
  /** Its types, as a file declares them; their values have to take a text. */
  readonly type: RegExp;
  /** What DEL brings. */
  readonly brings: 'boolean' | 'long';
  /** Runs `script` on `key` and `token`. @param use brings the name of a class, and imports it */
  readonly run: (use: (path: string) => string) => string;
}

const key = (use: (path: string) => string): string => `${use('java.util.Collections')}.singletonList(key)`;

export const CLIENTS: readonly Client[] = [
  {
    type: /^(?:StringRedisTemplate|Redis(?:Template|Operations)(?:<\s*\w+\s*,\s*(?:String|Object)\s*>)?)$/,
    brings: 'boolean',
    run: (use) =>
      `Long.valueOf(1).equals(client.execute(
            new ${use('org.springframework.data.redis.core.script.DefaultRedisScript')}<>(script, Long.class), ${key(use)}, token))`,
  },
  {
    type: /^(?:Jedis(?:Cluster|Pooled|Commands)?|UnifiedJedis)$/,
    brings: 'long',
    run: (use) =>
      `(Long) client.eval(script, ${key(use)}, ${use('java.util.Collections')}.singletonList(token))`,
  },
  {
    type: /^Redis(?:Cluster|AdvancedCluster)?Commands<\s*String\s*,\s*String\s*>$/,
    brings: 'long',
    run: (use) =>
      `client.<Long>eval(script, ${use('io.lettuce.core.ScriptOutputType')}.INTEGER, new String[] {key}, token)`,
  },
];
