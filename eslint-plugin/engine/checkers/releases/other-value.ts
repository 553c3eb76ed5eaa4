/** Finds a release that compares the stored value with one that it can never equal. The lock then stays held. */
import { argumentNode } from '../../explore/arguments.ts';
import { callStack, commonCall, entryCallOf } from '../../explore/call-stack.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { isSameRequest, passesToCall } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { isSameText } from '../../interpreter/spelling.ts';
import { OMITTED } from '../../interpreter/steering.ts';
import { derivesFrom, isApproximate, type Fresh, type Value } from '../../interpreter/values.ts';
import { dialectOf, libraryOfPackage } from '../../knowledge/clients.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import { isMadeOfInputs, listRandomParts } from '../../lock/stored-value.ts';
import { triesToRelease } from '../../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import type { Command, KeyState, OwnerCheck } from '../../models/redis/server.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  exitsBlock,
  functionAround,
  nodesBetween,
  nodesWithin,
  type Node,
  type TSESTree,
} from '../../syntax.ts';
import type { Report } from '../context.ts';
import { siteIn } from '../section/section.ts';

/** A release of a key that its own request holds, with the comparisons that decide it. */
export interface GuardedRelease {
  /** The compare-and-delete, or the GET whose reply the client compares. */
  readonly command: Command;
  readonly checks: readonly (OwnerCheck & { readonly site?: Node })[];
}

export function listGuardedReleases({ baselineTrace, keyState: held, uses }: KeyOnPath): GuardedRelease[] {
  return uses.flatMap(({ command, effect }) => {
    const isRelease = triesToRelease({ command, effect });
    // The model only guesses what an unread helper or script compares.
    const isGuessed =
      command.library === OPAQUE_WRAPPER || (command.name === 'eval' && !command.library && !effect.range);
    const checks = readsValue(command)
      ? listClientChecks(command, held, baselineTrace)
      : command.ownerChecks.filter(({ keyState }) => keyState === held && isRelease && !isGuessed);
    return checks.length > 0 ? { command, checks } : [];
  });
}

/**
 * The comparisons in `if (stored === token) await redis.del(key)` and in `if (stored !== token) return` before a DEL. The GET may stand in
 * a wrapper, which may parse what it has stored as JSON.
 */
function listClientChecks(read: Command, held: KeyState, { run }: Trace): GuardedRelease['checks'] {
  const { reply } = read;
  const parsed = reply?.kind === 'unknown' && reply.name === 'JSON.stringify' ? reply.from[0] : undefined;
  const guardsRelease = (test: Node): boolean => {
    const guard = ancestorsInFunction(test).find((node) => node.type === 'IfStatement');
    const reader = guard && callStack(read).find(({ fn }) => fn === functionAround(guard));
    if (!reader) return false;
    const { releaseCalls } = scanOf(reader.module);
    const rest = exitsBlock(guard.consequent) ? guard.parent : guard;
    return nodesBetween(nodesWithin(rest, releaseCalls), test.range[1], rest.range[1]).length > 0;
  };
  return run.equalityTests.flatMap(({ operands, site, eventIndex }) => {
    const at = operands.findIndex(({ id }) => id === reply?.id || id === parsed?.id);
    const offered = operands[1 - at];
    const stored = mayParseReply(read) && offered?.id === parsed?.id ? parsed : operands[at];
    return stored && offered && site && eventIndex > read.eventIndex && guardsRelease(site)
      ? { keyState: held, stored, offered, site }
      : [];
  });
}

/** Some clients parse JSON by themselves, unless an option turns that off. */
const mayParseReply = ({ client }: Command): boolean =>
  client === null || dialectOf(libraryOfPackage(client)).converts === 'json';

/** Whether a release offers the stored value; null if that depends on values which the run does not know. */
export function offersStoredValue({ command, checks }: GuardedRelease, trace: Trace): boolean | null {
  const answers = checks.map((check) => judgeCheck(check, command, trace));
  return answers.includes(true) || (answers.includes(null) ? null : false);
}

function judgeCheck(check: OwnerCheck, release: Command, trace: Trace): boolean | null {
  const { stored, offered } = check;
  if (derivesFrom(offered, OMITTED)) return false;
  const isOneRequest = isSameRequest(release, check.keyState.acquire, trace);
  const isSame = isSameText(stored, offered, symbolicKeyOf);
  if (isSame) return true;
  if (!isOneRequest && (mayComeFromCaller(offered, release) || isCapturedAnew(check, release))) return null;
  // A constant could only match a lock whose value is fixed, which is as wrong.
  if (
    isSame === false ||
    ((offered.kind === 'constant' || offered.kind === 'function') && stored.kind !== offered.kind)
  )
    return false;
  const isUnrelated = (made: Value, other: Value): boolean =>
    listCertainlyRandom(made).some((part) => !derivesFrom(other, part) && !isHandedOut(part, trace));
  if (isUnrelated(offered, stored)) return false;
  const isImported = offered.kind === 'unknown' && offered.origin === 'import';
  const isForeign = isImported || isMadeOfInputs(offered) || offered.id === check.keyState.acquire.reply?.id;
  return isOneRequest && isForeign && isUnrelated(stored, offered) ? false : null;
}

/** A release that runs as an entry gets the defaults of its parameters, and misses what a real caller would have stored. */
function mayComeFromCaller(offered: Value, release: Command): boolean {
  const entry = entryCallOf(release)?.fn;
  const hasDefault = !!entry?.params.some(({ type }) => type !== 'Identifier');
  // A literal in the command itself is neither.
  if (offered.kind === 'constant' && isLiteralValue(argumentNode(release, offered))) return false;
  return offered.kind !== 'template' && (hasDefault || (offered.kind === 'constant' && !offered.value));
}

const isLiteralValue = (node: Node | null | undefined): boolean =>
  node?.type === 'Literal' || (node?.type === 'Identifier' && node.name === 'undefined');

/** A release inside the acquiring function may run as an entry of its own. The run then generates the captured token a second time. */
function isCapturedAnew({ stored, offered, keyState }: OwnerCheck, release: Command): boolean {
  const entry = entryCallOf(release)?.fn;
  const sitesOf = (value: Value): (Node | undefined)[] => listCertainlyRandom(value).map(({ site }) => site);
  return (
    !!entry &&
    callStack(keyState.acquire).some(({ fn }) => fn && ancestorsOf(entry).includes(fn)) &&
    sitesOf(offered).some((site) => site && sitesOf(stored).includes(site))
  );
}

const listCertainlyRandom = (value: Value): Fresh[] =>
  listRandomParts(value).filter((part) => !isApproximate(part));

/** Code that was not read may copy a value which it is given into any object. */
const isHandedOut = (part: Value, { events }: Trace): boolean =>
  events.some((event) => passesToCall(event, part));

/** The finding stands where the wrong value enters: at the outermost call that passes it on unchanged. */
export function describeOtherValue({ command, checks }: GuardedRelease, held: KeyState): Report {
  const check = checks.at(-1);
  const { completedCall } = command.activation.run.steering;
  const owner = commonCall(held.acquire, command);
  const outermost = siteIn(owner, command);
  const compared = check && findOutermostArgument(command, check.offered, outermost);
  const isOmitted = check?.offered.kind === 'constant' && !check.offered.value;
  const test = check?.site;
  const read =
    test && (command.callStack.find((call) => functionAround(call) === functionAround(test)) ?? command.site);
  const operand = read && test.type === 'BinaryExpression' ? findOffered(test, read) : null;
  const incomplete = check && derivesFrom(check.offered, OMITTED) ? completedCall : undefined;
  const site = incomplete ?? read ?? compared?.call ?? (isOmitted ? outermost : command.site);
  return {
    defect: 'otherValueCompared',
    site,
    details: { acquire: siteIn(owner, held.acquire), release: outermost },
    values: {
      stored: findOutermostArgument(held.acquire, held.value, siteIn(owner, held.acquire))?.argument ?? null,
      compared: incomplete ? null : (operand ?? compared?.argument ?? null),
    },
  };
}

/** The side of a comparison that is not the GET. Without either, the stored value is taken to stand on the left. */
const findOffered = ({ left, right }: TSESTree.BinaryExpression, read: Node): Node =>
  nodesWithin(right, [read]).length > 0 || left.type === 'Literal' ? left : right;

function findOutermostArgument(
  command: Command,
  value: Value,
  limit: Node,
): { call: Node; argument: Node } | undefined {
  const { callStack: calls } = command;
  return calls
    .slice(0, calls.includes(limit) ? calls.indexOf(limit) + 1 : undefined)
    .flatMap((call) => {
      const argument = argumentNode(command, value, call);
      return argument ? { call, argument } : [];
    })
    .at(-1);
}
