/** Models BullMQ's and Bull's events: a job and the `completed` or `failed` listeners after it are one request. */
import { BACKGROUND } from '../interpreter/background.ts';
import { callValue } from '../interpreter/calls.ts';
import { ignoreThrown } from '../interpreter/flow.ts';
import { whenReady } from '../interpreter/promises.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { Scope } from '../interpreter/scope.ts';
import { unknown, type Function, type Primitive, type Value } from '../interpreter/values.ts';
import type { Node } from '../syntax.ts';

interface Listener {
  readonly queue: string;
  readonly event: Primitive;
  readonly fn: Function;
  readonly site: Node;
}

export const isJobEvent = (event: unknown): boolean => event === 'completed' || event === 'failed';

export class JobQueues {
  private readonly listeners: Listener[] = [];
  /** The workers and queues that have a processor. */
  private readonly active = new Set<string>();

  /** Returns undefined if the call neither starts a worker nor listens to one. */
  call(call: ExternalCall): Value | undefined {
    const { callee, self, name, args, isNew, site, scope } = call;
    const fn = args.find((arg) => arg.kind === 'function');
    if (!fn || callee.kind !== 'unknown') return undefined;
    const [event] = args;
    if (
      self &&
      this.active.has(self.id) &&
      name === 'on' &&
      event?.kind === 'constant' &&
      isJobEvent(event.value)
    ) {
      this.listeners.push({ queue: self.id, event: event.value, fn, site });
      return self;
    }
    const startsWorker = isNew
      ? callee.module === 'bullmq' && name === 'Worker'
      : callee.module === 'bull' && name === 'process';
    if (
      !startsWorker ||
      !scope.run.externals.shouldEnter(fn, scope, site) ||
      !scope.run.externals.reachesLock(fn)
    )
      return undefined;
    const queue = self ?? unknown(scope.activation.idAt(site), 'member', { name, from: args });
    this.active.add(queue.id);
    scope.run.scheduler.timer(null, false, false, () => void this.runJob(queue.id, fn, call));
    return queue;
  }

  private runJob(queue: string, processor: Function, call: ExternalCall): Value {
    const { site, scope } = call;
    const result = callValue(processor, null, [], site, scope, BACKGROUND);
    const request = result.kind === 'promise' ? result.activation : undefined;
    if (request?.fn === processor.node) request.repeat = () => this.runJob(queue, processor, call);
    // A parameter of an outside call is identified by its name.
    const [first] = processor.node.params;
    const name = first?.type === 'Identifier' ? first.name : 'options';
    const inside = request ? new Scope(scope, request) : scope;
    const job = inside.activation.receive(unknown(name, 'parameter', { name }));
    whenReady(scope.run, result, (state, value) => {
      const event = state === 'fulfilled' ? 'completed' : 'failed';
      for (const listener of this.listeners.filter((each) => each.queue === queue && each.event === event))
        ignoreThrown(() => callValue(listener.fn, null, [job, value], listener.site, inside));
    });
    return result;
  }
}
