/** The live tools' messages in each language. Every tool keeps its catalog beside its code. */
import { catalog as doctor } from './doctor/texts.ts';
import { catalog as initTest } from './init-test/texts.ts';
import { catalog as prove } from './prove/texts.ts';
import { COMMON_CATALOG, localize, message, PLUGIN_COMMANDS, type Localized } from './shared.ts';
import { catalog as ttl } from './ttl/texts.ts';
import { catalog as watch } from './watch/texts.ts';

const catalog = {
  ...COMMON_CATALOG,
  prove,
  'init-test': initTest,
  ttl,
  doctor,
  watch,
  pluginCommands: PLUGIN_COMMANDS,
  commands: { en: 'Commands', zh: '命令' },
  liveTools: { en: 'Tools for a running Redis', zh: '用于运行中的 Redis 的工具' },
  more: message({
    en: (command: string) => `${command} shows its options.`,
    zh: (command) => `${command} 显示每个命令的详细说明。`,
  }),

  reads: { en: 'reads', zh: '读取' },
  server: 'Redis',
  keys: { en: 'keys', zh: '键' },
  keysRemoved: message({
    en: (prefix: string) => `only ${prefix}…, removed at the end`,
    zh: (prefix) => `只写入 ${prefix}…，结束时删除`,
  }),

  wrongArg: message({
    en: (text: string) =>
      `--arg needs the name of a parameter and its value, as in --arg date=2026-01-01, not ${text}`,
    zh: (text) => `--arg 需要参数名和值，例如 --arg date=2026-01-01，而不是 ${text}`,
  }),
  missingPackage: message({
    en: (name: string, guide: string) =>
      `${name} is not installed, or is too old. Install it from its tarball: see ${guide}`,
    zh: (name, guide) => `未安装 ${name}，或版本过旧。请用 tarball 安装，见 ${guide}`,
  }),
  noAddress: message({
    en: (option: string) => `${option} needs the address of a Redis server, such as redis://127.0.0.1:6379`,
    zh: (option) => `${option} 需要 Redis 服务器的地址，例如 redis://127.0.0.1:6379`,
  }),
};

export type Texts = Localized<typeof catalog>;

export const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };
