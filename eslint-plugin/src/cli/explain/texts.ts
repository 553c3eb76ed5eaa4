/** The messages of `lockproof explain`. */
import { message } from '../../support/text.ts';
import { PLUGIN_COMMANDS } from '../shared/commands.ts';

export const catalog = {
  summary: PLUGIN_COMMANDS.explain,
  usage: {
    en: 'lockproof explain [RULE [LANGUAGE|FILE]] [options]',
    zh: 'lockproof explain [RULE [LANGUAGE|FILE]] [选项]',
  },
  about: {
    en: 'Prints why a rule exists, and correct code in TypeScript, Go, Java or Python. By default it uses the language of the project. Without a rule, it lists all rules.',
    zh: '说明规则的原因，并给出 TypeScript、Go、Java 或 Python 的正确写法。默认使用当前项目的语言。不指定规则时，列出全部规则。',
  },
  options: {},
  examples: [
    'lockproof explain',
    'lockproof explain no-blind-release',
    'lockproof explain no-blind-release go',
  ],

  presets: {
    recommended: { en: 'On by default', zh: '默认启用' },
    strict: { en: 'Added by --preset strict', zh: '--preset strict 额外启用' },
    all: { en: 'Added by --preset all', zh: '--preset all 额外启用' },
  },
  oneRule: message({
    en: (command: string) => `To see why a rule exists, and correct code, run: ${command}`,
    zh: (command) => `要查看一条规则的原因和正确写法，请运行：${command}`,
  }),
  noRule: message({
    en: (name: string, names: string) => `unknown rule ${name}; choose from ${names}`,
    zh: (name, names) => `未知规则 ${name}；可选：${names}`,
  }),
  right: { en: 'Correct code:', zh: '正确写法：' },
  more: message({
    en: (page: string) => `Details, and how to fix it by hand: ${page}`,
    zh: (page) => `详细说明和手动修复方法：${page}`,
  }),
};
