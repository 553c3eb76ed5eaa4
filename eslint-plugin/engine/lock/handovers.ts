/** Finds the `return` by which a function leaves its lock to its caller, as in `if (!callback) return true`. */
import { callStack } from '../explore/call-stack.ts';
import { isSameRequest } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { Node } from '../syntax.ts';
import { listKeyUses, triesToRelease } from './uses.ts';

export interface Handover {
  readonly exit: Node;
  /** True if the request releases the key after that. */
  readonly isReleased: boolean;
}

/** The returns of one run that leave a key held to a calling function. */
export const listHandovers = (trace: Trace): Handover[] =>
  (trace.stopped || trace.plan.failingCall ? [] : trace.server.acquired).flatMap((held) => {
    const releases = listKeyUses(trace, held)
      .filter((use) => triesToRelease(use) && isSameRequest(use.command, held.acquire, trace))
      .flatMap(({ command }) => callStack(command));
    return callStack(held.acquire).flatMap((call) =>
      call.exit?.type === 'ReturnStatement' && call.caller?.fn && !releases.includes(call)
        ? { exit: call.exit, isReleased: releases.length > 0 }
        : [],
    );
  });
