/** The messages of `lockproof report`. */
import { message } from '../../support/text.ts';
import { catalog as check } from '../check/texts.ts';
import { PLUGIN_COMMANDS } from '../shared/commands.ts';

export const catalog = {
  summary: PLUGIN_COMMANDS.report,
  usage: { en: 'lockproof report FILE:LINE [options]', zh: 'lockproof report FILE:LINE [选项]' },
  about: {
    en: 'Prints the functions of the lock on this line, without comments, and the finding. Words that belong neither to the language nor to locking are replaced, and so are addresses, passwords and long numbers. Nothing is sent anywhere.',
    zh: '输出这一行的锁涉及的函数（不含注释）和问题说明。与编程语言和锁无关的单词，以及地址、密码和长数字都会被替换。不会发送任何内容。',
  },
  options: { 'no-eslint-config': check.options['no-eslint-config'] },
  examples: ['lockproof report src/lock.js:10'],

  place: { en: 'place, such as src/lock.js:10', zh: '位置，例如 src/lock.js:10' },
  notRead: message({
    en: (file: string, reason: string) => `${file} cannot be analysed: ${reason}`,
    zh: (file, reason) => `无法分析 ${file}：${reason}`,
  }),
  nothingThere: message({
    en: (line: number) => `line ${line} has no code`,
    zh: (line) => `第 ${line} 行没有代码`,
  }),
  silent: { en: 'No rule reports anything here.', zh: '这里没有规则报告问题。' },
  notReproduced: {
    en: 'The excerpt does not reproduce the finding, which depends on a replaced name or on another file. Please add what is missing.',
    zh: '这段代码无法复现该问题：它依赖某个被替换的名称或其他文件，请手动补充。',
  },
  next: {
    en: 'Check it for private data, then paste it into a false-alarm issue in the repository that you installed Lockproof from. Name your Redis client, and say why the code is right.',
    zh: '请确认其中没有敏感信息，再到你安装 Lockproof 所用的仓库提交误报 issue，并注明 Redis 客户端以及代码正确的理由。',
  },
};
