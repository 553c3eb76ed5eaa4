/** A hold whose routes each have a file, and in which no name says "lock". The comparison of its owner joins them. */
import { judgeEach, reportsEach, START } from './judge.ts';
import { CLIENT } from './samples.ts';

const route = (name: string, body: string, head = CLIENT): string => `import { berthOf } from './names.js';
${head}export async function ${name}(request) {
  const { berth, userId } = await request.json(), key = berthOf(berth);
  ${body}
  return Response.json({ ok: true });
}`;

const REFUSE = 'return Response.json({ ok: false });';
const CHECK = `if ((await redis.get(key)) !== userId) ${REFUSE}`;
const SCRIPTED = route('leave', `if (!(await redis.eval(UNLOCK, 1, key, userId))) ${REFUSE}`, START);

const harbour = (leave: string, value = 'userId', take = "'EX', 200, 'NX'") => ({
  'names.js': 'export const berthOf = (berth) => `dock:berth:${berth}`;',
  'book.js': route('book', `if (!(await redis.set(key, ${value}, ${take}))) ${REFUSE}`),
  'leave.js': leave,
});

const leaving = (body: string, value?: string) => harbour(route('leave', body), value);

judgeEach({ 'a release by a script passes': [harbour(SCRIPTED), /^pass/] });

reportsEach({
  'GET, compare, DEL': [leaving(`${CHECK} await redis.del(key);`), ['compareInClient']],
  'the same with the key built in each command': [
    leaving(`${CHECK} await redis.del(key);`.replaceAll('(key)', '(berthOf(berth))')),
    ['compareInClient'],
  ],
  'the same with much code before the DEL': [
    leaving(`${CHECK} ${"console.info('the berth is given up');\n".repeat(12)} await redis.del(key);`),
    ['compareInClient'],
  ],
  'the same on a record with a timestamp': [
    leaving(
      `if (JSON.parse(await redis.get(key))?.userId !== userId) ${REFUSE} await redis.del(key);`,
      'JSON.stringify({ userId, since: Date.now() })',
    ),
    ['compareInClient'],
  ],
  'GET, compare, EXPIRE': [
    { ...harbour(SCRIPTED), 'stay.js': route('stay', `${CHECK} await redis.expire(key, 200);`) },
    ['compareThenRenew'],
  ],
  'a value that is set without NX is no hold': [
    harbour(route('leave', `${CHECK} await redis.del(key);`), 'userId', "'EX', 200"),
    [],
  ],
});
