/** Intercepts node-redis 4 to 6. Pools, Clusters and Sentinels are intercepted on the connections that they delegate to. */
import { CallStack } from './call-stack.js';
import {
  formatServer,
  hasMethod,
  isPromise,
  type Batch,
  type BatchListener,
  type Endpoint,
  type Method,
  type Patches,
} from './intercept.js';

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
  const attached = new WeakSet<Client>();
  /** The user's call stack, while a pool or Cluster passes a command to a connection. */
  let delegatedFrom: CallStack | null = null;
  /** The same for a Cluster's raw commands, by their argument list. */
  const clusterStacks = new WeakMap<object, CallStack>();

  function attach(handle: Client): void {
    const connection = handle._self ?? handle;
    if (attached.has(connection)) return;
    attached.add(connection);
    let db = connection.options?.database;
    for (const [name, decode] of Object.entries(
      hasMethod(connection, 'multiExecutor') ? V4_SENDERS : SENDERS,
    )) {
      patches.wrap(
        connection,
        name,
        (original) =>
          function send(...args) {
            const result = original.apply(this, args);
            if (!isPromise(result)) return result;
            const call = decode(args);
            const select = call.commands.findLast(([command]) => /^select$/i.test(String(command)));
            if (select) db = Number(select[1]);
            const server = formatServer(connection.options?.socket ?? {}, db);
            return listener({
              ...call,
              result,
              captureStack: () =>
                delegatedFrom ?? clusterStacks.get(args[0] as object) ?? new CallStack(send),
              identifyServer: () => server,
            });
          },
      );
    }
  }

  const wrapTask =
    (task: Method, stack: CallStack): Method =>
    (connection, ...rest) => {
      attach(connection as Client);
      delegatedFrom = stack;
      try {
        return task(connection, ...rest);
      } finally {
        delegatedFrom = null;
      }
    };

  const self = client._self ?? client;
  const executor = ['execute', '_execute'].find((name) => hasMethod(self, name));
  if (executor) {
    patches.wrap(
      self,
      executor,
      (original) =>
        function execute(...args) {
          const stack = new CallStack(execute);
          return original.apply(
            this,
            args.map((arg) => (typeof arg === 'function' ? wrapTask(arg as Method, stack) : arg)),
          );
        },
    );
  }
  if ('masters' in self) {
    // In versions 4 and 5 these methods reach a node without an executor that can be wrapped.
    for (const name of ['sendCommand', 'multi', 'MULTI']) {
      patches.wrap(
        self,
        name,
        (original) =>
          function route(...args) {
            const command = args.find(Array.isArray);
            if (command) clusterStacks.set(command, new CallStack(route));
            for (const node of self.masters ?? []) if (node.client) attach(node.client);
            return original.apply(this, args);
          },
      );
    }
  } else if (!executor) attach(self);
}
