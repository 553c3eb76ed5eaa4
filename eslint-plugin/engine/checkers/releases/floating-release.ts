/** Reports a release whose rejection nothing can handle. Node.js ends the process on such a rejection. */
import type { Located } from '../../explore/call-stack.ts';
import { catchAround } from '../../explore/failures.ts';
import { LIBRARIES } from '../../knowledge/libraries.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import type { Command } from '../../models/redis/server.ts';
import { calledName, contains, receiverName, type Node } from '../../syntax.ts';
import { reportOrder, type Section } from '../section/section.ts';

export function checkFloatingRelease(section: Section): void {
  const { release, keyState, owner } = section;
  if (!release || release.site === keyState.acquire.site || hasCallback(keyState.acquire)) return;
  const site = mayReject(release) && findDroppingCall(release, owner);
  if (site) reportOrder(section, { defect: 'floatingRelease', site });
}

const hasCallback = ({ written }: Command): boolean => written.at(-1)?.kind === 'function';

/**
 * A queued command and one with a callback return no promise. The runtime's release resolves with an outcome, and `using`
 * catches the failure of its own.
 */
function mayReject(release: Command): boolean {
  const { site, library, transaction, name: method } = release;
  if (site.type !== 'CallExpression' || transaction !== null || hasCallback(release)) return false;
  return (
    !/pipe|batch|multi/i.test(receiverName(site)) &&
    !LIBRARIES.some(
      ({ name, outcome, releases }) => name === library && (outcome ?? !releases.includes(method)),
    )
  );
}

/** Follows a rejection up the call stack, as far as the function that holds the lock. */
function findDroppingCall({ site, activation }: Located, owner: Section['owner']): Node | null {
  const use = promiseUseOf(site);
  if (use === 'dropped' || use === 'voided') return site;
  const { fn, caller, site: call, background } = activation;
  const isPassedUp = (use === 'awaited' || use === 'returned') && activation !== owner;
  if (!isPassedUp || !fn || !caller?.fn || call?.type !== 'CallExpression') return null;
  const handler = catchAround(site);
  if (handler && contains(fn, handler)) return null;
  // The receiver of a callback decides what happens to its result.
  if (background !== caller.background || (contains(call, fn) && calledName(call) !== 'forEach')) return null;
  return findDroppingCall({ site: call, activation: caller }, owner);
}
