/** Ways to lay out one lock. Each exports `run(id, work)`, which returns the result of the work, or 'busy'. */

export interface Parts {
  /** Declares `value`, if the lock's value has a name of its own. */
  readonly declare: string;
  readonly value: string;
  readonly acquire: (key?: string, value?: string) => string;
  readonly release: (key?: string, value?: string) => string;
  /** Statements that leave `result` behind; they may renew the lock. */
  readonly work: string;
}

export interface Layout {
  /** Declarations, which may go to another file. */
  readonly helpers?: string;
  readonly body: string;
}

const KEY = 'const key = `lock:job:${id}`;';
const INLINE_KEY = '`lock:job:${id}`';
const WORK = 'const result = await work();';

const guarded = (work: string, cleanup: string): string =>
  `try {\n${work}\nreturn result;\n} finally {\n${cleanup}\n}`;

/** An acquire and a release helper. A named value travels between them already. */
function helperPair(
  { declare, acquire, release }: Parts,
  head: (name: string, parameters: string) => string,
  end = '',
): string {
  return `${head('acquire', 'id')} {\n${declare}\nconst reply = await ${acquire(INLINE_KEY)};\nreturn reply === 'OK'${declare && ' ? value : null'};\n}${end}
${head('release', `id${declare && ', value'}`)} {\n${release(INLINE_KEY)}\n}${end}`;
}

const functions = (parts: Parts): string =>
  helperPair(parts, (name, parameters) => `async function ${name}(${parameters})`);
const method = (name: string, parameters: string): string => `async ${name}(${parameters})`;
const callRelease = ({ declare }: Parts, receiver = ''): string =>
  `await ${receiver}release(id${declare && ', held'});`;
const callPair = (parts: Parts, receiver = ''): string =>
  `const held = await ${receiver}acquire(id);\nif (!held) return 'busy';\n${guarded(WORK, callRelease(parts, receiver))}`;
const opening = ({ declare, acquire }: Parts, busy = "'busy'"): string =>
  `${KEY}\n${declare}\nif (!(await ${acquire()})) return ${busy};`;
const useObject = (make: string): string =>
  `const mutex = ${make};\nif (!(await mutex.acquire())) return 'busy';\n${guarded(WORK, 'await mutex.release();')}`;
const useHandle = (cleanup: string): string =>
  `const handle = await lock(id);\nif (!handle) return 'busy';\n${guarded(WORK, cleanup)}`;

export const LAYOUTS: Readonly<Record<string, (parts: Parts) => Layout>> = {
  finally: (parts) => ({ body: `${opening(parts)}\n${guarded(parts.work, parts.release())}` }),
  'no finally': (parts) => ({ body: `${opening(parts)}\n${parts.work}\n${parts.release()}\nreturn result;` }),
  'both exits': (parts) => ({
    body: `${opening(parts)}\ntry {\n${parts.work}\n${parts.release()}\nreturn result;\n} catch (error) {\n${parts.release()}\nthrow error;\n}`,
  }),
  'swallowed release error': (parts) => ({
    body: `${opening(parts)}\n${guarded(parts.work, `try {\n${parts.release()}\n} catch {}`)}`,
  }),
  flag: ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nlet locked = false;\n${guarded(`locked = (await ${acquire()}) === 'OK';\nif (!locked) return 'busy';\n${work}`, `if (locked) {\n${release()}\n}`)}`,
  }),
  'acquire in try': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\n${guarded(`const reply = await ${acquire()};\nif (reply === null) return 'busy';\n${work}`, release())}`,
  }),
  'work in retry loop': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\nfor (let attempt = 0; attempt < 2; attempt++) {\n${declare}\nif (await ${acquire()}) {\n${guarded(work, release())}\n}\n}\nreturn 'busy';`,
  }),
  'work after retry loop': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nlet reply = null;\nfor (let attempt = 0; attempt < 2 && !reply; attempt++) reply = await ${acquire()};\nif (!reply) return 'busy';\n${guarded(work, release())}`,
  }),
  'promise chain': ({ declare, acquire, release }) => ({
    body: `${KEY}\n${declare}\nreturn ${acquire()}.then((reply) => {\nif (!reply) return 'busy';\nreturn work().finally(async () => {\n${release()}\n});\n});`,
  }),
  'inner functions': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nconst lock = () => ${acquire()};\nasync function unlock() {\n${release()}\n}\nif (!(await lock())) return 'busy';\n${guarded(work, 'await unlock();')}`,
  }),
  wrapper: (parts) => ({
    helpers: `const exclusively = (id) => async (work) => {\n${opening(parts)}\n${guarded(parts.work, parts.release())}\n};`,
    body: 'return exclusively(id)(work);',
  }),
  'handle with method': (parts) => ({
    helpers: `async function lock(id) {\n${opening(parts, 'null')}\nreturn {\nasync release() {\n${parts.release()}\n},\n};\n}`,
    body: useHandle('await handle.release();'),
  }),
  'plain handle': (parts) => ({
    helpers: `async function lock(id) {\n${opening(parts, 'null')}\nreturn { key, value: ${parts.value} };\n}\nasync function unlock(handle) {\n${parts.release('handle.key', 'handle.value')}\n}`,
    body: useHandle('await unlock(handle);'),
  }),
  'destructured handle': (parts) => ({
    helpers: `async function lock(id) {\n${opening(parts, 'null')}\nreturn { id, key${parts.declare && ', value'} };\n}\nasync function unlock({ id, key${parts.declare && ', value'} }) {\n${parts.release()}\n}`,
    body: useHandle('await unlock(handle);'),
  }),
  'release helper': (parts) => ({
    helpers: `async function unlock(key, owner) {\n${parts.release('key', 'owner')}\n}`,
    body: `${opening(parts)}\n${guarded(parts.work, `await unlock(key, ${parts.value});`)}`,
  }),
  'acquire helper': (parts) => ({
    helpers: `async function lock(id) {\n${opening(parts, 'false')}\nreturn ${parts.declare ? 'value' : 'true'};\n}`,
    body: `const value = await lock(id);\nif (!value) return 'busy';\n${guarded(WORK, parts.release(INLINE_KEY))}`,
  }),
  'value from the caller': ({ declare, value, acquire, release }) => ({
    helpers: `const lock = (key, owner) => ${acquire('key', 'owner')};\nasync function unlock(key, owner) {\n${release('key', 'owner')}\n}`,
    body: `${KEY}\n${declare}\nif (!(await lock(key, ${value}))) return 'busy';\n${guarded(WORK, `await unlock(key, ${value});`)}`,
  }),
  functions: (parts) => ({ helpers: functions(parts), body: callPair(parts) }),
  arrows: (parts) => ({
    helpers: helperPair(parts, (name, parameters) => `const ${name} = async (${parameters}) =>`, ';'),
    body: callPair(parts),
  }),
  'helpers in try': (parts) => ({
    helpers: functions(parts),
    body: `let held = false;\n${guarded(`held = await acquire(id);\nif (!held) return 'busy';\n${WORK}`, `if (held) ${callRelease(parts)}`)}`,
  }),
  'helper with retries': (parts) => ({
    helpers: `${functions(parts)}\nasync function acquireWithRetry(id) {\nfor (let attempt = 0; attempt < 2; attempt++) {\nconst held = await acquire(id);\nif (held) return held;\n}\nreturn false;\n}`,
    body: callPair(parts).replace('acquire', 'acquireWithRetry'),
  }),
  'helper in a loop test': (parts) => ({
    helpers: functions(parts),
    body: `let held;\nlet attempts = 0;\nwhile (!(held = await acquire(id))) if (++attempts > 1) return 'busy';\n${guarded(WORK, callRelease(parts))}`,
  }),
  'two locks': (parts) => ({
    helpers: functions(parts),
    body: callPair(parts).replace(
      WORK,
      `const inner = await acquire('counter');\nif (inner) await release('counter'${parts.declare && ', inner'});\n${WORK}`,
    ),
  }),
  'object literal': (parts) => ({
    helpers: `const locks = {\n${helperPair(parts, method, ',')}\n};`,
    body: callPair(parts, 'locks.'),
  }),
  'static methods': (parts) => ({
    helpers: `class Locks {\n${helperPair(parts, (...head) => `static ${method(...head)}`)}\n}`,
    body: callPair(parts, 'Locks.'),
  }),
  'injected service': (parts) => ({
    helpers: `class Locks {\n${helperPair(parts, method)}\n}\nclass Jobs {\nconstructor(locks) {\nthis.locks = locks;\n}\nasync run(id, work) {\n${callPair(parts, 'this.locks.')}\n}\n}\nconst jobs = new Jobs(new Locks());`,
    body: 'return jobs.run(id, work);',
  }),
  'object per request': ({ declare, value, acquire, release }) => ({
    helpers: `class Mutex {\nconstructor(id) {\n${declare}\nthis.key = ${INLINE_KEY};\nthis.value = ${value};\n}\nasync acquire() {\nreturn (await ${acquire('this.key', 'this.value')}) === 'OK';\n}\nasync release() {\n${release('this.key', 'this.value')}\n}\n}`,
    body: useObject('new Mutex(id)'),
  }),
  'field set by acquire': ({ declare, value, acquire, release }) => ({
    helpers: `class Mutex {\nconstructor(id) {\nthis.id = id;\n}\nasync acquire() {\nconst { id } = this;\n${declare}\n${declare && 'this.value = value;'}\nreturn (await ${acquire(INLINE_KEY)}) === 'OK';\n}\nasync release() {\nconst { id } = this;\n${release(INLINE_KEY, declare ? 'this.value' : value)}\n}\n}`,
    body: useObject('new Mutex(id)'),
  }),
  'handle class': (parts) => ({
    helpers: `class Handle {\nconstructor(key, value) {\nthis.key = key;\nthis.value = value;\n}\nasync release() {\n${parts.release('this.key', 'this.value')}\n}\n}\nasync function lock(id) {\n${opening(parts, 'null')}\nreturn new Handle(key, ${parts.value});\n}`,
    body: useHandle('await handle.release();'),
  }),
  factory: ({ declare, acquire, release }) => ({
    helpers: `function createMutex(id) {\n${KEY}\n${declare}\nreturn {\nacquire: async () => (await ${acquire()}) === 'OK',\nrelease: async () => {\n${release()}\n},\n};\n}`,
    body: useObject('createMutex(id)'),
  }),
  'field of a singleton': (parts) => ({
    helpers: `class Locks {\nasync acquire(id) {\n${opening(parts, 'false')}\nthis.value = ${parts.value};\nreturn true;\n}\nasync release(id) {\n${parts.release(INLINE_KEY, 'this.value')}\n}\n}\nconst locks = new Locks();`,
    body: callPair({ ...parts, declare: '' }, 'locks.'),
  }),
};
