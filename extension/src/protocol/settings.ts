/**
 * All settings under `lockproof.*`, with their defaults and texts. The manifest, its texts in both languages and the tables of the
 * READMEs are written from here by `npm run generate`.
 */
import type { Text } from '../../../eslint-plugin/src/support/text.ts';

export type Level = 'off' | 'hint' | 'info' | 'warning' | 'error';

/** The configuration section `lockproof`. */
export type Settings = { readonly [Name in keyof typeof SETTINGS]: ValueOf<(typeof SETTINGS)[Name]> };

type ValueOf<Row extends Setting> = Row extends { choices: object } ? keyof Row['choices'] : Row['default'];

export interface Setting {
  readonly default: unknown;
  readonly description: Text;
  /** The allowed values, with their descriptions. */
  readonly choices?: Readonly<Record<string, Text>>;
  /** Additions to the JSON schema that the default implies. */
  readonly schema?: Readonly<Record<string, unknown>>;
  /** The workspace's own value counts only once the user trusts the workspace. */
  readonly restricted?: true;
}

/** The editor's levels, and ESLint's spellings of three of them. */
export const LEVELS: ReadonlyMap<number | string, Level> = new Map<number | string, Level>([
  ['off', 'off'],
  ['hint', 'hint'],
  ['info', 'info'],
  ['warning', 'warning'],
  ['error', 'error'],
  ['warn', 'warning'],
  [0, 'off'],
  [1, 'warning'],
  [2, 'error'],
]);
const NO_RULES: Readonly<Record<string, Level>> = {};

/** Names, or `{ name, key, token }` with the positions of two arguments. */
const FUNCTIONS = { type: 'array', items: { type: ['string', 'object'] } };

export const SETTINGS = {
  enable: {
    default: true,
    description: { en: 'Look for wrong Redis locks.', zh: '检查错误的 Redis 锁。' },
  },
  run: {
    default: 'onType',
    description: { en: 'When to check a file.', zh: '何时检查文件。' },
    choices: {
      onType: { en: 'While you type.', zh: '输入时检查。' },
      onSave: {
        en: 'When you open or save it, and when an edit ends a finding.',
        zh: '打开、保存，以及修改消除了某个问题时检查。',
      },
    },
  },
  config: {
    default: 'recommended',
    description: { en: 'Which rules are on.', zh: '启用哪些规则。' },
    choices: {
      recommended: { en: 'Mistakes that lose or steal a lock.', zh: '会丢锁或误删他人锁的错误。' },
      strict: {
        en: 'Also likely locks, tokens in logs and writes without a guard.',
        zh: '还包括疑似的锁、写进日志的令牌和没有防护的写入。',
      },
      all: { en: 'Every rule.', zh: '所有规则。' },
    },
  },
  rules: {
    default: NO_RULES,
    description: {
      en: 'The level of single rules, such as `"lockproof/no-guessed-ttl": "warning"`. The levels `0`, `1`, `2` and `"warn"` mean the same as in ESLint.',
      zh: '单独设置某条规则的级别，例如 `"lockproof/no-guessed-ttl": "warning"`。级别 `0`、`1`、`2` 和 `"warn"` 的含义与 ESLint 相同。',
    },
    schema: { additionalProperties: { enum: [...LEVELS.keys()] } },
  },
  useEslintConfig: {
    default: true,
    restricted: true,
    description: {
      en: 'If your ESLint configuration uses `eslint-plugin-lockproof`, take the levels of its rules from there. This runs your configuration, so it needs a trusted workspace.',
      zh: '如果 ESLint 配置里用了 `eslint-plugin-lockproof`，就采用那里的规则级别。这会运行你的配置文件，所以只在受信任的工作区生效。',
    },
  },
  clients: {
    default: [] as readonly string[],
    description: {
      en: 'More names that stand for a Redis client in your code, such as `db`.',
      zh: '代码中代表 Redis 客户端的其他名称，例如 `db`。',
    },
    schema: { items: { type: 'string' } },
  },
  wrappers: {
    default: {},
    description: {
      en: 'Functions of your own lock helper: `{ "acquire": ["locks.tryLock"], "release": ["locks.unlock"], "renew": [] }`.',
      zh: '你自己封装的加锁函数：`{ "acquire": ["locks.tryLock"], "release": ["locks.unlock"], "renew": [] }`。',
    },
    schema: {
      additionalProperties: false,
      properties: { acquire: FUNCTIONS, release: FUNCTIONS, renew: FUNCTIONS },
    },
  },
  ignoreKeys: {
    default: [] as readonly string[],
    description: {
      en: 'Skip Redis keys that contain one of these strings.',
      zh: '跳过包含其中任一字符串的 Redis 键。',
    },
    schema: { items: { type: 'string' } },
  },
  lockKeys: {
    default: [] as readonly string[],
    description: {
      en: 'Treat Redis keys that contain one of these strings as locks.',
      zh: '把包含其中任一字符串的 Redis 键视为锁。',
    },
    schema: { items: { type: 'string' } },
  },
  tests: {
    default: false,
    description: { en: 'Check test files, too.', zh: '也检查测试文件。' },
  },
  go: {
    default: true,
    description: { en: 'Check Go files, too.', zh: '也检查 Go 文件。' },
  },
  java: {
    default: true,
    description: { en: 'Check Java files, too.', zh: '也检查 Java 文件。' },
  },
  python: {
    default: true,
    description: { en: 'Check Python files, too.', zh: '也检查 Python 文件。' },
  },
} satisfies Record<string, Setting>;

/** The settings of an editor that configures nothing. */
export const DEFAULT_SETTINGS = Object.fromEntries(
  Object.entries(SETTINGS).map(([name, setting]) => [name, setting.default]),
) as Settings;
