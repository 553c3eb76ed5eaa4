/** Follows a lock's TTL from its command back through the wrappers that pass it on or convert it. */
import { argumentNode } from '../../explore/arguments.ts';
import { callStack } from '../../explore/call-stack.ts';
import { unwrapTemplate, type Value } from '../../interpreter/values.ts';
import { MS_PER_UNIT } from '../../knowledge/durations.ts';
import { LIBRARIES } from '../../knowledge/libraries.ts';
import { hasEffect } from '../../lock/uses.ts';
import { dependsOnInput } from '../../models/redis/keys.ts';
import type { Command, KeyState, Ttl } from '../../models/redis/server.ts';
import { childrenOf, lastName, propertyName, type Node } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';
import { isUnreadScript } from '../releases/scripts.ts';

interface Duration {
  readonly value: Value;
  /** How the lock reads it: 1000 for seconds, 1 for milliseconds. */
  readonly msPerUnit: number;
}

export interface TtlArgument extends Pick<Duration, 'msPerUnit'> {
  readonly site: Node;
  /** NaN unless it is a constant. */
  readonly amount: number;
}

/** The lock's first TTL and those of its renewals, each with the command that sends it. */
export const listTtls = ({ keyState, uses }: KeyContext): { command: Command; ttl: Ttl }[] =>
  [
    { command: keyState.expiry, ttl: keyState.ttl },
    ...uses
      .filter((use) => hasEffect(use, 'extend') && use.command !== keyState.expiry)
      .map(({ command, effect }) => ({ command, ttl: effect.ttl })),
  ].flatMap(({ command, ttl }) => (command && ttl ? { command, ttl } : []));

/** The expressions of the analysed file that supply the TTL, outermost first. */
export function findTtlArguments({ expiry, ttl }: Pick<KeyState, 'expiry' | 'ttl'>): TtlArgument[] {
  const msPerUnit = ttl && MS_PER_UNIT[ttl.unit];
  // The unit of a script that was not read is a guess.
  if (!expiry || !msPerUnit || isUnreadScript(expiry)) return [];
  const found: TtlArgument[] = [];
  let current: Duration = { value: ttl.value, msPerUnit };
  for (const { site: call, args, caller } of [
    { site: expiry.site, args: expiry.written, caller: expiry.activation },
    ...callStack(expiry),
  ]) {
    const source = findSource(current, args.flatMap(flatten));
    if (!source || !call) continue;
    current = source;
    const site = caller?.module.tag === '' && argumentNode(expiry, source.value, call);
    if (site) found.unshift({ site, msPerUnit: source.msPerUnit, amount: amountOf(source.value) });
  }
  const option = found.length === 0 && findOption(expiry);
  if (option) found.push({ site: option, msPerUnit, amount: amountOf(ttl.value) });
  return found.map(withScaledOperand);
}

/** The TTL option of a library's constructor, if the acquiring function, or else its file, spells it exactly once. */
function findOption({ library, activation: { fn, module } }: Command): Node | undefined {
  const { ttl, factories } = LIBRARIES.find(({ name }) => name === library) ?? {};
  if (!fn || module.tag !== '' || !ttl || !('option' in ttl)) return undefined;
  const search = (node: Node): Node[] =>
    node.type === 'Property' &&
    propertyName(node) === ttl.option &&
    (node.parent.parent.type === 'NewExpression' || factories?.test(lastName(node.parent.parent)))
      ? [node.value]
      : childrenOf(node).flatMap(search);
  const local = search(fn);
  const [only, another] = local.length > 0 ? local : search(module.program);
  return another ? undefined : only;
}

/** In `ttl * 1000` given as milliseconds, `ttl` is read as seconds. */
function withScaledOperand(argument: TtlArgument): TtlArgument {
  const { site, amount, msPerUnit } = argument;
  const isScaled =
    msPerUnit === 1 &&
    site.type === 'BinaryExpression' &&
    site.operator === '*' &&
    site.right.type === 'Literal' &&
    site.right.value === 1000;
  return isScaled && site.left.type !== 'BinaryExpression'
    ? { site: site.left, amount: amount / 1000, msPerUnit: 1000 }
    : argument;
}

const flatten = (value: Value): Value[] =>
  (value.kind === 'object' ? [...value.properties.values()] : [value]).flatMap((part) =>
    part.kind === 'list' ? part.items : part,
  );

export const amountOf = (value: Value): number => (value.kind === 'constant' ? Number(value.value) : NaN);

/** Constants are folded, so a converted one is recognised by its amount, provided that no other argument fits too. */
function findSource(duration: Duration, args: readonly Value[]): Duration | undefined {
  if (args.includes(duration.value)) return duration;
  const inner = stripConversion(duration);
  if (inner) return findSource(inner, args);
  const ms = amountOf(duration.value) * duration.msPerUnit;
  const [only, another] = args.flatMap((value) =>
    Object.values(MS_PER_UNIT).flatMap((msPerUnit) =>
      amountOf(value) * msPerUnit === ms ? { value, msPerUnit } : [],
    ),
  );
  return another ? undefined : only;
}

/** True if two TTLs read one unknown number in different units. */
export function readsInTwoUnits(first: Ttl, second: Ttl): boolean {
  const [a, b] = [first, second].map(({ value, unit }) => {
    const msPerUnit = MS_PER_UNIT[unit];
    return msPerUnit ? stripConversions({ value, msPerUnit }) : undefined;
  });
  return !!a && !!b && a.msPerUnit !== b.msPerUnit && isOneNumber(a.value, b.value);
}

/** The parameters of `acquire(ttl)` and `extend(ttl)` have one id, but may be two numbers. */
function isOneNumber(a: Value | undefined, b: Value | undefined): boolean {
  if (a?.kind !== 'unknown' || b?.kind !== 'unknown' || a.id !== b.id) return false;
  return a === b || !dependsOnInput(a) || (a.origin === 'member' && isOneNumber(a.from[0], b.from[0]));
}

function stripConversions(duration: Duration): Duration {
  const inner = stripConversion(duration);
  return inner ? stripConversions(inner) : duration;
}

function stripConversion({ value, msPerUnit }: Duration): Duration | undefined {
  if (unwrapTemplate(value) !== value) return { value: unwrapTemplate(value), msPerUnit };
  if (value.kind !== 'unknown' || value.origin !== 'computed') return undefined;
  const input = value.from.find(({ kind }) => kind !== 'constant');
  if (!input) return undefined;
  if (/(?:ceil|floor|round|String|Number)$/.test(value.name)) return { value: input, msPerUnit };
  const isConversion =
    value.name === (msPerUnit === 1 ? '*' : '/') && value.from.some((part) => amountOf(part) === 1000);
  return isConversion ? { value: input, msPerUnit: 1000 / msPerUnit } : undefined;
}
