/**
 * Recognises a lock of which only the acquire is in sight. No behaviour tells it from a cool-down, so its names decide.
 *
 *     redis.set('order:lock:7', '1', 'PX', 8000, 'NX')       a lock
 *     redis.set('order:seen:7', '1', 'PX', 8000, 'NX')       a marker
 */
import { argumentNode } from '../explore/arguments.ts';
import { callStack } from '../explore/call-stack.ts';
import { namesKey } from '../explore/commands.ts';
import { isCalledLockKey, wordsOf } from '../explore/names.ts';
import { blameSite } from '../explore/sites.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { isParameter } from '../interpreter/values.ts';
import {
  hasLockWord,
  isLockedState,
  isLockName,
  isMarkerWord,
  isPartyName,
  LOCK_API_NAMES,
} from '../knowledge/vocabulary.ts';
import { valueDefectOf } from '../lock/token-sources.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import { ancestorsOf, contains, isFunction, lastName, type FunctionNode, type Node } from '../syntax.ts';
import { noticesContention } from './behaviour.ts';
import { staysForMinutes } from './cooldown.ts';
import type { Facts } from './facts.ts';
import { findNamedFunction, hasLockPart, listNamesOf } from './names.ts';

/** True for a SET NX of a fixed or a business value that is named as a lock, and not as a marker. */
export function isNamedLoneLock(facts: Facts): boolean {
  const { keyState, baselineTrace, creation } = facts;
  const { acquire, key, value, pattern } = keyState;
  const { hasThreads, program } = baselineTrace.context;
  if (!facts.isAlone || hasThreads || creation !== 'acquire' || acquire.library) return false;
  const defect = valueDefectOf(keyState);
  const site = blameSite(acquire, key);
  const choosesValue =
    contains(program, site) && (site === acquire.site || !!argumentNode(acquire, value, site));
  if (!choosesValue || (defect !== 'fixedValue' && defect !== 'businessValue')) return false;
  const own = findNamedFunction(site);
  const names = own ? listNamesOf(own) : [];
  return (
    ![...names, wordsOf(keyState), pattern].some(isMarkerWord) &&
    (hasOwnLockWord(facts, site) || (!!own && isInLockFunction(facts, own))) &&
    !isLockout(facts) &&
    !(own && isLeftToCallers(facts, own))
  );
}

const hasOwnLockWord = ({ keyState: { acquire, key, value } }: Facts, site: Node): boolean =>
  hasLockPart(key) ||
  isCalledLockKey(acquire) ||
  [wordsOf({ key: value }), nameOfReply(site)].some((name) => hasLockWord(name) || isLockedState(name));

/** The `gotLock` of `const gotLock = (await redis.set(…)) === 'OK'`. */
function nameOfReply(site: Node): string {
  const user = ancestorsOf(site).find((node) => node.type === 'VariableDeclarator' || isFunction(node));
  return user?.type === 'VariableDeclarator' ? lastName(user.id) : '';
}

/** The name of a function that also uses other keys may be about one of those. And `lockAccount` ignores a refusal. */
function isInLockFunction(facts: Facts, own: FunctionNode): boolean {
  const names = listNamesOf(own);
  const [name = ''] = names;
  const isNamed =
    isLockName(name) ||
    ((names.some(hasLockWord) || LOCK_API_NAMES.acquire.exact.test(name)) && noticesContention(facts));
  return (
    isNamed &&
    facts.baselineTrace.commands.every(
      (command) =>
        command.effects.length === 0 ||
        namesKey(command, facts.keyState) ||
        callStack(command).every(({ fn }) => fn !== own),
    )
  );
}

/** A key that shuts a user out stays for minutes, and nothing depends on whether it was set already. */
const isLockout = (facts: Facts): boolean =>
  staysForMinutes(facts.keyState) &&
  isPartyName(wordsOf({ key: facts.keyState.key })) &&
  !noticesContention(facts);

/**
 * The callers of a helper show what its keys are for: with no release among them, they let the key expire on purpose. Other files
 * may also release a key that no search could pair with this acquire, and then their runs report it.
 */
function isLeftToCallers(facts: Facts, own: FunctionNode): boolean {
  const { baselineTrace, keyState, traces } = facts;
  const isHelper = leavesWorkToCaller(facts, own);
  if (!isHelper && hasLockWord(sharedPattern(keyState.pattern))) return false;
  const usage = baselineTrace.context.usageOf?.(own);
  if (!isHelper) return !!usage?.isRunElsewhere;
  return (
    usage?.isUsed ??
    traces.some(({ commands }) =>
      commands.flatMap(callStack).some(({ fn, site }) => fn === own && site !== own),
    )
  );
}

function leavesWorkToCaller({ keyState, contended }: Facts, own: FunctionNode): boolean {
  const call = callStack(keyState.acquire).find(({ fn }) => fn === own);
  const isOwnWork = ({ kind, callee, scope }: TraceEvent): boolean =>
    kind === 'call' && !isParameter(callee) && callStack(scope).some((active) => active === call);
  return !!call?.args.some(({ kind }) => kind === 'function') || !contended.eventsIfAcquired.some(isOwnWork);
}
