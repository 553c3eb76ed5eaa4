import type { Program } from './program.ts';

export const pythonJob = (body: string, before = ''): string => `import redis
${before}

def job(r: redis.Redis, id, work):
    key = f"lock:{id}"
    ${body}
`;

export const pythonAcquire = (value = '"1"'): string => `if not r.set(key, ${value}, nx=True, ex=60):
        return`;

export const PYTHON_PROGRAMS: readonly Program[] = [
  {
    name: 'a decoded GET before the DEL, with CRLF',
    source: pythonJob(`${pythonAcquire()}
    try:
        work()
    finally:
        owner = r.get(key)
        if owner and owner.decode() == '1':
            r.delete(key)  # done`).replaceAll('\n', '\r\n'),
    fixed: 'finally:\r\n        # done\r\n        _release_owned_lock(r, key, token)\r\n',
  },
  {
    name: 'a check with an else branch',
    lacksFinally: true,
    source: pythonJob(`${pythonAcquire()}
    work()
    if r.get(key) == b"1":
        r.delete(key)
    else:
        print("too late")`),
    fixed: 'if not _release_owned_lock(r, key, token):\n        print("too late")',
  },
  {
    name: 'a unique token and an early return',
    lacksFinally: true,
    source: pythonJob(
      `mine = secrets.token_hex()
    ${pythonAcquire('mine')}
    work()
    if r.get(key) != mine.encode():
        return False
    r.delete(key)
    return True`,
      'import secrets\n',
    ),
    fixed: 'if not _release_owned_lock(r, key, mine):\n        return False\n    return True',
    hasNarrowRace: true,
  },
  {
    name: 'a second attempt',
    lacksFinally: true,
    source: pythonJob(`if not r.set(key, "1", nx=True, ex=60):
        if not r.set(key, "1", nx=True, ex=60):
            return
    work()
    r.delete(key)`),
    fixed: '        if not r.set(key, token, nx=True, ex=60):',
  },
  {
    name: 'SETNX and EXPIRE',
    lacksFinally: true,
    source: pythonJob(`won = r.setnx(key, 1)
    if won == 0:
        return
    r.expire(key, 60)
    work()
    r.delete(key)`),
    fixed: 'won = bool(r.set(key, token, nx=True, ex=60))',
  },
  {
    name: 'a renewal, and a variable called uuid',
    lacksFinally: true,
    source: pythonJob(`uuid = id
    ${pythonAcquire()}
    work()
    if not r.expire(key, 60):
        return uuid
    r.delete(key)`),
    fixed: 'token = uuid4().hex',
  },
  {
    name: 'private acquire and release functions',
    lacksFinally: true,
    source: pythonJob(
      `if _acquire_lock(r, key):
        work()
        _release_lock(r, key)`,
      `

def _acquire_lock(r: redis.Redis, key, ttl=60):
    return r.set(key, "1", nx=True, ex=ttl)


def _release_lock(r: redis.Redis, key):
    r.delete(key)
`,
    ),
    fixed: 'if _acquire_lock(r, key, token=token):\n        work()\n        _release_lock(r, key, token)',
  },
  {
    name: 'an asyncio context manager',
    source: `"""Jobs."""
import asyncio
import sys

from redis import asyncio as aioredis


class JobLock:
    def __init__(self, key):
        self.redis = aioredis.from_url(f"redis://{sys.argv[1]}")
        self.key = key

    async def __aenter__(self):
        """Fails if the job is running."""
        if not await self.redis.set(self.key, "1", nx=True, ex=60):
            raise TimeoutError()

    async def __aexit__(self, *error):
        await self.redis.delete(self.key)


async def run(id, work):
    async with JobLock(f"lock:{id}"):
        work()


def job(_, id, work):
    try:
        asyncio.run(run(id, work))
    except TimeoutError:
        pass
`,
    fixed: 'await _release_owned_lock(self.redis, self.key, self._token)',
  },
];
