/** What `lockproof explain` says. The rest stands in the page of the rule. */
import { message } from 'eslint-plugin-lockproof/text';

export const catalog = {
  summary: {
    en: 'tell in short what a rule is about, and show the right code',
    zh: '简短说明一条规则，并给出正确写法',
  },
  usage: { en: 'lockproof explain RULE [options]', zh: 'lockproof explain RULE [选项]' },
  about: {
    en: 'Prints the beginning of the page of a rule, from the plugin that the project has installed.',
    zh: '输出规则页面的开头，取自项目里安装的插件。',
  },
  options: {},
  examples: ['lockproof explain no-blind-release'],

  noRule: message({
    en: (name: string, names: string) => `there is no rule ${name}; there are ${names}`,
    zh: (name, names) => `没有规则 ${name}；现有：${names}`,
  }),
  right: { en: 'Right:', zh: '正确写法：' },
  more: message({
    en: (page: string) => `More, also how to repair it by hand: ${page}`,
    zh: (page) => `更多内容，包括如何手动修复：${page}`,
  }),
};
