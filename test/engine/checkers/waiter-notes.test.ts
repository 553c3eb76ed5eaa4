/** An acquiring script may write a second key when it refuses. That key is not the lock. */
import { expect, test } from 'vitest';
import { judged, START } from './analyzed.ts';

const NOTE = "local last = redis.call('get', KEYS[2]) redis.call('set', KEYS[2], ARGV[1], 'EX', 60)";
const TAKE = "redis.call('set', KEYS[1], ARGV[1], 'EX', 60)";

const SCRIPTS = {
  'the acquire comes first': `if not redis.call('get', KEYS[1]) then ${TAKE} return 'ok' end ${NOTE} return last and 'again' or 'wait'`,
  'the refusal comes first': `if redis.call('exists', KEYS[1]) == 1 then ${NOTE} return 'wait' end ${TAKE} return 'ok'`,
  'the acquire clears the note': `local holder = redis.call('get', KEYS[1])
    if not holder then ${TAKE} redis.call('del', KEYS[2]) return 'ok' end ${NOTE} if last then return 'again' end return 'wait'`,
};

const program = (script: string, release: string): string => `${START}
  const ask = (id, token) => redis.eval(\`${script}\`, 2, 'index:lock:' + id, 'index:next:' + id, token);
  export async function reindex(id, work) {
    const key = 'index:lock:' + id, token = randomUUID();
    if ((await ask(id, token)) !== 'ok') {
      await sleep(500);
      if ((await redis.get('index:next:' + id)) !== token || (await ask(id, token)) !== 'ok') return;
    }
    try { await work(); } finally { ${release} }
  }`;

/** What the stricter presets say about any hand-written lock. */
const ADVICE = new Set(['failingRelease', 'handWritten', 'unrenewedLease']);

const defectsOf = (code: string): string[] =>
  judged(code).findings.flatMap(({ defect }) => (ADVICE.has(defect) ? [] : defect));

test.each(Object.entries(SCRIPTS))('%s', (_, script) => {
  const right = program(script, "if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');");
  expect(defectsOf(right)).toEqual([]);
  expect(judged(right).locks.filter(({ keyState }) => !keyState.pattern.startsWith('index:lock:'))).toEqual(
    [],
  );
  expect(defectsOf(program(script, 'await redis.del(key);'))).toEqual(['blindDelete']);
});
