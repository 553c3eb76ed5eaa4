/** Reports a TTL that a lock reads in another unit than was meant. The evidence is the TTL's name, its size, or its use in two units. */
import { creationKind } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import { unitInName } from '../../knowledge/durations.ts';
import { hasEffect, type KeyUse } from '../../lock/uses.ts';
import { contains, lastName, type Node } from '../../syntax.ts';
import { reportOrder, type Section } from '../section/section.ts';
import { sourcesOf } from '../section/sources.ts';
import { timeToLive } from './time-to-live.ts';
import { findTtlArguments, readsInTwoUnits, type TtlArgument } from './ttl-arguments.ts';

/** No work fits into a shorter TTL. */
export const SHORTEST_TTL_MS = 100;
const HOUR_S = 3600;
const DAY_S = 24 * HOUR_S;

export function checkTtlUnit(section: Section): void {
  const { keyState, uses } = section;
  const found = findTtlArguments(keyState);
  // Overwriting a key with a TTL of 1 ms is a way to release it, and so is shortening its TTL.
  if (found[0]?.amount !== 1 || creationKind(keyState) === 'acquire')
    checkArguments(section, found, found[0] ?? readFromCommand(section));
  for (const use of uses) {
    if (!hasEffect(use, 'extend') || use.command === keyState.expiry) continue;
    const renewal = findTtlArguments({ expiry: use.command, ttl: ttlOfRenewal(use) });
    if (renewal[0]?.amount !== 1) checkArguments(section, renewal);
    // A name or an amount tells which of the two commands is wrong, and has been checked above.
    if (found.length > 0 && ![...found, ...renewal].some(suggestsUnit))
      checkAgainstAcquire(section, use, renewal.at(-1));
  }
}

const suggestsUnit = ({ site, amount }: TtlArgument): boolean => !Number.isNaN(amount) || !!namedUnitOf(site);

/** Reports the renewal if one number goes to PX in the acquire and to EXPIRE in the renewal, or the other way round. */
function checkAgainstAcquire(section: Section, renewal: KeyUse, argument: TtlArgument | undefined): void {
  const { ttl, expiry } = section.keyState;
  const renewed = ttlOfRenewal(renewal);
  if (!argument || !ttl || !renewed || !readsInTwoUnits(ttl, renewed)) return;
  const { site, msPerUnit } = argument;
  reportOrder(
    section,
    { defect: 'wrongUnit', site, related: expiry },
    { msPerUnit, meantMsPerUnit: 1000 / msPerUnit },
  );
}

/** redlock's `extend` takes milliseconds as its last argument. */
function ttlOfRenewal({ command, effect }: KeyUse): KeyUse['effect']['ttl'] {
  const value = command.library?.endsWith('redlock') ? command.written.at(-1) : undefined;
  return value ? { value, unit: 'PX' } : effect.ttl;
}

function checkArguments(section: Section, found: readonly TtlArgument[], outermost = found[0]): void {
  const { keyState, clear } = section;
  const misnamed = found.filter(({ site, msPerUnit }) => (namedUnitOf(site) ?? msPerUnit) !== msPerUnit);
  // A caller that passes 30000 as `ttlSeconds` to PX shows that only the name is wrong.
  for (const { site } of misnamed.filter(isOnlyMisnamed)) clear({ defect: 'wrongUnit', site });
  const wrong =
    misnamed.findLast((argument) => !isOnlyMisnamed(argument)) ??
    (outermost && hasWrongSize(outermost) ? outermost : null);
  if (!wrong) return;
  // The wrappers in between only pass the mistake on.
  for (const inner of found.slice(found.indexOf(wrong) + 1)) clear({ defect: 'wrongUnit', site: inner.site });
  const { site, amount, msPerUnit } = wrong;
  const meant = misnamed.includes(wrong) ? namedUnitOf(site) : undefined;
  reportOrder(
    section,
    { defect: 'wrongUnit', site, related: keyState.expiry },
    {
      msPerUnit,
      meantMsPerUnit: meant ?? 1000 / msPerUnit,
      ...(amount > 0 && { ttlMs: amount * msPerUnit }),
    },
  );
}

/** For a TTL that is no argument of the acquire, such as an option of a library's constructor. */
function readFromCommand({ baselineTrace, keyState }: Section): TtlArgument | undefined {
  const ttl = timeToLive(baselineTrace, keyState);
  if (!ttl || !contains(localSite(keyState.expiry ?? keyState.acquire), ttl.site)) return undefined;
  return { site: ttl.site, amount: ttl.amount, msPerUnit: ttl.ms / ttl.amount };
}

/** The length in milliseconds of the unit that a TTL, or else the constant behind it, is named after. */
const namedUnitOf = (site: Node): number | undefined =>
  sourcesOf(site)
    .map((node) => (node.type === 'CallExpression' ? undefined : unitInName(lastName(node))))
    .find(Boolean);

/** Few minutes look like few seconds, so there the amount has to be a whole number of the named unit, and large or a product. */
function isOnlyMisnamed(argument: TtlArgument): boolean {
  const { site, amount, msPerUnit } = argument;
  const named = namedUnitOf(site) ?? msPerUnit;
  if (named <= 1000) return fitsUnit(argument);
  const isProduct = sourcesOf(site).some(({ type }) => type === 'BinaryExpression');
  if (Number.isNaN(amount)) return isProduct;
  return (amount * msPerUnit) % named === 0 && (isProduct || amount >= 300);
}

/** True if the amount is typical of the unit that it is read in. */
const fitsUnit = ({ amount, msPerUnit }: TtlArgument): boolean =>
  msPerUnit === 1 ? amount >= 1000 && amount % 500 === 0 : amount < 500;

/** `PX 30` expires at once, and `EX 30000` lasts for hours. Whole hours and days are meant as written. */
function hasWrongSize(argument: TtlArgument): boolean {
  const { amount, msPerUnit } = argument;
  if (msPerUnit === 1) return amount > 0 && (amount < SHORTEST_TTL_MS || countsSeconds(argument));
  return amount >= 5000 && amount % 1000 === 0 && amount % (amount < DAY_S ? HOUR_S : DAY_S) !== 0;
}

/** `5 * 60`, and the seconds of an hour or a day. */
const countsSeconds = (argument: TtlArgument): boolean =>
  [HOUR_S, DAY_S].includes(argument.amount) ||
  (!fitsUnit(argument) &&
    sourcesOf(argument.site).some(
      (node) =>
        node.type === 'BinaryExpression' &&
        node.operator === '*' &&
        [node.left, node.right].some((factor) => factor.type === 'Literal' && factor.value === 60),
    ));
