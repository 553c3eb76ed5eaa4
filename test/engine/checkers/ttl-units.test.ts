/** A TTL whose name is in minutes or hours. */
import { expectMarked, START } from './analyzed.ts';

const lockFor = (declaration: string, ttl: string, marker = ''): string => `${START}
  const ${declaration};
  export async function sweep() {
    if (!(await redis.set('sweep', randomUUID(), ${ttl}, 'NX'))) return; ${marker}
    try { await sweepAll(); } finally { await redis.del('sweep'); }
  }`;

const WRONG = '// ! wrongUnit';

expectMarked(['wrongUnit'], {
  'minutes as seconds': lockFor('LOCK_MINUTES = 15', "'EX', LOCK_MINUTES", WRONG),
  'minutes that are converted like seconds': lockFor('ttlMins = 60', "'PX', ttlMins * 1000", WRONG),
  'configured hours as milliseconds': lockFor('{ keepHours } = config', "'PX', keepHours", WRONG),
  'converted minutes': lockFor('LOCK_MINUTES = 15', "'EX', LOCK_MINUTES * 60"),
  'a name for a duration': lockFor('twoMinutes = 120', "'EX', twoMinutes"),
  'only the name is wrong': lockFor('ttlMinutes = 2 * 60', "'EX', ttlMinutes"),
});
