/** Another request's EXEC ends the WATCH, and the DEL takes the lock from its next holder. */
import { expectMarked, START } from './analyzed.ts';

const release = (connect: string, client: string): string => `${START}
  export async function pay(orderId, charge, given) {
    const token = randomUUID();
    if (!(await redis.set(orderId, token, 'PX', 8000, 'NX'))) return;
    await charge(orderId);
    ${connect}
    await ${client}.watch(orderId);
    if ((await ${client}.get(orderId)) !== token) return;
    await ${client}.multi().del(orderId).exec();`;

expectMarked(['sharedWatch', 'compareInClient'], {
  'on the connection of all requests': `${release('', 'redis')} // ! sharedWatch\n}`,
  'on one of its own': `${release('const own = redis.duplicate();', 'own')}\n}`,
  'on one that the caller gives': `${release('', 'given')}\n}`,
});
