/** A correct lock by hand still hears nothing when its lease runs out: the runtime would tell. */
import { expectMarked, START } from './analyzed.ts';

const locked = (token: string, release: string): string => `${START}
  export async function pay(orderId, charge) {
    const token = ${token};
    if (!(await redis.set(orderId, token, 'PX', 8000, 'NX'))) return; // ! handWritten
    try { await charge(orderId); } finally { ${release} }
  }`;

expectMarked(['handWritten'], {
  'a token of its own, compared in Redis': locked(
    'randomUUID()',
    'await redis.eval(UNLOCK, 1, orderId, token);',
  ),
  'a wrong one has other findings': locked('randomUUID()', 'await redis.del(orderId);').replace(
    '// ! handWritten',
    '',
  ),
  'so has one with a fixed value': locked("'1'", 'await redis.eval(UNLOCK, 1, orderId, token);').replace(
    '// ! handWritten',
    '',
  ),
});
