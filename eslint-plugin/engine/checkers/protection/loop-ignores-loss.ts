/** Reports a loop under a library's lock that never checks the library's loss signal. */
import { ancestorsOf, isTransparent, type Node } from '../../syntax.ts';
import type { LockContext } from '../context.ts';

export function checkLoopIgnoresLoss({ baselineTrace, keyState, uses, report }: LockContext): void {
  const { acquire } = keyState;
  // Only for scoped locks, where one call acquires and releases.
  const end = uses.find(({ command }) => command.site === acquire.site)?.command;
  if (!acquire.library || !end || keyState.lossChecked) return;
  const places = baselineTrace.events
    .slice(acquire.eventIndex, end.eventIndex)
    .filter(({ kind, site }) => kind === 'call' && isAwaited(site))
    .map(({ site, scope }) => `${scope.activation.callPath} ${site.range[0]}`);
  const isRepeated = new Set(places).size < places.length;
  if (isRepeated) report({ defect: 'deafLoop', site: acquire.site });
}

const isAwaited = (site: Node): boolean =>
  ancestorsOf(site).find((node) => !isTransparent(node))?.type === 'AwaitExpression';
