/** Reports a loop under a library's lock that never checks the library's loss signal. */
import type { LockContext } from '../../explore/key-context.js';
import { unwrapExpression, type Node } from '../../syntax.js';

export function checkLoopIgnoresLoss({ baselineTrace, keyState, uses, report }: LockContext): void {
  const { acquire } = keyState;
  // Only for scoped locks, where one call acquires and releases.
  const end = uses.find(({ command }) => command.site === acquire.site)?.command;
  if (!acquire.library || !end || keyState.lossChecked) return;
  const seen = new Set<string>();
  for (const { kind, site, scope } of baselineTrace.events.slice(acquire.eventIndex, end.eventIndex)) {
    if (kind !== 'call' || !isAwaited(site)) continue;
    const place = `${scope.activation.callPath} ${site.range[0]}`;
    if (seen.has(place)) {
      report({ defect: 'deafLoop', site: acquire.site });
      return;
    }
    seen.add(place);
  }
}

function isAwaited(site: Node): boolean {
  let node = site.parent;
  while (node && unwrapExpression(node) !== node) node = node.parent;
  return node?.type === 'AwaitExpression';
}
