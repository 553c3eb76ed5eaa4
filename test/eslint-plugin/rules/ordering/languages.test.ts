/** The ordering checks in Go, Java and Python. `«wrong¦right»` marks where a faulty program differs from its twin. */
import { describe, expect, test } from 'vitest';
import { lintGoWithContexts as lintGo, lintJava, lintPython } from '../../frontends/lint.ts';

type Case = readonly [name: string, messageId: string, code: string];

const UNLOCK = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;

function expectTwins(lint: typeof lintGo, program: (code: string) => string, cases: readonly Case[]): void {
  test.each(cases)('%s', (_, messageId, code) => {
    const [wrong, right] = ['$1', '$2'].map((side) =>
      lint(program(code.replaceAll(/«([^]*?)¦([^]*?)»/g, side)), { preset: 'strict' }).map(
        (message) => message.messageId ?? message.message,
      ),
    );
    expect({ wrong, right }).toEqual({ wrong: [messageId], right: [] });
  });
}

describe('Go', () => {
  const lock = `m := s.rs.NewMutex("stock:" + id)
    if err := m.Lock(); err != nil { return err }
    defer func() { if ok, _ := m.Unlock(); !ok { log.Print("lost") } }()`;
  const setNx = (ttl: string, token: string): string => `token := uuid.NewString()
    if ok, _ := s.rdb.SetNX(ctx, "stock:" + id, token, ${ttl}).Result(); !ok { return nil }
    defer func() {
      if n, _ := s.rdb.Eval(context.Background(), ${UNLOCK}, []string{"stock:" + id}${token}).Int(); n == 0 { log.Print("lost") }
    }()
    s.repo.Reserve(ctx, id)`;
  const read = 'item, _ := s.repo.GetItem(ctx, id)';
  expectTwins(
    lintGo,
    (body) => `import (
        "context"
        "sync"
        "time"
        "github.com/go-redsync/redsync/v4"
        "github.com/google/uuid"
        "github.com/redis/go-redis/v9"
      )
      func (s *Shop) Reserve(ctx context.Context, id string) error {\n${body}\nreturn nil\n}\n`,
    [
      [
        'log.Fatal',
        'exitsLocked',
        `${lock}\nif err := s.repo.Reserve(ctx, id); err != nil { «log.Fatal(err)¦return err» }`,
      ],
      [
        'a goroutine that is not joined',
        'unawaitedWork',
        `${lock}\nvar wg sync.WaitGroup\nwg.Add(1)\ngo func() { defer wg.Done(); s.repo.Save(ctx, id) }()\n«¦wg.Wait()»`,
      ],
      [
        'a GORM transaction',
        'releaseBeforeCommit',
        `tx := s.db.Begin()\n«defer tx.Commit()¦»\n${lock}\ntx.Save(&Item{ID: id})\n«¦tx.Commit()»`,
      ],
      [
        'a repository that updates one field',
        'staleRead',
        `«${read}¦»\n${lock}\n«¦${read}»\ns.repo.UpdateStock(ctx, id, item.Stock-1)`,
      ],
      [
        'a timeout above the TTL',
        'waitExceedsTtl',
        `${lock}\nwork, cancel := context.WithTimeout(ctx, «time.Minute¦time.Second»)\ndefer cancel()\ns.repo.Reserve(work, id)`,
      ],
      [
        'a release on the context of the request',
        'cancellableRelease',
        setNx('time.Minute', ', token').replace('context.Background()', '«ctx¦context.WithoutCancel(ctx)»'),
      ],
      [
        'a library release on the context of the request',
        'cancellableRelease',
        `${lock.replace('Lock()', 'LockContext(ctx)').replace('Unlock()', 'UnlockContext(«ctx¦context.Background()»)')}\ns.repo.Reserve(ctx, id)`,
      ],
      ['a TTL in nanoseconds', 'wrongUnit', setNx('30«¦*time.Second»', ', token')],
      ['a script without its token', 'missingArgument', setNx('time.Minute', '«¦, token»')],
    ],
  );
});

describe('Java', () => {
  const locked = (work: string, lease = ''): string =>
    `RLock lock = redisson.getLock("stock:" + id); lock.lock(${lease}); try { ${work} } finally { lock.unlock(); }`;
  const method = (body: string): string => `public void reserve(String id) throws Exception { ${body} }`;
  const read = 'Item item = itemRepository.findById(id).get();';
  expectTwins(
    lintJava,
    (members) => `import org.redisson.api.*;
      class Shop { RedissonClient redisson; ItemRepository itemRepository; ExecutorService executor; ${members} }`,
    [
      [
        '@Transactional',
        'releaseBeforeCommit',
        `«@Transactional¦» ${method(locked('itemRepository.save(new Item(id));'))}`,
      ],
      [
        'an entity that is loaded first',
        'staleRead',
        method(`«${read}¦» ${locked(`«¦${read}» item.decrease(1); itemRepository.save(item);`)}`),
      ],
      [
        'runAsync',
        'unawaitedWork',
        method(locked('CompletableFuture.runAsync(() -> itemRepository.save(new Item(id)))«¦.join()»;')),
      ],
      [
        'an executor',
        'unawaitedWork',
        method(locked('executor.submit(() -> itemRepository.save(new Item(id)))«¦.get()»;')),
      ],
      [
        'milliseconds as seconds',
        'wrongUnit',
        method(locked('itemRepository.save(new Item(id));', '30000, TimeUnit.«SECONDS¦MILLISECONDS»')),
      ],
      ['a sleep', 'waitExceedsTtl', method(locked('Thread.sleep(«9000¦900»);', '5, TimeUnit.SECONDS'))],
    ],
  );
});

describe('Python', () => {
  const locked = (lines: readonly string[], timeout = '10'): string =>
    [`with r.lock(f"stock:{id}", timeout=${timeout}):`, ...lines].join('\n        ');
  const read = 'item = session.query(Item).filter_by(id=id).first()';
  expectTwins(
    lintPython,
    (body) => `import threading, redis
from shop.db import Item, executor, transaction
r = redis.Redis()

def store(id):
    Item.objects.filter(pk=id).update(stock=0)

def reserve(id, session):
    ${body}\n`,
    [
      [
        'transaction.atomic',
        'releaseBeforeCommit',
        'with «transaction.atomic(), ¦»r.lock(f"stock:{id}", timeout=10)«¦, transaction.atomic()»:\n        store(id)',
      ],
      [
        'an entity that the commit stores',
        'staleRead',
        `«${read}¦pass»\n    ${locked([`«pass¦${read}»`, 'item.stock -= 1', 'session.commit()'])}`,
      ],
      [
        'a thread',
        'unawaitedWork',
        locked([
          'worker = threading.Thread(target=store, args=(id,))',
          'worker.start()',
          '«pass¦worker.join()»',
        ]),
      ],
      ['an executor', 'unawaitedWork', locked(['executor.submit(store, id)«¦.result()»'])],
      ['milliseconds as seconds', 'wrongUnit', locked(['store(id)'], '«30000¦30»')],
      [
        'a delete of the name of a library lock',
        'blindDelete',
        'lock = r.lock(f"stock:{id}", timeout=10)\n    lock.acquire()\n    try:\n        store(id)\n    finally:\n        «r.delete(lock.name)¦lock.release()»',
      ],
    ],
  );

  test('keys that a set collects', () => {
    const code = `import redis
r = redis.Redis()
def book(seats):
    held = set()
    try:
        for seat in seats:
            if not r.set(f"seat:{seat}", "1", nx=True, ex=30):
                return
            held.add(f"seat:{seat}")
        charge(seats)
    finally:
        for key in held:
            r.delete(key)
`;
    expect(lintPython(code).map(({ messageId }) => messageId)).toEqual(['fixedValue', 'blindDelete']);
  });
});
