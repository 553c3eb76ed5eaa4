/** Intercepts node-redis 4 to 6. Pools, Clusters and Sentinels are intercepted on the connections that they delegate to. */
import { CallStack } from './call-stack.ts';
import {
  formatServer,
  hasMethod,
  isPromise,
  type Batch,
  type BatchListener,
  type Endpoint,
  type Method,
  type Patches,
} from './intercept.ts';

interface Client {
  /** From version 5 on, users hold an object that inherits from the real client. */
  readonly _self?: Client;
  readonly options?: { socket?: Endpoint; database?: number };
  readonly masters?: readonly { client?: Client }[];
}

type CallDecoder = (args: readonly unknown[]) => Pick<Batch, 'commands' | 'toReplies'>;

const single = (command: unknown): ReturnType<CallDecoder> => ({
  commands: Array.isArray(command) ? [command] : [],
  toReplies: (reply) => [reply],
});

const decodeQueue: CallDecoder = ([queue]) => ({
  commands: (queue as { args: unknown[] }[]).map(({ args }) => args),
  toReplies: (replies) => replies,
});

const SENDERS: Readonly<Record<string, CallDecoder>> = {
  sendCommand: ([command]) => single(command),
  _executeMulti: decodeQueue,
  _executePipeline: decodeQueue,
};

/** `{ NX: true, PX: 100 }` is sent as `NX PX 100`, and the `{ keys }` of a script with their count. */
function flattenArgument(arg: unknown): unknown[] {
  if (Array.isArray(arg)) return arg;
  if (typeof arg !== 'object' || arg === null || Buffer.isBuffer(arg)) return [arg];
  if ('keys' in arg && Array.isArray(arg.keys)) return [arg.keys.length, ...flattenArgument(arg.keys)];
  return Object.entries(arg).flatMap(([name, value]: [string, unknown]) => {
    if (value === undefined || value === false) return [];
    return value === true ? [name] : [name, value];
  });
}

/** Version 4 sends typed commands through a private method, so each is wrapped by name. */
const V4_SENDERS: Readonly<Record<string, CallDecoder>> = {
  ...SENDERS,
  ...Object.fromEntries(
    'set setNX setEx pSetEx getSet del unlink getDel expire pExpire expireAt pExpireAt persist eval evalSha select'
      .split(' ')
      .flatMap((name) => [name, name.toUpperCase()])
      .map((name): [string, CallDecoder] => [
        name,
        (args) => single([name, ...args.flatMap(flattenArgument)]),
      ]),
  ),
  // A chain id marks a transaction, whose result ends with the reply to EXEC.
  multiExecutor: ([queue, , chainId]) => ({
    ...decodeQueue([queue]),
    toReplies: (result) => (chainId ? (result as unknown[]).at(-1) : result),
  }),
};

export function interceptNodeRedis(client: Client, patches: Patches, listener: BatchListener): void {
  const self = client._self ?? client;
  const interceptor = new Interceptor(patches, listener);
  const executor = ['execute', '_execute'].find((name) => hasMethod(self, name));
  if (executor) interceptor.attachExecutor(self, executor);
  if ('masters' in self) interceptor.attachCluster(self);
  else if (!executor) interceptor.attachConnection(self);
}

class Interceptor {
  readonly #patches: Patches;
  readonly #listener: BatchListener;
  readonly #attached = new WeakSet<Client>();
  /** The user's call stack, while an executor passes a command to a connection. */
  #delegatedFrom: CallStack | null = null;
  /** The user's call stacks of a Cluster's raw commands, by their argument list. */
  readonly #clusterStacks = new WeakMap<object, CallStack>();

  constructor(patches: Patches, listener: BatchListener) {
    this.#patches = patches;
    this.#listener = listener;
  }

  attachConnection(handle: Client): void {
    const connection = handle._self ?? handle;
    if (this.#attached.has(connection)) return;
    this.#attached.add(connection);
    let db = connection.options?.database;
    const senders = hasMethod(connection, 'multiExecutor') ? V4_SENDERS : SENDERS;
    for (const [name, decode] of Object.entries(senders)) {
      this.#patches.wrap(connection, name, (args, proceed, wrapper) => {
        const result = proceed(args);
        if (!isPromise(result)) return result;
        const call = decode(args);
        const select = call.commands.findLast(([command]) => /^select$/i.test(String(command)));
        if (select) db = Number(select[1]);
        const server = formatServer(connection.options?.socket ?? {}, db);
        const stack = this.#delegatedFrom ?? this.#clusterStacks.get(call.commands[0] ?? []);
        const captureStack = (): CallStack => stack ?? new CallStack(wrapper);
        return this.#listener({ ...call, result, captureStack, identifyServer: () => server });
      });
    }
  }

  /** An executor picks a connection and passes it to the task among its arguments. */
  attachExecutor(client: Client, name: string): void {
    this.#mapArguments(client, name, (args, stack) =>
      mapFunctions(args, (task) => this.#wrapTask(task, stack)),
    );
  }

  attachCluster(cluster: Client): void {
    // Version 6 splits multi-key commands such as DEL asynchronously, and creates one task per shard.
    this.#mapArguments(cluster, '_executeWithPolicies', (args, stack) =>
      mapFunctions(args, (createTask) => (part) => this.#wrapTask(createTask(part) as Method, stack)),
    );
    // In versions 4 and 5 these methods reach a node without an executor that can be wrapped.
    for (const name of ['sendCommand', 'multi', 'MULTI']) {
      this.#mapArguments(cluster, name, (args, stack) => {
        const command = args.find(Array.isArray);
        if (command) this.#clusterStacks.set(command, stack);
        for (const { client } of cluster.masters ?? []) if (client) this.attachConnection(client);
        return args;
      });
    }
  }

  #mapArguments(client: Client, name: string, map: (args: unknown[], stack: CallStack) => unknown[]): void {
    this.#patches.wrap(client, name, (args, proceed, wrapper) => proceed(map(args, new CallStack(wrapper))));
  }

  #wrapTask(task: Method, stack: CallStack): Method {
    return (connection, ...rest) => {
      this.attachConnection(connection as Client);
      this.#delegatedFrom = stack;
      try {
        return task(connection, ...rest);
      } finally {
        this.#delegatedFrom = null;
      }
    };
  }
}

const mapFunctions = (args: readonly unknown[], map: (fn: Method) => Method): unknown[] =>
  args.map((arg) => (typeof arg === 'function' ? map(arg as Method) : arg));
