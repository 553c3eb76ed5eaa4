/** What `lockproof check --help` prints. */
import { PLUGIN_COMMANDS } from '../shared/commands.ts';

export const help = {
  summary: PLUGIN_COMMANDS.check,
  usage: { en: 'lockproof check [PATH…] [options]', zh: 'lockproof check [PATH…] [选项]' },
  about: {
    en: 'Checks the JavaScript, TypeScript, Go, Java, Python and Lua files in this folder, or in the given paths and globs. It needs no configuration, and honours lockproof.config.json and the Lockproof settings of your ESLint configuration.',
    zh: '检查当前目录（或指定的路径、glob）中的 JavaScript、TypeScript、Go、Java、Python 和 Lua 文件。无需配置；如果有 lockproof.config.json，或 ESLint 配置里有 Lockproof 设置，则按其执行。',
  },
  options: {
    fix: { en: 'apply the safe fixes', zh: '应用安全的修复' },
    'fix-dry-run': {
      en: 'print what --fix would change, as a patch',
      zh: '以补丁形式显示 --fix 的修改，不写文件',
    },
    'unsafe-fixes': {
      en: 'with --fix or --fix-dry-run: include the unsafe fixes, and list what to review',
      zh: '配合 --fix 或 --fix-dry-run：包含不安全修复，并列出需要复核的内容',
    },
    locks: {
      en: 'list every lock with its key, TTL, uses, verdict and the reasons for it',
      zh: '列出每把锁的键、TTL、使用位置、结论及其依据',
    },
    since: {
      en: 'check only what changed since this branch left the git ref',
      zh: '只检查当前分支从该 git 引用分出后的改动',
    },
    exclude: {
      en: 'skip paths, in .gitignore syntax; repeatable',
      zh: '排除路径，语法同 .gitignore；可多次指定',
    },
    languages: {
      en: 'what to read beside JavaScript, TypeScript and Lua; all by default',
      zh: '除 JavaScript、TypeScript 和 Lua 之外检查哪些语言；默认全部',
    },
    preset: { en: 'which rules to use; recommended by default', zh: '使用哪组规则；默认 recommended' },
    rule: {
      en: 'run only this rule, even if the preset lacks it; repeatable',
      zh: '只运行这条规则，不论它属于哪个预设；可多次指定',
    },
    'no-eslint-config': {
      en: 'run no code of the project, not even its ESLint configuration',
      zh: '不执行项目的任何代码，包括 ESLint 配置',
    },
    'fail-on': {
      en: 'the lowest level that gives exit code 1; warning by default',
      zh: '达到哪个级别时退出码为 1；默认 warning',
    },
    format: {
      en: 'text; agent: one line per finding; github: annotations; json; sarif: code scanning; gitlab: Code Quality',
      zh: 'text；agent：每个问题一行；github：注解；json；sarif：代码扫描；gitlab：Code Quality',
    },
    'output-file': {
      en: 'write the format to FILE, and print the usual text',
      zh: '把所选格式写入 FILE，终端照常输出文本',
    },
    baseline: {
      en: 'report only findings that are not in FILE',
      zh: '只报告 FILE 中没有的问题',
    },
    'no-baseline': {
      en: 'also report the findings in the baseline that lockproof.config.json names',
      zh: '同时报告 lockproof.config.json 所指基线中的问题',
    },
    'prune-baseline': {
      en: 'remove from the baseline what no longer occurs; never add to it',
      zh: '从基线中删除已不再出现的记录，不会添加任何记录',
    },
    'update-baseline': {
      en: 'record the baseline, so that it accepts all current findings',
      zh: '记录基线，使它接受当前的全部问题',
    },
    'no-cache': {
      en: 'neither read nor store the results of earlier runs',
      zh: '不读取也不保存以往运行的结果',
    },
    threads: {
      en: 'the number of threads; by default only long runs use several',
      zh: '线程数；默认只在耗时较长时启用多线程',
    },
  },
  examples: [
    'lockproof check',
    'lockproof check src --fix',
    'lockproof check --locks',
    'lockproof check --since origin/main --format github',
    'lockproof check --format sarif --output-file lockproof.sarif',
  ],
};
