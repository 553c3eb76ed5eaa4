/** Finds a release that takes its keys from a collection of held locks, as a shutdown hook does. No run has a key in it at that time. */
import type { LockContext } from '../explore/key-context.js';
import { unreachedBy } from '../explore/path.js';
import { prescan } from '../explore/prescan/index.js';
import { identifiersIn } from '../interpreter/facts.js';
import { ancestorsOf, receiverName } from '../syntax.js';

export function checkListedKey({ baselineTrace, keyState, traces, restOn }: LockContext): void {
  const lists = baselineTrace.events.flatMap(({ kind, site, values: [item] }) =>
    kind === 'write' && site.type === 'CallExpression' && item?.id === keyState.key.id
      ? receiverName(site)
      : [],
  );
  if (lists.length === 0) return;
  const paths = traces.map((trace) => ({ trace }));
  for (const call of unreachedBy(paths, prescan(baselineTrace.context.program).releaseCalls)) {
    const sources = ancestorsOf(call).flatMap((node) =>
      node.type === 'ForOfStatement' ? node.right : node.type === 'CallExpression' ? node.callee : [],
    );
    if (sources.some((source) => lists.some((list) => identifiersIn(source).has(list))))
      restOn('listNotFollowed', call);
  }
}
