/** Recognises calls that a program starts side by side, and the loop that it starts only once. */
import { callStack } from '../../../explore/call-stack.ts';
import type { Activation } from '../../../interpreter/scope.ts';
import type { Command } from '../../../models/redis/server.ts';
import { ancestorsOf, contains, someOwnNode, type Node } from '../../../syntax.ts';
import { sitesDeeperThan } from '../../closed-functions.ts';
import { isStartedSideBySide } from './references.ts';
import { isOpenLoop } from './schedulers.ts';

/** True if the program itself starts several of the calls that lead to this acquire at a time. */
export const runsInPool = (acquire: Command): boolean =>
  callStack(acquire).some(({ fn, module }) => fn && isStartedSideBySide(fn, module.program));

/** `while (running) { acquire; work; release }` is started once in a process. A loop that ends after the work only retries the acquire. */
export function isMainLoop(acquire: Command, release: Command, call: Activation): boolean {
  const loops = sitesDeeperThan(call, acquire).flatMap(ancestorsOf).filter(isOpenLoop);
  return loops
    .filter((loop) => !someOwnNode(loop, (node) => node.type === 'ReturnStatement' && !!node.argument))
    .some((loop) =>
      sitesDeeperThan(call, release).some((site) => contains(loop, site) && !breaksAfter(site, loop)),
    );
}

const breaksAfter = (site: Node, loop: Node): boolean =>
  ancestorsOf(site).some(
    (block) =>
      block.type === 'BlockStatement' &&
      contains(loop, block) &&
      /^(?:Break|Return)Statement$/.test(block.body.at(-1)?.type ?? ''),
  );
