/** Reports a TTL that Redis refuses, because it is no positive integer. */
import { callStack } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { derivesFrom, somePart, type Value } from '../../interpreter/values.ts';
import { commandSpec, TTL_OPTIONS } from '../../knowledge/commands.ts';
import type { Command, Ttl } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import { reportOrder, type Section } from '../section/section.ts';
import { shareOfFractions } from './fractions.ts';
import { findTtlArguments, listTtls } from './ttl-arguments.ts';

/** A TTL that is a fraction less often than this, such as `items.length / 2`, is only a likely defect. */
const NEARLY_ALWAYS = 0.8;

export function checkRefusedTtl(section: Section): void {
  const { baselineTrace } = section;
  // In Go and Java, the quotient of two integers is an integer.
  if (baselineTrace.context.hasThreads) return;
  for (const { command, ttl } of listTtls(section)) {
    if (!TTL_OPTIONS.has(ttl.unit) || mayBeConverted(command)) continue;
    const share = isAlwaysInvalid(command, section) ? 1 : shareOfFractions(ttl.value, baselineTrace.run);
    const site = share > 0 && !isTestedForFraction(ttl.value, baselineTrace) && findSite(command, ttl);
    if (site)
      reportOrder(section, { defect: 'refusedTtl', site, related: command, isLikely: share < NEARLY_ALWAYS });
  }
}

/** A wrapper that was not read may round the TTL in `cache.set(key, token, { ttl })`. No client has that option. */
const mayBeConverted = ({ client, library, written }: Command): boolean =>
  !client &&
  !library &&
  written.some(
    (arg) => arg.kind === 'object' && [...arg.properties.keys()].some((name) => /^ttl/i.test(name)),
  );

/**
 * True if the TTL is a constant such as 0 or `'30s'` on every path to this command. On a single path, that may be a default which
 * real callers replace. Libraries give such values a meaning of their own.
 */
function isAlwaysInvalid(command: Command, { traces }: Section): boolean {
  const isInvalid = (ttl: Ttl | null): boolean => {
    const value = ttl?.value.kind === 'constant' ? ttl.value.value : null;
    const isGiven = typeof value === 'string' ? !/NaN|undefined|null/.test(value) : typeof value === 'number';
    return isGiven && !Number.isNaN(value) && !/^[1-9]\d*$/.test(String(value));
  };
  const sendsInvalid = ({ effects }: Command): boolean => effects.some(({ ttl }) => isInvalid(ttl));
  if (command.library || commandSpec(command.name)?.kind === 'expire' || !sendsInvalid(command)) return false;
  return traces
    .flatMap(({ commands }) => commands)
    .filter((other) => command.callStack.every((call, depth) => call === other.callStack[depth]))
    .every(sendsInvalid);
}

/** True on a path through `Number.isInteger(ttl) ? ttl : Math.ceil(ttl)`, or through a test of a remainder. */
const isTestedForFraction = (ttl: Value, { run }: Trace): boolean =>
  run.branches.some(({ condition }) =>
    somePart(
      condition,
      (part) =>
        part.kind === 'unknown' &&
        /^(?:%|Number\.is(?:Safe)?Integer)$/.test(part.name) &&
        part.from.some((input) => input.kind !== 'constant' && derivesFrom(ttl, input)),
      (part) => (part.kind === 'unknown' ? part.from : null),
    ),
  );

/** Null if another file computes the TTL by itself, as with a jitter. That file's analysis reports it. */
function findSite(command: Command, ttl: Ttl): Node | null {
  const [argument] = findTtlArguments({ expiry: command, ttl });
  if (argument) return argument.site;
  const site = localSite(command);
  const isCause = (arg: Value): boolean =>
    ttl.value.kind === 'constant'
      ? arg.kind === 'constant' && typeof arg.value === 'number'
      : derivesFrom(ttl.value, arg) && shareOfFractions(arg, command.activation.run) > 0;
  const helper = callStack(command).find((call) => call.site === site);
  return site === command.site || helper?.args.some(isCause) ? site : null;
}
