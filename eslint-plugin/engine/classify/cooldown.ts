/** Recognises a cooldown that borrows a lock helper: `if (!(await locks.lock(`ping:${id}`, 60))) return`, and no release. */
import { callStack } from '../explore/call-stack.ts';
import { namesKey } from '../explore/commands.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import type { Activation } from '../interpreter/scope.ts';
import { leavesOf } from '../interpreter/values.ts';
import { hasLockWord, isAcquireName } from '../knowledge/vocabulary.ts';
import { msOfTtl } from '../models/redis/commands.ts';
import { isSpecificPattern, isSuffixOf, sharedPattern } from '../models/redis/keys.ts';
import type { KeyState } from '../models/redis/server.ts';
import { functionName, nodesWithin } from '../syntax.ts';
import { noticesContention } from './behaviour.ts';
import type { Facts } from './facts.ts';
import { isKeyPassedOn } from './look-alikes.ts';

/** True if the key is spelt by a caller of the function that sets it. That function's name says nothing about this key. */
export const isSetThroughHelper = (keyState: KeyState): boolean =>
  isSpecificPattern(keyState.pattern) && findHelperDepth(keyState) >= 0;

/** The outermost call that is given the key, counted from the command; -1 if there is none. */
export const findHelperDepth = ({ acquire, key }: KeyState): number =>
  callStack(acquire).findLastIndex(({ args }) =>
    args
      .flatMap((arg) => (arg.kind === 'object' ? [...arg.properties.values()] : [arg]))
      .some(
        (arg) =>
          arg.id === key.id ||
          (isSuffixOf(arg, key) && leavesOf(arg).some(({ kind }) => kind === 'constant')),
      ),
  );

/** Only the helper suggests a lock: the key expires, has no owner and is not waited for, and its user has no way to release it. */
export function isCooldownThroughHelper(facts: Facts): boolean {
  const { keyState, names } = facts;
  const { acquire, expiry, pattern, value } = keyState;
  if (!expiry || value.kind !== 'constant' || !isSetThroughHelper(keyState)) return false;
  if (names.busyKey || hasLockWord(sharedPattern(pattern))) return false;
  const users = callStack(acquire).slice(findHelperDepth(keyState) + 1);
  const [user] = users;
  return (
    !!user &&
    !users.some(isNamedForLocking) &&
    !mayRelease(user) &&
    !isKeyPassedOn(facts) &&
    noticesContention(facts) &&
    !triesAgain(facts)
  );
}

const triesAgain = ({ keyState, contended }: Facts): boolean =>
  contended.trace.commands
    .slice(keyState.acquire.number + 1)
    .some((command) => command.site === keyState.acquire.site && namesKey(command, keyState));

function isNamedForLocking({ fn }: Activation): boolean {
  const name = fn && functionName(fn);
  return hasLockWord(name) || isAcquireName(name);
}

/** A release that no run has reached, or whose command could not be followed, may be this key's. */
const mayRelease = ({ fn, module }: Activation): boolean =>
  nodesWithin(fn ?? module.program, scanOf(module).releaseCalls).length > 0;

const MIN_PAUSE_MS = 60_000;

export const staysForMinutes = ({ ttl }: KeyState): boolean => msOfTtl(ttl) > MIN_PAUSE_MS;

/** `await takeLock(`visited:${id}`, 300)`: only the helper suggests a lock, and a key that stays for minutes guards no critical section. */
export function isPauseMarker({ keyState, names }: Facts): boolean {
  const user = callStack(keyState.acquire)[findHelperDepth(keyState) + 1];
  return (
    staysForMinutes(keyState) &&
    isSetThroughHelper(keyState) &&
    !names.lockKey &&
    !names.busyKey &&
    !!user &&
    !mayRelease(user)
  );
}
