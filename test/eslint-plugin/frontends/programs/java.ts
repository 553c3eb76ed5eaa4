import type { Program } from './program.ts';

export const javaJob = (body: string, members = ''): string => `import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

class Job {
    void job(Jedis jedis, String id, Runnable work) throws Exception {
        String key = "lock:" + id;
        ${body}
    }
${members}}
`;

export const javaAcquire = (
  value = '"1"',
): string => `if (jedis.set(key, ${value}, SetParams.setParams().nx().ex(60)) == null) {
            return;
        }`;

export const JAVA_PROGRAMS: readonly Program[] = [
  {
    name: 'a constant, compared before the DEL',
    source: javaJob(
      `${javaAcquire('HELD')}
        try {
            work.run();
        } finally {
            String owner = jedis.get(key);
            if (owner != null && owner.equals(HELD)) jedis.del(key);
        }`,
      '\n    private static final String HELD = "held";\n',
    ),
    fixed:
      'finally {\n            releaseOwnedLock(jedis, key, token);\n        }\n    }\n\n    /** Releases',
  },
  {
    name: 'private methods, and a release on another thread',
    source: javaJob(
      `if (tryLock(jedis, key)) {
            java.util.concurrent.CompletableFuture.runAsync(() -> {
                work.run();
                unlock(jedis, key);
            }, task -> new Thread(task).start()).join();
        }`,
      `
    private boolean tryLock(Jedis jedis, String key) {
        return "OK".equals(jedis.set(key, "1", SetParams.setParams().nx().ex(60)));
    }

    private void unlock(Jedis jedis, String key) {
        jedis.del(key);
    }
`,
    ),
    fixed: 'unlock(jedis, key, token);',
  },
  {
    name: 'a unique token that the release ignores',
    lacksFinally: true,
    source: javaJob(`String mine = java.util.UUID.randomUUID().toString();
        ${javaAcquire('mine')}
        work.run();
        Long deleted = jedis.del(key);`),
    fixed: 'Long deleted = releaseOwnedLock(jedis, key, mine);',
  },
];
