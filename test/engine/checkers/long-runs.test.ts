/** What has nothing to do with a lock must not use up the run: a user would not hear of the lock behind it. */
import { expectMarked, START } from './analyzed.ts';

/** More than a run may take. */
const ENDLESS = `for (const a of 'abcdefghij') for (const b of 'abcdefghij') for (const c of 'abcdefghij')
  await redis.expire(a + b + c, 60);`;

const SIT = `
  if (!(await redis.set('lock:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
  try { await work(desk); } finally { await redis.del('lock:' + desk); } // ! blindDelete`;

expectMarked(['fixedValue', 'blindDelete'], {
  'a service that tidies up from time to time': `${START}
    export class Desks {
      constructor() { setInterval(() => this.tidy(), 1000); }
      async tidy() { ${ENDLESS} }
      async sit(desk) {
        await prepare(desk);
        ${SIT}
      }
    }`,
  'a service that starts its workers when it is made': `${START}
    export class Desks {
      constructor() { this.run(); }
      async run() {
        await connect();
        ${ENDLESS}
      }
      async sit(desk) {
        await prepare(desk);
        ${SIT}
      }
    }`,
  'a job that stands in a constructor': `${START}
    export class Desks {
      constructor(desk) {
        setInterval(async () => { ${SIT}
        }, 1000);
      }
    }`,
  'work under the lock that takes longer than a run': `${START}
    export async function sit(desk) {
      if (!(await redis.set('lock:' + desk, '1', 'EX', 9, 'NX'))) return; // ! fixedValue
      try { ${ENDLESS} } finally { await redis.del('lock:' + desk); } // ! blindDelete
    }`,
  'rows that are read one by one': `${START}
    const toNumber = (value) => {
      if (value === null || value === undefined) return 0;
      const number = typeof value === 'string' ? Number(value.trim()) : value;
      return Number.isFinite(number) ? number : 0;
    };
    const toDesk = (row) => ({
      ${Array.from({ length: 60 }, (_, index) => `a${String(index)}: toNumber(row.a${String(index)})`).join()}
    });
    export async function sit(desk) {
      const desks = (await find(desk)).map((row) => toDesk(row));
      const others = (await find(desk)).map((row) => toDesk(row));
      if (desks.length > others.length) return;
      ${SIT}
    }`,
});
