/** Writes `client.ts` and `store.ts`: the connection of a generated application, and the wrapper through which it sends commands. */

export const CLIENTS = {
  ioredis: {
    import: "import { Redis } from 'ioredis';",
    type: 'Redis',
    connect: 'new Redis(process.env.REDIS_URL!)',
    open: '',
    close: 'disconnect',
    hget: 'hget',
    replyError: "import { ReplyError } from 'ioredis';",
    ifAbsent: (seconds: string) => `'EX', ${seconds}, 'NX'`,
    ifPresent: "'EX', 600, 'XX'",
    script: (...operands: string[]) => `1, key, ${operands.join(', ')}`,
  },
  'node-redis': {
    import: "import { createClient } from 'redis';",
    type: 'ReturnType<typeof createClient>',
    connect: 'createClient({ url: process.env.REDIS_URL })',
    open: 'connect',
    close: 'destroy',
    hget: 'hGet',
    replyError: "import { ErrorReply as ReplyError } from 'redis';",
    ifAbsent: (seconds: string) => `{ NX: true, EX: ${seconds} }`,
    ifPresent: '{ XX: true, EX: 600 }',
    script: (...operands: string[]) => `{ keys: [key], arguments: [${operands.join(', ')}] }`,
  },
};

export type Dialect = (typeof CLIENTS)[keyof typeof CLIENTS];

export const writeClient = (dialect: Dialect): string => `${dialect.import}

export const client = ${dialect.connect};
${dialect.open && `void client.${dialect.open}();`}`;

export interface Method {
  readonly parameters: string;
  readonly body: string;
  readonly decorator?: string;
}

export interface Store {
  /** Imports and declarations. */
  readonly head?: string;
  /** What follows the name of the class. */
  readonly heritage?: string;
  readonly fields?: string;
  /** Replace or add to the usual ones. */
  readonly methods?: Readonly<Record<string, Method>>;
  /** Exports `store`, given the class. */
  readonly instance?: string;
}

export const FORMS = ['class', 'object', 'functions'] as const;
export type Form = (typeof FORMS)[number];

/** `key` is the expression for the key with its prefix. */
export const usualMethods = (dialect: Dialect, key: string) =>
  ({
    add: {
      parameters: 'key: string, value: string, seconds: number',
      body: `return client.set(${key}, value, ${dialect.ifAbsent('seconds')});`,
    },
    get: { parameters: 'key: string', body: `return client.get(${key});` },
    expire: { parameters: 'key: string, seconds: number', body: `await client.expire(${key}, seconds);` },
    del: { parameters: 'key: string', body: `await client.del(${key});` },
  }) satisfies Store['methods'];

export function writeStore(form: Form, store: Store): string {
  const { head = '', heritage = '', fields = '', methods = {} } = store;
  const { instance = 'export const store = new RedisStore();' } = store;
  const list = (keyword: string, end = ''): string =>
    Object.entries(methods)
      .map(([name, { parameters, body, decorator = '' }]) =>
        [decorator, `${keyword} ${name}(${parameters}) {`, body, `}${end}`].filter(Boolean).join('\n'),
      )
      .join('\n');
  const declarations = {
    class: `export class RedisStore${heritage} {\n${fields}\n${list('async')}\n}\n${instance}`,
    object: `export const store = {\n${list('async', ',')}\n};`,
    functions: list('export async function'),
  };
  return `import { client } from './client.js';\n${head}\n${declarations[form]}`;
}
