/** Intercepts ioredis and iovalkey. Every command passes through `sendCommand`, including those of pipelines and MULTI. */
import type { Socket } from 'node:net';
import { CallStack } from './call-stack.ts';
import { formatServer, isPromise, Patches, type BatchListener, type Endpoint } from './intercept.ts';

interface Command {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly promise: object;
  getSlot(): number;
}

interface Client {
  readonly options?: Endpoint & { db?: number; sentinels?: unknown; enableAutoPipelining?: boolean };
  readonly condition?: { select?: number } | null;
  readonly stream?: Socket;
  /** On a Cluster: the `host:port` of each slot's nodes, primary first. */
  readonly slots?: readonly (readonly string[] | undefined)[];
}

export function interceptIoredis(client: Client, patches: Patches, listener: BatchListener): void {
  // The offline queue sends a command a second time, with the same promise.
  const seen = new WeakSet<object>();
  const stacks = captureAutoPipelineStacks(client, patches);
  const transaction = new Transaction();
  patches.wrap(client, 'sendCommand', (args, proceed, wrapper) => {
    const command = args[0] as Command;
    const isRepeat = seen.has(command.promise);
    seen.add(command.promise);
    const result = proceed(args);
    if (isRepeat || !isPromise(result)) return result;
    const executed = transaction.add(command);
    const [first] = executed;
    if (!first) return result;
    return listener({
      commands: executed.map((each) => [each.name, ...each.args]),
      result,
      toReplies: (reply) => (first === command ? [reply] : reply),
      captureStack: () => stacks.get(command) ?? new CallStack(wrapper),
      identifyServer: () => identifyServer(client, first),
    });
  });
}

class Transaction {
  #queued: Command[] | null = null;

  /** Returns the commands that Redis executes on receiving this one. */
  add(command: Command): Command[] {
    const queued = this.#queued;
    const name = command.name.toLowerCase();
    if (['multi', 'exec', 'discard'].includes(name)) {
      this.#queued = name === 'multi' ? [] : null;
      return name === 'exec' ? (queued ?? []) : [];
    }
    queued?.push(command);
    return queued ? [] : [command];
  }
}

/** Auto-pipelining sends on a later tick, so the caller is on the stack only while the command is queued. */
function captureAutoPipelineStacks(client: Client, patches: Patches): WeakMap<object, CallStack> {
  const stacks = new WeakMap<object, CallStack>();
  if (!client.options?.enableAutoPipelining) return stacks;
  patches.wrap(client, 'pipeline', (args, createPipeline) => {
    const pipeline = createPipeline(args) as object;
    new Patches().wrap(pipeline, 'sendCommand', ([command], enqueue, wrapper) => {
      stacks.set(command as object, new CallStack(wrapper));
      return enqueue([command]);
    });
    return pipeline;
  });
  return stacks;
}

function identifyServer({ options = {}, condition, stream, slots }: Client, command: Command): string {
  if (slots) {
    const [, host, port] = /^(.*):(\d+)$/.exec(slots[command.getSlot()]?.[0] ?? '') ?? [];
    return formatServer({ host, port });
  }
  const endpoint = options.sentinels ? { host: stream?.remoteAddress, port: stream?.remotePort } : options;
  return formatServer(endpoint, condition?.select ?? options.db);
}
