/** Which package runs a command line. */

/** The commands that need the analyser, with their summaries, in the order of the help. The runtime runs the others. */
export const PLUGIN_COMMANDS = {
  init: { en: 'configure Lockproof, and run the first check', zh: '配置 Lockproof，并执行首次检查' },
  check: { en: 'find wrong Redis locks, and fix them', zh: '查找并修复错误的 Redis 锁' },
  explain: { en: 'explain a rule, and show correct code', zh: '说明一条规则，并给出正确写法' },
  report: {
    en: 'print anonymised code around a finding, to report a false alarm',
    zh: '输出脱敏后的相关代码，用于反馈误报',
  },
};

export type PluginCommand = keyof typeof PLUGIN_COMMANDS;

export const isPluginCommand = (name: string): name is PluginCommand => Object.hasOwn(PLUGIN_COMMANDS, name);

/** Separates the command's name from its arguments. `--lang` may precede it. */
export function splitArguments(args: readonly string[]): { name: string; rest: string[] } {
  const start = args[0] === '--lang' ? 2 : args[0]?.startsWith('--lang=') ? 1 : 0;
  const [name = '--help', ...rest] = args.slice(start);
  return { name, rest };
}
