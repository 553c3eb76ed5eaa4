/**
 * Finds the callback that takes a section over from its owner, does the work and releases. Its exits count like those of the owner.
 *
 *     open({ onEnd: async () => { await work(); await release(); } });
 *     acquire(key, async (error, token) => { await work(); await release(key, token); });
 */
import { tracked } from '../../caches.ts';
import { callsBelow, callStack, enclosingHandler, type Located } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { isExternal, listWork, type Work } from '../../lock/work.ts';
import { contains, type Node } from '../../syntax.ts';
import type { Section } from './section.ts';

export interface ClosingCallback {
  readonly call: Activation;
  /** What it does before the release. */
  readonly work: readonly Work[];
  /** The call that gives it to the lock's helper. Undefined if unread code calls it. */
  readonly givenAt: Node | undefined;
}

/** Null also for a callback without work, which is a helper that only releases. */
export const findClosingCallback = tracked((section: Section): ClosingCallback | null => {
  const { baselineTrace, keyState, owner, release, start, end } = section;
  if (!owner || !release || baselineTrace.context.hasThreads) return null;
  const authors = callStack({ activation: owner });
  const findReceiver = ({ fn }: Activation): Activation | undefined =>
    authors.findLast(({ args }) => args.some((arg) => arg.kind === 'function' && arg.node === fn));
  const isCalledFromOutside = ({ repeat, caller }: Activation): boolean =>
    !!repeat && authors.some(({ fn }) => !!fn && !!caller?.fn && contains(fn, caller.fn));
  const calls = callsBelow(owner, release);
  const call = calls.findLast(findReceiver) ?? calls.findLast(isCalledFromOutside);
  if (!call) return null;
  const isOwn = (each: Located): boolean =>
    callStack(each).includes(call) && enclosingHandler(each) === enclosingHandler(release);
  const work = listWork(baselineTrace, keyState.acquire, keyState, [start, end]).filter(
    (each) => isExternal(each) && isOwn(each),
  );
  const { site, caller } = findReceiver(call) ?? {};
  const givenAt = site && caller ? localSite({ site, activation: caller }) : undefined;
  return work.length > 0 ? { call, work, givenAt } : null;
});

/** The closing callback, if it makes this call. */
export function findCallbackAround(inner: Located, section: Section): ClosingCallback | null {
  const callback = findClosingCallback(section);
  return callback && callStack(inner).includes(callback.call) ? callback : null;
}
