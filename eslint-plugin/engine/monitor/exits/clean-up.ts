/**
 * Selects the calls that a `finally` waits for before it releases. If one of them fails, the rest of that block is skipped.
 *
 *     } finally {
 *       await task.onDone();
 *       await release();
 *     }
 */
import { listFallibleCalls } from '../../checkers/section/failing-work.ts';
import type { Section } from '../../checkers/section/section.ts';
import { locateEvent, sitesBelow } from '../../explore/call-stack.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { derivesFrom, type Value } from '../../interpreter/values.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { listUses, triesToRelease } from '../../lock/uses.ts';
import { ancestorsInFunction, contains, isFinallyBlock, unwrapExpression, type Node } from '../../syntax.ts';
import { isAlwaysReleasedAfter } from './certain-release.ts';

export interface CleanUp {
  readonly call: TraceEvent;
  /** The awaited call in the `finally`, which makes that call itself or through other functions. */
  readonly site: Node;
  /** True for a function of the project and for a callback. Whether a package's clean-up can fail is not known. */
  readonly isOwn: boolean;
}

export function listCleanUps(section: Section): CleanUp[] {
  const { baselineTrace, owner, release } = section;
  const { hasThreads, receivers } = baselineTrace.context;
  const blocks = (release && !hasThreads ? sitesBelow(owner, release) : [])
    .flatMap(ancestorsInFunction)
    .filter(isFinallyBlock);
  if (blocks.length === 0) return [];
  // The release of another lock fails only if Redis does, and then this one would fail too.
  const releases = baselineTrace.commands
    .filter((command) => listUses(command).some(triesToRelease))
    .flatMap(({ callStack }) => callStack);
  const isAwaitedInBlock = (site: Node): boolean =>
    blocks.some((block) => contains(block, site)) &&
    promiseUseOf(site) === 'awaited' &&
    !releases.includes(site);
  return listFallibleCalls(section).flatMap((call) => {
    const site = sitesBelow(owner, locateEvent(call)).findLast(isAwaitedInBlock);
    if (!site || isCaughtInside(site, blocks) || isAlwaysReleasedAfter(site, section)) return [];
    const mayReject = receivers.host?.mayReject(site) ?? null;
    if (mayReject === false) return [];
    return { call, site, isOwn: mayReject ?? (site !== call.site || isCallback(call, section)) };
  });
}

const isCaughtInside = (site: Node, blocks: readonly Node[]): boolean =>
  ancestorsInFunction(site).some(
    (node) =>
      node.type === 'TryStatement' &&
      !!node.handler &&
      contains(node.block, site) &&
      blocks.some((block) => contains(block, node)),
  );

/** True for a function that the request is given: `done()`, `this.hooks.after()` or `task.getHook()()`. */
function isCallback({ callee, site }: TraceEvent, { keyState: { acquire } }: Section): boolean {
  if (site.type === 'CallExpression' && unwrapExpression(site.callee).type === 'CallExpression') return true;
  return !!callee && isGiven(callee) && !(acquire.receiver && derivesFrom(callee, acquire.receiver));
}

function isGiven(value: Value): boolean {
  if (value.kind !== 'unknown') return value.kind === 'object';
  if (value.module !== null) return false;
  const { origin, from } = value;
  return origin === 'member' ? from.some(isGiven) : ['field', 'parameter', 'state'].includes(origin);
}
