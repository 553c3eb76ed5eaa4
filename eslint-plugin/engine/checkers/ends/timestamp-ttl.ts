/** Reports a point in time that is sent as a duration, as in `EX (now + 60)`. The key then outlives a dead holder by decades. */
import { unwrapTemplate, type Fresh, type Value } from '../../interpreter/values.ts';
import { MS_PER_UNIT } from '../../knowledge/durations.ts';
import type { Command } from '../../models/redis/server.ts';
import { lastName, receiverName } from '../../syntax.ts';
import { reportOrder, type Section } from '../section/section.ts';
import { amountOf, findTtlArguments, listTtls } from './ttl-arguments.ts';

export function checkTimestampTtl(section: Section): void {
  if (section.baselineTrace.context.hasThreads) return;
  for (const { command, ttl } of listTtls(section)) {
    if (!(ttl.unit in MS_PER_UNIT) || hasGuessedUnit(command) || !(weightOfNow(ttl.value) >= 1 / 1000))
      continue;
    // A helper of another file that adds the time by itself is reported in that file.
    const site = findTtlArguments({ expiry: command, ttl })[0]?.site ?? command.site;
    reportOrder(section, { defect: 'timestampTtl', site, related: command });
  }
}

/** The model takes any option such as `expiresAt` or `{ type: 'PXAT' }` for a duration. Only EX and PX surely are one. */
function hasGuessedUnit({ name, library, written }: Command): boolean {
  const options =
    name === 'eval' || library ? undefined : written.slice(2).find(({ kind }) => kind === 'object');
  const namesDuration = (value: Value): boolean =>
    value.kind === 'constant'
      ? String(value.value) in MS_PER_UNIT
      : value.kind === 'object' &&
        [...value.properties].some(([key, item]) => key.toUpperCase() in MS_PER_UNIT || namesDuration(item));
  return !!options && !namesDuration(options);
}

/** Operations that convert, round or shift a time, and leave it one. */
const KEEPS_TIME =
  /^(?:Math\.(?:ceil|floor|round|trunc)|Number|String|getTime|new Date|parseInt|toString|unary \+|unix|valueOf|add|toInstant)$/;

/** The factor by which the current time in milliseconds enters a number. NaN if an unknown is subtracted, which may be another time. */
function weightOfNow(given: Value, depth = 8): number {
  const value = unwrapTemplate(given);
  if (value.kind === 'fresh') return isWallClock(value) ? 1 : 0;
  if (value.kind !== 'unknown' || value.origin !== 'computed') return 0;
  if (depth === 0) return NaN;
  const [left = 0, right = 0] = value.from.slice(0, 2).map((operand) => weightOfNow(operand, depth - 1));
  const [a = NaN, b = NaN] = value.from.map(amountOf);
  switch (value.name) {
    case '+':
      return left + right;
    case '-':
      return Number.isNaN(b) ? NaN : left;
    case 'unary -':
      return NaN;
    case '*':
      return left === 0 && right === 0 ? 0 : Number.isNaN(a) ? left * b : a * right;
    case '/':
      return left === 0 ? 0 : left / b;
    case 'Math.max':
      return Math.max(left, right);
    default:
      return KEEPS_TIME.test(value.name) ? left : 0;
  }
}

/** The time since 1970, unlike `performance.now()` and the time that a key has left. */
const isWallClock = ({ source, site }: Fresh): boolean =>
  source === 'clock' &&
  (site?.type === 'NewExpression' ||
    (site?.type === 'CallExpression' &&
      (/^(?:Date|Now)$/.test(receiverName(site)) || /^(?:dayjs|moment)$/.test(lastName(site)))));
