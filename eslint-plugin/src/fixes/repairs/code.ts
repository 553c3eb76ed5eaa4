/** The lines that repairs print, in each language and for each client. Names that the user's code lacks are explained by the step. */
import { dialectOf, type ClientLibrary, type ScriptForm } from 'lockproof-engine/clients';
import type { CodeStyle, WrittenCommand } from '../../project/records.js';
import { isScript, languageOfFile, needsFrontend, type FrontendId } from '../../workspace/languages.js';

/** A command with a text for each operand. */
export interface Operands extends Pick<
  WrittenCommand,
  'hasCallback' | 'isAwaited' | 'isDeferred' | 'isDropped' | 'words'
> {
  /** True in a general wrapper, which leaves the answer to a failure to its caller. */
  readonly isWrapped: boolean;
  readonly client: string;
  readonly key: string;
  readonly ttl: NonNullable<WrittenCommand['ttl']>;
}

/** A release or renewal that acts only while the key holds its owner's value. */
export interface Guarded extends Operands {
  readonly role: 'release' | 'renew';
  readonly owner: string;
  /** The field of a stored JSON record that is compared. */
  readonly field: string | null;
  /** The record that a renewal writes. */
  readonly newValue: string | null;
  /** What a failure leads to. Null for the release of a hold, which may well have expired. */
  readonly onLoss: 'stepDown' | 'stopWork' | 'warn' | null;
}

export interface Code {
  /** Imports and constants, which a file needs once. */
  readonly header?: readonly string[];
  readonly lines: readonly string[];
}

export interface Writer {
  readonly newToken: (name: string) => Code;
  /** A SET with NX and a TTL, and the end of a refused request. */
  readonly acquire: (command: Operands, value: string) => Code;
  readonly guard: (command: Guarded) => Code;
  /** Runs `release` however `work` ends. */
  readonly always: (work: string, release: string) => Code;
  readonly comment: string;
}

function writeLua({ role, field, newValue, ttl }: Guarded): string[] {
  const action =
    role === 'release'
      ? "'del', KEYS[1]"
      : newValue
        ? `'set', KEYS[1], ARGV[3], '${ttl.unit === 's' ? 'EX' : 'PX'}', ARGV[2]`
        : `'${ttl.unit === 's' ? 'expire' : 'pexpire'}', KEYS[1], ARGV[2]`;
  const test = field
    ? [
        "local stored = redis.call('get', KEYS[1])",
        `if not stored or tostring(cjson.decode(stored).${field}) ~= ARGV[1] then return 0 end`,
      ]
    : ["if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end"];
  return [...test, ...(newValue ? [`redis.call(${action})`, 'return 1'] : [`return redis.call(${action})`])];
}

const scriptName = ({ role }: Guarded): string => (role === 'release' ? 'RELEASE_LOCK' : 'RENEW_LOCK');
const resultName = ({ role }: Guarded): string => (role === 'release' ? 'released' : 'renewed');

const listArguments = ({ role, owner, ttl, newValue }: Guarded): string[] =>
  role === 'release' ? [owner] : [owner, ttl.text, ...(newValue ? [newValue] : [])];

const indent = (code: string, by = '  '): string[] => code.split('\n').map((line) => by + line);

export const writeImport = (name: string, from: string, isCommonJs: boolean): string =>
  isCommonJs ? `const { ${name} } = require('${from}');` : `import { ${name} } from '${from}';`;

/** A function that takes a command's name may call `client[name]`, so the name keeps the case of the project's others. */
function writeWords(words: NonNullable<Operands['words']>, name: string, operands: string): string {
  const { before, between, after, isLowerCase } = words;
  return `${before}'${isLowerCase ? name.toLowerCase() : name}'${between}${operands}${after}`;
}

function inMilliseconds({ text, unit }: Operands['ttl']): string {
  if (unit === 'ms') return text;
  if (/^\d+$/.test(text)) return `${text}000`;
  return /^[\w.$]+$/.test(text) ? `${text} * 1000` : `(${text}) * 1000`;
}

function writeJavaScript(style: CodeStyle): Writer {
  const { hasPromises, hasScripts, hasRuntime, random, isCommonJs } = style;
  const library = style.library as ClientLibrary | null;
  const {
    script = 'count',
    spellings: [spelling] = [],
    converts,
  } = dialectOf(hasPromises ? library : 'ioredis');
  const importing = (name: string, from: string): string => writeImport(name, from, isCommonJs);
  const asText = (code: string): string =>
    /^(?:token|instanceId)$|^String\(|toString\(\)$|^JSON\.stringify\(|^['"`]/.test(code)
      ? code
      : `String(${code})`;

  const runScript = (command: Guarded): string => {
    const { client, key, words } = command;
    const name = scriptName(command);
    const values = listArguments(command)
      .map((value) => ((converts ?? !library) && !words ? value : asText(value)))
      .join(', ');
    if (words) return writeWords(words, 'EVAL', `${name}, '1', ${key}, ${values}`);
    const calls: Record<ScriptForm, string> = {
      count: `eval(${name}, 1, ${key}, ${values})`,
      object: `eval(${name}, { keys: [${key}], arguments: [${values}] })`,
      lists: `eval(${name}, [${key}], [${values}])`,
      customCommand: `customCommand(['EVAL', ${name}, '1', ${key}, ${values}])`,
      send: `send('EVAL', [${name}, '1', ${key}, ${values}])`,
    };
    return `${client}.${calls[script]}`;
  };
  const handleLoss = ({ onLoss, key }: Guarded): string =>
    onLoss === 'warn' ? `console.warn('The lock had expired:', ${key});` : `${onLoss}();`;
  /** @param call without its callback */
  const takeReply = (call: string, name: string, command: Operands, onFailure: string | null): string[] =>
    command.hasCallback || !hasPromises
      ? [
          `${call.slice(0, -1)}, (error, ${name}) => {`,
          ...(onFailure ? [`  if (error || !${name}) ${onFailure}`] : []),
          '  // …',
          '});',
        ]
      : command.isWrapped && name !== 'released'
        ? [`return Boolean(await ${call});`]
        : onFailure
          ? [`const ${name} = await ${call};`, `if (!${name}) ${onFailure}`]
          : [`${command.isDropped ? '' : `const ${name} = `}await ${call};`];

  const guardByWatch = (command: Guarded): Code => {
    const { client, key, owner, field, role, ttl, onLoss } = command;
    const stored = `await ${client}.get(${key})`;
    const seconds = ttl.unit === 's' ? ttl.text : `Math.ceil(${ttl.text} / 1000)`;
    const result = resultName(command);
    return {
      lines: [
        `const transaction = await ${client}.watch(${key});`,
        `let ${result} = false;`,
        `if (${field ? `JSON.parse((${stored}) ?? '{}').${field}` : `(${stored})`} === ${owner}) {`,
        '  await transaction.multi();',
        `  await transaction.${role === 'release' ? `del(${key})` : `expire(${key}, ${seconds})`};`,
        `  ${result} = Boolean((await transaction.exec())?.length);`,
        '} else await transaction.unwatch();',
        ...(onLoss ? [`if (!${result}) ${handleLoss(command)}`] : []),
      ],
    };
  };

  return {
    comment: '//',
    newToken(name) {
      const declared = name.includes('.') ? name : `const ${name}`;
      if (random === 'globalUuid') return { lines: [`${declared} = crypto.randomUUID();`] };
      const value = random === 'randomUUID' ? 'randomUUID()' : "randomBytes(16).toString('hex')";
      return {
        header: [importing(random, random === 'randomUUID' ? 'node:crypto' : 'crypto')],
        lines: [`${declared} = ${value};`],
      };
    },
    acquire(command, value) {
      const { client, key, ttl, words } = command;
      const unit = ttl.unit === 's' ? 'EX' : 'PX';
      const named: Partial<Record<NonNullable<typeof spelling>, string>> = {
        upper: `{ NX: true, ${unit}: ${ttl.text} }`,
        lower: `{ nx: true, ${unit.toLowerCase()}: ${ttl.text} }`,
        glide: `{ conditionalSet: 'onlyIfDoesNotExist', expiry: { type: TimeUnit.Milliseconds, count: ${inMilliseconds(ttl)} } }`,
      };
      const options = hasScripts
        ? (named[spelling ?? 'positional'] ?? `'${unit}', ${ttl.text}, 'NX'`)
        : `{ nx: true, expiration: new Date(Date.now() + ${inMilliseconds(ttl)}) }`;
      const call = words
        ? writeWords(words, 'SET', `${key}, ${value}, '${unit}', ${asText(ttl.text)}, 'NX'`)
        : `${client}.set(${key}, ${value}, ${options})`;
      return { lines: takeReply(call, 'acquired', command, 'return refuse();') };
    },
    guard(command) {
      const { client, key, owner, role, field, words, hasCallback, ttl, onLoss } = command;
      if (!hasScripts) return guardByWatch(command);
      const onFailure = onLoss && handleLoss(command);
      if (!hasRuntime || field || words || hasCallback)
        return {
          header: [[`const ${scriptName(command)} = \``, ...writeLua(command)].join('\n  ') + '`;'],
          lines: takeReply(runScript(command), resultName(command), command, onFailure),
        };
      const operands = `${client}, ${key}, ${owner}`;
      // The runtime records a lost lease by itself.
      if (role === 'release')
        return {
          header: [importing('releaseLease', 'lockproof')],
          lines: [`${command.isDropped ? '' : 'const { released } = '}await releaseLease(${operands});`],
        };
      return {
        header: [importing('renewLease', 'lockproof')],
        lines: takeReply(`renewLease(${operands}, ${inMilliseconds(ttl)})`, 'renewed', command, onFailure),
      };
    },
    always: (work, release) => ({
      lines: ['try {', ...indent(work), '} finally {', ...indent(`await ${release};`), '}'],
    }),
  };
}

const PYTHON: Writer = {
  comment: '#',
  newToken: (name) => ({ header: ['from uuid import uuid4'], lines: [`${name} = uuid4().hex`] }),
  acquire: ({ client, key, ttl, isAwaited }, value) => ({
    lines: [
      `if not ${isAwaited ? 'await ' : ''}${client}.set(${key}, ${value}, nx=True, ${ttl.unit === 's' ? 'ex' : 'px'}=${ttl.text}):`,
      '    return refuse()',
    ],
  }),
  guard(command) {
    const { client, key, isAwaited, onLoss } = command;
    const [name, result] = [scriptName(command), resultName(command)];
    const handlers = {
      warn: `logging.warning("The lock had expired: %s", ${key})`,
      stopWork: 'stop_work()',
      stepDown: 'step_down()',
    };
    return {
      header: [
        ...(onLoss === 'warn' ? ['import logging'] : []),
        [`${name} = """`, ...writeLua(command), '"""'].join('\n'),
      ],
      lines: [
        `${result} = ${isAwaited ? 'await ' : ''}${client}.eval(${name}, 1, ${key}, ${listArguments(command).join(', ')})`,
        ...(onLoss ? [`if not ${result}:`, `    ${handlers[onLoss]}`] : []),
      ],
    };
  },
  always: (work, release) => ({
    lines: ['try:', ...indent(work, '    '), 'finally:', ...indent(release, '    ')],
  }),
};

const writeGo = ({ library }: CodeStyle): Writer => ({
  comment: '//',
  newToken: (name) => ({
    header: ['import "github.com/google/uuid"'],
    lines: [`${name} := uuid.NewString()`],
  }),
  acquire: ({ client, key, ttl }, value) => ({
    lines: [
      library === 'redigo'
        ? `acquired, err := ${client}.Do("SET", ${key}, ${value}, "PX", ${inMilliseconds(ttl)}, "NX")`
        : `acquired, err := ${client}.SetNX(ctx, ${key}, ${value}, ${inMilliseconds(ttl)}*time.Millisecond).Result()`,
      `if err != nil || ${library === 'redigo' ? 'acquired == nil' : '!acquired'} {`,
      '\treturn refuse()',
      '}',
    ],
  }),
  guard(command) {
    const { client, key, onLoss } = command;
    const [name, result] = [`${command.role}Script`, resultName(command)];
    const values = listArguments(command).join(', ');
    const handler =
      onLoss === 'warn' || !onLoss
        ? `log.Printf("lock %s was not ${result}: %v", ${key}, err)`
        : `${onLoss}()`;
    // A release has to be sent even if its request was cancelled.
    const context = command.role === 'release' ? 'context.Background()' : 'ctx';
    const lines = [
      library === 'redigo'
        ? `${result}, err := redis.Int(${client}.Do("EVAL", ${name}, 1, ${key}, ${values}))`
        : `${result}, err := ${client}.Eval(${context}, ${name}, []string{${key}}, ${values}).Int()`,
      `if err != nil || ${result} == 0 {`,
      `\t${handler}`,
      '}',
    ];
    return {
      header: [[`const ${name} = \``, ...writeLua(command)].join('\n\t') + '`'],
      lines: command.isDeferred ? ['defer func() {', ...indent(lines.join('\n'), '\t'), '}()'] : lines,
    };
  },
  always: (work, release) => ({ lines: [`defer ${release}`, work] }),
});

const writeJava = ({ library }: CodeStyle): Writer => ({
  comment: '//',
  newToken: (name) => ({
    header: ['import java.util.UUID;'],
    lines: [`${name.includes('.') ? '' : 'String '}${name} = UUID.randomUUID().toString();`],
  }),
  acquire({ client, key, ttl }, value) {
    const ms = inMilliseconds(ttl);
    const options = library === 'lettuce' ? 'SetArgs.Builder' : 'SetParams.setParams()';
    const test =
      library === 'spring'
        ? `Boolean.TRUE.equals(${client.replace(/\.opsForValue\(\)$/, '')}.opsForValue().setIfAbsent(${key}, ${value}, Duration.ofMillis(${ms})))`
        : `"OK".equals(${client}.set(${key}, ${value}, ${options}.nx().px(${ms})))`;
    return { lines: [`boolean acquired = ${test};`, 'if (!acquired) return refuse();'] };
  },
  guard(command) {
    const { client, key, onLoss } = command;
    const [name, result] = [scriptName(command), resultName(command)];
    const values = listArguments(command)
      .map((value) => (value === 'token' ? value : `String.valueOf(${value})`))
      .join(', ');
    const call =
      library === 'spring'
        ? `execute(new DefaultRedisScript<>(${name}, Long.class), Collections.singletonList(${key}), ${values})`
        : library === 'lettuce'
          ? `eval(${name}, ScriptOutputType.INTEGER, new String[] {${key}}, ${values})`
          : `eval(${name}, 1, ${key}, ${values})`;
    const handler =
      onLoss === 'warn' ? `System.err.println("The lock had expired: " + ${key});` : `${onLoss}();`;
    const lua = writeLua(command).map((line) => `"${line} "`);
    return {
      header: [`private static final String ${name} =\n    ${lua.join('\n    + ')};`],
      lines: [
        `boolean ${result} = Long.valueOf(1).equals(${client.replace(/\.opsForValue\(\)$/, '')}.${call});`,
        ...(onLoss ? [`if (!${result}) ${handler}`] : []),
      ],
    };
  },
  always: (work, release) => ({
    lines: ['try {', ...indent(work, '    '), '} finally {', ...indent(`${release};`, '    '), '}'],
  }),
});

const FRONTENDS: Readonly<Record<FrontendId, (style: CodeStyle) => Writer>> = {
  go: writeGo,
  java: writeJava,
  python: () => PYTHON,
};

export function writerFor(path: string, style: CodeStyle): Writer {
  const language = languageOfFile(path);
  return needsFrontend(language) ? FRONTENDS[language](style) : writeJavaScript(style);
}

/** JavaScript and TypeScript count as one. */
export const isSameLanguage = (a: { path: string }, b: { path: string }): boolean =>
  isScript(a.path) ? isScript(b.path) : languageOfFile(a.path) === languageOfFile(b.path);
