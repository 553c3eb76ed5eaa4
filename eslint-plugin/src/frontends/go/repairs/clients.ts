/** How a lock is given back with each Redis client: the right code, as data. */

export interface Client {
  /** The path of its package. */
  readonly module: RegExp;
  /** Its types that send commands. */
  readonly types: string;
  readonly hasContext: boolean;
  /** What a call brings: a value with its error, or a command that is asked for them. */
  readonly brings: 'pair' | 'command';
  /** The type that a function takes. @param redis the name of its package in the file */
  readonly type: (redis: string) => string;
  /** Runs `script` on `key`, and brings a number and an error. */
  readonly run: (redis: string, args: string) => string;
  /** The answer of a script as a number and an error. */
  readonly count: (redis: string, call: string) => string;
}

const GO_REDIS = {
  types: 'Client|ClusterClient|UniversalClient|Cmdable|Ring',
  brings: 'command',
  type: (redis) => `${redis}.Cmdable`,
  count: (_, call) => `${call}.Int()`,
} satisfies Partial<Client>;

export const CLIENTS: readonly Client[] = [
  {
    ...GO_REDIS,
    module: /^github\.com\/(?:redis\/go-redis\/v9|go-redis\/redis\/v[89])$/,
    hasContext: true,
    run: (_, args) => `client.Eval(ctx, script, []string{key}, ${args}).Int()`,
  },
  {
    ...GO_REDIS,
    module: /^github\.com\/go-redis\/redis(?:\/v7)?$/,
    hasContext: false,
    run: (_, args) => `client.Eval(script, []string{key}, ${args}).Int()`,
  },
  {
    module: /^github\.com\/gomodule\/redigo\/redis$/,
    types: 'Conn',
    hasContext: false,
    brings: 'pair',
    type: (redis) => `${redis}.Conn`,
    run: (redis, args) => `${redis}.Int(client.Do("EVAL", script, 1, key, ${args}))`,
    count: (redis, call) => `${redis}.Int(${call})`,
  },
];
