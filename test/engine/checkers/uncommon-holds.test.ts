/** Locks whose acquire or release stands in an uncommon place, and that must still be recognised. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const withHandle = (acquire: string): string => `${START}
  async function enter(key) { const attempt = () => redis.set(key, randomUUID(), 'EX', 9, 'NX'); ${acquire} }
  export async function book(room) {
    const held = await enter('room:lock:' + room);
    if (!held) return;
    if (await rooms.isTaken(room)) return;
    await rooms.book(room);
    await held.leave();
  }`;

const HANDLE = '{ leave: () => redis.del(key) }';

test.each([
  `if (await attempt()) return ${HANDLE};`,
  `if (!(await attempt())) return null; else return ${HANDLE};`,
  `return attempt().then((reply) => { if (reply) return ${HANDLE}; });`,
])('a release that is made inside an if does not depend on the work: %s', (acquire) => {
  const leaks = judged(withHandle(acquire)).findings.filter(({ defect }) => defect === 'leavesLocked');
  expect(leaks.map(({ confidence }) => confidence)).toEqual(['confirmed']);
});

const claiming = (seconds: number, hook: string, marker = ''): string => `${START}
  export async function dedupe(request, response, next) {
    const key = 'request:' + request.id;
    if (!(await redis.set(key, 'open', 'EX', ${seconds}, 'NX'))) return response.sendStatus(409);
    ${hook}
      if (response.statusCode < 400) await redis.setex(key, 7200, JSON.stringify(body));
      else await redis.del(key); ${marker}
    });
    next();
  }`;

expectMarked(['blindDelete'], {
  'a claim ends in a replaced method': claiming(15, 'response.send = (async (body) => {', '// ! blindDelete'),
  'a claim ends in a listener': claiming(15, "response.on('finish', async (body) => {", '// ! blindDelete'),
  'a deduplication window ends there': claiming(3600, 'response.send = (async (body) => {'),
});

const swapping = (options: string, isBusy: string, marker = ''): string => `${START}
  export async function crawl(site) {
    const before = await redis.set('crawl:lock:' + site, 'busy', ${options}); ${marker}
    if (${isBusy}) return;
    try { await visit(site); } finally { await redis.del('crawl:lock:' + site); }
  }`;

expectMarked(['cannotFail', 'invertedReply', 'setWithoutNx', 'uncheckedAcquire'], {
  'SET with GET, compared with the flag': swapping("'GET', 'PX', 9000", "before === 'busy'"),
  'SET with a GET option': swapping('{ EX: 9, GET: true }', "before === 'busy'"),
  'SET with GET, tested the wrong way': swapping("'EX', 9, 'GET'", '!before', '// ! invertedReply'),
  'SET without GET': swapping("'EX', 9", "before === 'busy'", '// ! setWithoutNx'),
});
