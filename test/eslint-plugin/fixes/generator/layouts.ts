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
const releaseHelper = ({ declare, release }: Parts): string =>
  `async function release(id${declare && ', value'}) {\n${release(INLINE_KEY)}\n}`;
const callPair = (parts: Parts, receiver = ''): string =>
  `const held = await ${receiver}acquire(id);\nif (!held) return 'busy';\n${guarded(WORK, callRelease(parts, receiver))}`;
const opening = ({ declare, acquire }: Parts, busy = "'busy'"): string =>
  `${KEY}\n${declare}\nif (!(await ${acquire()})) return ${busy};`;
const useObject = (make: string): string =>
  `const mutex = ${make};\nif (!(await mutex.acquire())) return 'busy';\n${guarded(WORK, 'await mutex.release();')}`;
const useHandle = (cleanup: string): string =>
  `const handle = await lock(id);\nif (!handle) return 'busy';\n${guarded(WORK, cleanup)}`;
const mutexClass = ({ declare, value, acquire, release }: Parts): string =>
  `class Mutex {\nconstructor(id) {\n${declare}\nthis.key = ${INLINE_KEY};\nthis.value = ${value};\n}\nasync acquire() {\nreturn (await ${acquire('this.key', 'this.value')}) === 'OK';\n}\nasync release() {\n${release('this.key', 'this.value')}\n}\n}`;
const mutexFactory = ({ declare, acquire, release }: Parts): string =>
  `function createMutex(id) {\n${KEY}\n${declare}\nreturn {\nacquire: async () => (await ${acquire()}) === 'OK',\nrelease: async () => {\n${release()}\n},\n};\n}`;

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
  'release helper, acquire in try': ({ declare, value, acquire, release, work }) => ({
    helpers: `async function unlock(key, owner) {\n${release('key', 'owner')}\n}`,
    body: `${KEY}\n${declare}\n${guarded(`if (!(await ${acquire()})) return 'busy';\n${work}`, `await unlock(key, ${value});`)}`,
  }),
  'both helpers, acquire in try': ({ declare, value, acquire, release }) => ({
    helpers: `const lock = (key, owner) => ${acquire('key', 'owner')};\nasync function unlock(key, owner) {\n${release('key', 'owner')}\n}`,
    body: `${KEY}\n${declare}\n${guarded(`if (!(await lock(key, ${value}))) return 'busy';\n${WORK}`, `await unlock(key, ${value});`)}`,
  }),
  'object, acquire in try': (parts) => ({
    helpers: mutexClass(parts),
    body: `const mutex = new Mutex(id);\n${guarded(`if (!(await mutex.acquire())) return 'busy';\n${WORK}`, 'await mutex.release();')}`,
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
  'object per request': (parts) => ({
    helpers: mutexClass(parts),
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
  factory: (parts) => ({
    helpers: mutexFactory(parts),
    body: useObject('createMutex(id)'),
  }),
  'object for all requests': (parts) => ({
    helpers: `${mutexClass(parts)}\nconst shared = new Mutex('7');`,
    body: useObject('shared'),
  }),
  'factory that is called once': (parts) => ({
    helpers: `${mutexFactory(parts)}\nconst shared = createMutex('7');`,
    body: useObject('shared'),
  }),
  decorator: (parts) => ({
    helpers: `function exclusive(id) {\n${parts.declare}\nreturn async (work) => {\n${opening({ ...parts, declare: '' })}\n${guarded(parts.work, parts.release())}\n};\n}\nconst decorated = exclusive('7');`,
    body: 'return decorated(work);',
  }),
  'else branch': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nconst reply = await ${acquire()};\nif (reply !== 'OK') {\nreturn 'busy';\n} else {\n${guarded(work, release())}\n}`,
  }),
  switch: ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nswitch (await ${acquire()}) {\ncase 'OK':\n${guarded(work, release())}\ndefault:\nreturn 'busy';\n}`,
  }),
  'endless loop': ({ declare, acquire, release, work }) => ({
    body: `${KEY}\n${declare}\nfor (let attempt = 0; ; attempt++) {\nconst reply = await ${acquire()};\nif (reply) break;\nif (attempt > 0) return 'busy';\n}\n${guarded(work, release())}`,
  }),
  recursion: (parts) => ({
    helpers: `async function attempt(id, work, left) {\n${opening(parts, "left ? attempt(id, work, left - 1) : 'busy'")}\n${guarded(parts.work, parts.release())}\n}`,
    body: 'return attempt(id, work, 1);',
  }),
  'recursive helper': (parts) => ({
    helpers: `async function acquire(id, left = 1) {\n${opening(parts, 'left ? acquire(id, left - 1) : false')}\nreturn ${parts.declare ? 'value' : 'true'};\n}\n${releaseHelper(parts)}`,
    body: callPair(parts),
  }),
  'helper that throws': (parts) => ({
    helpers: `async function acquire(id) {\n${parts.declare}\nif (!(await ${parts.acquire(INLINE_KEY)})) throw new Error('busy');\n${parts.declare && 'return value;'}\n}\n${releaseHelper(parts)}`,
    body: `${parts.declare && 'let held;'}\ntry {\n${parts.declare && 'held = '}await acquire(id);\n} catch {\nreturn 'busy';\n}\n${guarded(WORK, callRelease(parts))}`,
  }),
  'helper with then': (parts) => ({
    helpers: `function acquire(id) {\n${parts.declare}\nreturn ${parts.acquire(INLINE_KEY)}.then((reply) => reply === 'OK'${parts.declare && ' && value'});\n}\n${releaseHelper(parts)}`,
    body: callPair(parts),
  }),
  'caller with then': (parts) => ({
    helpers: functions(parts),
    body: `return acquire(id).then(async (held) => {\nif (!held) return 'busy';\n${guarded(WORK, callRelease(parts))}\n});`,
  }),
  'result object': (parts) => ({
    helpers: `async function acquire(id) {\n${parts.declare}\nconst reply = await ${parts.acquire(INLINE_KEY)};\nreturn { ok: reply === 'OK'${parts.declare && ', held: value'} };\n}\n${releaseHelper(parts)}`,
    body: `const { ok${parts.declare && ', held'} } = await acquire(id);\nif (!ok) return 'busy';\n${guarded(WORK, callRelease(parts))}`,
  }),
  'result tuple': (parts) => ({
    helpers: `async function acquire(id) {\n${opening(parts, '[false]')}\nreturn [true, async () => {\n${parts.release()}\n}];\n}`,
    body: `const [ok, unlock] = await acquire(id);\nif (!ok) return 'busy';\n${guarded(WORK, 'await unlock();')}`,
  }),
  'cleanup list': (parts) => ({
    body: `const cleanups = [];\n${opening(parts)}\ncleanups.push(async () => {\n${parts.release()}\n});\n${guarded(parts.work, 'for (const cleanup of cleanups) await cleanup();')}`,
  }),
  'work in a helper': (parts) => ({
    helpers: `async function finish(id, key, work${parts.declare && ', value'}) {\n${guarded(parts.work, parts.release())}\n}`,
    body: `${opening(parts)}\nreturn finish(id, key, work${parts.declare && ', value'});`,
  }),
  'private methods': (parts) => ({
    helpers: `class Jobs {\n${helperPair(parts, (name, parameters) => method(`#${name}`, parameters))}\nasync run(id, work) {\n${callPair(parts, 'this.#')}\n}\n}`,
    body: 'return new Jobs().run(id, work);',
  }),
  'base class': (parts) => ({
    helpers: `class Locking {\n${helperPair(parts, method)}\n}\nclass Jobs extends Locking {\nasync run(id, work) {\n${callPair(parts, 'this.')}\n}\n}\nconst jobs = new Jobs();`,
    body: 'return jobs.run(id, work);',
  }),
  prototype: (parts) => ({
    helpers: `function Locks() {}\n${helperPair(parts, (name, parameters) => `Locks.prototype.${name} = async function (${parameters})`, ';')}\nconst locks = new Locks();`,
    body: callPair(parts, 'locks.'),
  }),
  'service from a factory': (parts) => ({
    helpers: `function createLocks() {\n${functions(parts)}\nreturn { acquire, release };\n}\nconst locks = createLocks();`,
    body: callPair(parts, 'locks.'),
  }),
  'request context': ({ declare, value, acquire, release }) => ({
    helpers: `async function lock(context) {\nconst { id } = context;\n${declare}\ncontext.owner = ${value};\nreturn (await ${acquire(INLINE_KEY, 'context.owner')}) === 'OK';\n}\nasync function unlock(context) {\nconst { id } = context;\n${release(INLINE_KEY, 'context.owner')}\n}`,
    body: `const context = { id };\nif (!(await lock(context))) return 'busy';\n${guarded(WORK, 'await unlock(context);')}`,
  }),
  'local record': ({ declare, value, acquire, release }) => ({
    body: `${declare}\nconst lock = { key: ${INLINE_KEY}, owner: ${value} };\nif (!(await ${acquire('lock.key', 'lock.owner')})) return 'busy';\n${guarded(WORK, release('lock.key', 'lock.owner'))}`,
  }),
  'map of owners': (parts) => ({
    helpers: `const owners = new Map();\nasync function acquire(id) {\n${opening(parts, 'false')}\nowners.set(id, ${parts.value});\nreturn true;\n}\nasync function release(id) {\nconst owner = owners.get(id);\n${parts.release(INLINE_KEY, 'owner')}\n}`,
    body: callPair({ ...parts, declare: '' }),
  }),
  'field of a singleton': (parts) => ({
    helpers: `class Locks {\nasync acquire(id) {\n${opening(parts, 'false')}\nthis.value = ${parts.value};\nreturn true;\n}\nasync release(id) {\n${parts.release(INLINE_KEY, 'this.value')}\n}\n}\nconst locks = new Locks();`,
    body: callPair({ ...parts, declare: '' }, 'locks.'),
  }),
};
