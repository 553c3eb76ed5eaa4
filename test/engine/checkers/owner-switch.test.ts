/** A switch that turns an owner check off makes a forced release only if a caller asks for it. */
import { expectMarked, START } from './analyzed.ts';

const BLIND = '// ! blindDelete';

const released = (parameters: string, body: string): string => `${START}
  import settings from 'settings';
  const isStrict = process.env.STRICT_LOCKS === 'on';
  export class Doors {
    async acquire(id, token) { return (await redis.set('lock:door:' + id, token, 'PX', 8000, 'NX')) === 'OK'; }
    async release(id, token${parameters && `, ${parameters}`}) {
      const key = 'lock:door:' + id;
      ${body}
    }
  }`;

const skippedIf = (test: string, parameters = '', mark = ''): string =>
  released(
    parameters,
    `const holder = await redis.get(key);
    if (${test}) return;
    await redis.eval(UNLOCK, 1, key, holder); ${mark}`,
  );

const forcedIf = (test: string, parameters = '', mark = ''): string =>
  released(
    parameters,
    `if (${test}) return redis.del(key); ${mark}
    return redis.eval(UNLOCK, 1, key, token);`,
  );

expectMarked(['blindDelete'], {
  'a constant from the environment': skippedIf('isStrict && holder !== token', '', BLIND),
  'the switch comes second': skippedIf('holder !== token && isStrict', '', BLIND),
  'a negated variable of the environment': skippedIf('!process.env.FORCE && holder !== token', '', BLIND),
  'a setting': skippedIf("settings.get('owners') === 'check' && holder !== token", '', BLIND),
  'a field': skippedIf('this.checksOwner && holder !== token', '', BLIND),
  'an argument that is off if omitted': skippedIf('strict && holder !== token', 'strict', BLIND),
  'an option that is off if omitted': skippedIf('options.strict && holder !== token', 'options = {}', BLIND),
  'an option that is off by default': skippedIf(
    'strict && holder !== token',
    '{ strict = false } = {}',
    BLIND,
  ),
  'force from the environment': forcedIf('process.env.FORCE_UNLOCK', '', BLIND),
  'force from a setting': forcedIf('settings.force', '', BLIND),
  'force from a field': forcedIf('this.force', '', BLIND),

  'no switch': skippedIf('holder !== token'),
  'a caller has to pass force': skippedIf('!force && holder !== token', 'force = false'),
  'a caller has to pass an option': skippedIf('!options?.override && holder !== token', 'options'),
  'a caller has to turn the check off': skippedIf('strict && holder !== token', 'strict = true'),
  'a caller has to pass false': skippedIf('options.strict !== false && holder !== token', 'options = {}'),
  'an option that falls back to the check': skippedIf(
    '(options.strict ?? true) && holder !== token',
    'options',
  ),
  'force lets the check pass': skippedIf('!(force || holder === token)', 'force'),
  'force from an option': forcedIf('options.force', 'options = {}'),
  'a function that is named as forced': skippedIf('isStrict && holder !== token').replace(
    'release(',
    'forceRelease(',
  ),
});
