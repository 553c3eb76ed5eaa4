/** The messages of `npm run init`. */
import { join } from 'node:path';
import { message, type Localized } from '../../eslint-plugin/src/support/text.ts';
import { INSTALL_TEXTS } from '../../eslint-plugin/src/cli/install/texts.ts';

export const catalog = {
  ...INSTALL_TEXTS,
  usage: {
    en: 'Usage: npm run init -- PROJECT [--yes] [--ci] [--lang en|zh-CN]\nInstalls Lockproof from this clone into the folder PROJECT and sets it up, or upgrades it there.',
    zh: '用法：npm run init -- 项目 [--yes] [--ci] [--lang en|zh-CN]\n从这个克隆的仓库把 Lockproof 安装到项目目录并完成配置，或者升级已有的安装。',
  },
  noManifest: message({
    en: (folder: string) =>
      `There is no package.json in ${folder}. For other projects, see runtime/docs/cli.md.`,
    zh: (folder) => `${folder} 中没有 package.json。其他项目的安装方式见 runtime/docs/cli.zh-CN.md。`,
  }),
  isClone: {
    en: "That folder belongs to Lockproof's clone. Name your own project.",
    zh: '该目录属于 Lockproof 的仓库。请指定你自己的项目。',
  },
  otherSource: message({
    en: (spec: string) =>
      `This project installs Lockproof from ${spec}. Upgrade it there, or remove that dependency first.`,
    zh: (spec) => `此项目从 ${spec} 安装 Lockproof。请在那里升级，或者先移除该依赖。`,
  }),
  plan: message({
    en: (root: string, folder: string, install: string, init: string) =>
      `The plan for ${root}:\n  1. Put Lockproof's two tarballs into ${folder}/, in place of older ones.\n  2. Make the changes below, and run ${install}.\n  3. Set Lockproof up with ${init}, which shows its own changes.\n`,
    zh: (root, folder, install, init) =>
      `对 ${root} 的计划：\n  1. 把 Lockproof 的两个压缩包放入 ${folder}/，替换旧的压缩包。\n  2. 完成下面的修改，并运行 ${install}。\n  3. 用 ${init} 配置 Lockproof，它会显示自己的修改。\n`,
  }),
  oldEslint: message({
    en: (version: string) =>
      `Lockproof needs ESLint 8.57 or later, and this project has ${version}. Upgrade ESLint first. Nothing was written.`,
    zh: (version) =>
      `Lockproof 需要 ESLint 8.57 或更高版本，而此项目的版本是 ${version}。请先升级 ESLint。没有写入任何内容。`,
  }),
  pnpmDeploy: {
    en: 'If you use pnpm deploy: in pnpm 10 it cannot find these tarballs, unless you pass --legacy or set forceLegacyDeploy: true in pnpm-workspace.yaml.',
    zh: '如果你使用 pnpm deploy：在 pnpm 10 中它找不到这些压缩包，除非传入 --legacy，或在 pnpm-workspace.yaml 中设置 forceLegacyDeploy: true。',
  },
  question: { en: 'Go on?', zh: '继续吗？' },
  failed: message({
    en: (cause: string) => `${cause}\nThe install failed, so its changes were taken back.`,
    zh: (cause) => `${cause}\n安装失败，已撤销它的修改。`,
  }),
  reinstall: message({
    en: (command: string) => `The installed packages may have changed. To restore them, run: ${command}`,
    zh: (command) => `已安装的包可能有变化。要恢复它们，请运行：${command}`,
  }),
  done: message({
    en: (folder: string) => `Lockproof is installed. Commit the changes, including ${folder}/.`,
    zh: (folder) => `Lockproof 已安装。请提交这些修改，包括 ${folder}/。`,
  }),
  upgradeSteps: message({
    en: (docs: string) =>
      `An upgrade may need steps of yours, such as a review of earlier fixes. See ${join(docs, 'upgrading.md')}`,
    zh: (docs) => `升级可能还需要你完成一些步骤，例如复核以前的修复。见 ${join(docs, 'upgrading.zh-CN.md')}`,
  }),
  unconfigured: message({
    en: (folder: string, command: string) =>
      `Lockproof is installed, but not set up. Mend the cause above, and run in ${folder}: ${command}`,
    zh: (folder, command) =>
      `Lockproof 已安装，但尚未完成配置。请解决上面的问题，然后在 ${folder} 中运行：${command}`,
  }),
};

export type Texts = Localized<typeof catalog>;
