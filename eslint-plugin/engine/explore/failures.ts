/** Chooses the external call that must fail for a given error handler to run. */
import type { Command } from '../models/redis/server.ts';
import { ancestorsInFunction, contains, protectedBlockOf, rejectionHandlerOf, type Node } from '../syntax.ts';
import { localSite } from './sites.ts';
import type { Trace } from './trace.ts';

/** The ordinal of the last external call between two commands whose failure reaches a handler, or null. */
export function lastCallCaughtBy(
  clause: Node,
  { events }: Trace,
  [from, to]: readonly [from: Pick<Command, 'eventIndex'>, to?: Command | undefined],
): number | null {
  const calls = events.flatMap((event, index) =>
    event.kind === 'call'
      ? [{ index, site: localSite({ site: event.site, activation: event.scope.activation }) }]
      : [],
  );
  const last = (isCaught: (site: Node) => boolean): number =>
    calls.findLastIndex(
      ({ index, site }) => index > from.eventIndex && index < (to?.eventIndex ?? Infinity) && isCaught(site),
    );
  // A promise that is not awaited, as in `return res.json(…)`, rejects after the `try` has ended.
  const awaited = last((site) => catchAround(site) === clause && isAwaited(site));
  const direct = awaited < 0 ? last((site) => catchAround(site) === clause) : awaited;
  // An inner `catch` may rethrow.
  const call = direct < 0 ? last((site) => contains(protectedBlockOf(clause) ?? clause, site)) : direct;
  return call < 0 ? null : call + 1;
}

const isAwaited = (site: Node): boolean =>
  ancestorsInFunction(site).some(({ type }) => type === 'AwaitExpression');

/** The innermost catch clause or rejection handler that covers a node. */
export function catchAround(site: Node): Node | null {
  for (let node: Node | undefined = site; node; node = node.parent) {
    const { parent }: { parent?: Node } = node;
    if (parent?.type === 'TryStatement' && parent.block === node && parent.handler) return parent.handler;
    const handler = parent?.type === 'CallExpression' && parent.callee === node && rejectionHandlerOf(parent);
    if (handler) return handler;
  }
  return null;
}
