/** Finds the place in a helper at which a fault lies, where the run shows that its caller has done nothing wrong. */
import { callsBelow, callStack, commonCall, siteWithin, type Located } from '../../explore/call-stack.ts';
import { comparesToken, failsToDelete } from '../../explore/commands.ts';
import { settledResult } from '../../explore/reply-flow.ts';
import { localSite } from '../../explore/sites.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import { derivesFrom, truth, type Value } from '../../interpreter/values.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { containsFreshRandom } from '../../lock/stored-value.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import { isAssumedAcquire, type Command, type KeyState, type OwnerCheck } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import { carriesLock } from '../exits/handover.ts';
import type { Section } from '../section/section.ts';
import type { AnalysisResult } from './findings.ts';

/** The command of `unlock(id, token)`, if that is given just what `lock(id)` was given or has returned. */
export function findHomeOfRelease(
  release: Command,
  { keyState: held, baselineTrace }: KeyOnPath,
): Node | undefined {
  const owner = commonCall(held.acquire, release);
  const [taking, freeing] = [held.acquire, release].map((command) => callsBelow(owner, command).at(-1));
  if (!owner?.fn || !taking || !freeing) return undefined;
  if (taking.module !== freeing.module) return undefined;
  const given = taking.args.filter((arg) => arg.kind !== 'constant' || typeof arg.value === 'string');
  const isResult = ({ id }: Value): boolean => id === settledResult(taking)?.id;
  const isPassedOn = (arg: Value, index: number): boolean =>
    arg.id === taking.args[index]?.id || (isResult(arg) && (index >= given.length || arg.kind === 'object'));
  const getsToken = freeing.args.some((arg) => isResult(arg) || carriesLock(arg, held, baselineTrace));
  return getsToken && freeing.args.every(isPassedOn) ? siteWithin(freeing, release) : undefined;
}

/** The acquire in a helper that gives a token to the refused request, and none to the holder. */
export function findHomeOfInversion({ acquire }: KeyState, attempt: Command): Node | undefined {
  const refused = callStack(attempt).map(settledResult);
  const helper = callStack(acquire).find((call, depth) => {
    const [own, other] = [settledResult(call), refused[depth]];
    return !!own && !!other && truth(own) === false && containsFreshRandom(other);
  });
  return helper && siteWithin(helper, acquire);
}

/** The call by which a wrapper runs its callback and drops the promise. */
export function findHomeOfDroppedWork(work: Located, { owner }: Section): Node | undefined {
  const callback = callsBelow(owner, work).at(-1);
  const isGiven = owner?.args.some((arg) => arg.kind === 'function' && arg.node === callback?.fn);
  return isGiven && callback?.site && !['awaited', 'returned'].includes(promiseUseOf(callback.site))
    ? callback.site
    : undefined;
}

/** The compare-and-deletes of a file that acquires, unless a run of that file has matched both their key and their token. */
export function listUnmatchedReleases({ traces, locks }: AnalysisResult): Command[] {
  if (traces.every(({ server }) => server.acquired.length === 0)) return [];
  const matched = locks.flatMap(({ keyState: { acquire, key, symbolicKey, token }, uses }) => {
    const isOffered = ({ offered }: OwnerCheck): boolean =>
      offered.id === token.id ||
      (isArgument(offered) &&
        !(token.kind === 'unknown' && token.origin === 'computed') &&
        !derivesFrom(key, offered));
    return uses
      .filter(
        ({ command, effect }) =>
          !isAssumedAcquire(acquire) &&
          symbolicKeyOf(effect.key) === symbolicKey &&
          command.ownerChecks.every(isOffered),
      )
      .map(({ command }) => command.site);
  });
  return traces
    .flatMap(({ commands }) => commands)
    .filter(
      (command) =>
        comparesToken(command) &&
        failsToDelete(command) &&
        localSite(command) === command.site &&
        !matched.includes(command.site),
    );
}
