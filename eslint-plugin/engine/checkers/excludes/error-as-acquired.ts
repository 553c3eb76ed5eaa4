/** Reports a handler that turns a Redis error at the acquire into the result of a successful one. */
import { callStack } from '../../explore/call-stack.ts';
import { catchAround } from '../../explore/failures.ts';
import { settledResult } from '../../explore/reply-flow.ts';
import { localSite } from '../../explore/sites.ts';
import { fingerprint } from '../../interpreter/values.ts';
import { listGuardedCalls } from '../../lock/contended-run.ts';
import { isDetached } from '../../lock/promise-use.ts';
import type { Command } from '../../models/redis/server.ts';
import {
  ancestorsOf,
  endsWithThrow,
  functionAround,
  parameterNames,
  someNode,
  type Node,
} from '../../syntax.ts';
import type { LockContext } from '../context.ts';

export function checkErrorAsAcquired(lock: LockContext): void {
  const { keyState, baselineTrace, contended, skips, replay, report } = lock;
  const { acquire } = keyState;
  const site = localSite(acquire);
  const handler = catchAround(site);
  if (!handler || skips.has('errorCountsAsAcquired') || baselineTrace.context.hasThreads) return;
  if (!contended.changesBehaviour || alwaysThrows(handler) || isLeftToCaller(handler)) return;
  const failed = replay({ outage: [acquire.number, acquire.number + 1] });
  const attempt = failed.commands[acquire.number];
  const isRetried = failed.server.acquired.some((held) => held.acquire.site === acquire.site);
  if (!attempt || isRetried) return;
  const outcomeOf = (command: Command | undefined): string | undefined => {
    const result = settledResult(
      command && callStack(command).find(({ fn }) => fn === functionAround(handler)),
    );
    return result && fingerprint(result);
  };
  const ownWork = listGuardedCalls(contended).filter(({ site: call }) => !isDetached(call));
  const looksAcquired =
    ownWork.length > 0
      ? ownWork.every(({ id }) => failed.events.some((event) => event.id === id))
      : outcomeOf(acquire) !== outcomeOf(contended.trace.commands[acquire.number]);
  // Where a helper in another file has caught the error, this handler has not run.
  const isCaughtBelow = acquire.callStack.slice(0, acquire.callStack.indexOf(site)).some(catchAround);
  if (looksAcquired && !isCaughtBelow && outcomeOf(attempt) === outcomeOf(acquire))
    report(
      {
        defect: 'errorCountsAsAcquired',
        site,
        details: { acquire: site, release: null, counterpart: handler },
      },
      { faulted: failed },
    );
}

const alwaysThrows = (handler: Node): boolean =>
  handler.type === 'CatchClause' && endsWithThrow(handler.body);

/** True if the handler tests or returns an option, as in `if (!failOpen) throw error`. The choice is then deliberate. */
function isLeftToCaller(handler: Node): boolean {
  const parameters = ancestorsOf(handler).flatMap(parameterNames);
  const isOption = (node: Node): boolean =>
    node.type === 'ThisExpression' || (node.type === 'Identifier' && parameters.includes(node.name));
  const asksOption = (node: Node): boolean =>
    (node.type === 'IfStatement' && someNode(node.test, isOption)) ||
    (node.type === 'ReturnStatement' && someNode(node, isOption));
  return someNode(handler, asksOption);
}
