/** The messages of the runtime's install. */
import { message } from 'eslint-plugin-lockproof/text';
import { DOCKER_TEXTS } from '../cli.js';

export const catalog = {
  failed: message({
    en: (cause: string) => `The runtime was not installed. ${cause}`,
    zh: (cause) => `运行时没有安装。${cause}`,
  }),
  needsTrust: {
    en: 'An install runs code of the workspace, so it needs your trust.',
    zh: '安装依赖会运行工作区里的代码，因此需要先信任该工作区。',
  },
  isRunning: { en: 'Another install is still running.', zh: '另一个安装仍在进行。' },
  unusable: {
    en: 'This fix cannot use it: the runtime needs Node.js 20 or later, and a client that it supports.',
    zh: '这项修复用不上它：运行时需要 Node.js 20 或更高版本，以及它支持的客户端。',
  },
  unsaved: {
    en: 'Save or discard your edits to package.json first.',
    zh: '请先保存或放弃对 package.json 的修改。',
  },
  obstacles: {
    badManifest: message({
      en: (manifest: string) => `${manifest} is not valid JSON, or cannot be written.`,
      zh: (manifest) => `${manifest} 不是有效的 JSON，或者无法写入。`,
    }),
    noManager: message({
      en: (manifest: string) => `The package manager of ${manifest} is not on the editor's PATH.`,
      zh: (manifest) => `${manifest} 使用的包管理器不在编辑器的 PATH 中。`,
    }),
    uncFolder: message({
      en: (manifest: string) =>
        `Package managers cannot run in the UNC folder of ${manifest}. Map it to a drive letter, or open it with the WSL extension.`,
      zh: (manifest) =>
        `包管理器无法在 ${manifest} 所在的 UNC 文件夹中运行。请把它映射为盘符，或用 WSL 扩展打开。`,
    }),
  },
  cancelled: { en: 'You cancelled it.', zh: '安装已取消。' },
  timedOut: message({
    en: (command: string, minutes: number) => `${command} did not end within ${minutes} minutes.`,
    zh: (command, minutes) => `${command} 没有在 ${minutes} 分钟内结束。`,
  }),
  installedNothing: message({
    en: (command: string, output: string) =>
      `${command} ended without installing it. Run that command in a terminal, where it can ask questions, and try again. ${output}`,
    zh: (command, output) =>
      `${command} 已结束，但没有安装它。请先在终端中运行该命令（在那里可以回答它的提问），然后重试。${output}`,
  }),
  notRestored: message({
    en: (failure: string, files: string) => `${failure} Remove lockproof from ${files} by hand.`,
    zh: (failure, files) => `${failure} 请手动从 ${files} 中移除 lockproof。`,
  }),

  checking: { en: 'Looking for the packages that need it', zh: '正在查找需要它的包' },
  installed: message({
    en: (files: readonly string[]) => `The lockproof runtime is installed. Commit ${files.join(', ')}.`,
    zh: (files) => `lockproof 运行时已安装。请提交 ${files.join('、')}。`,
  }),
  ignoredByGit: message({
    en: (tarball: string) =>
      `Run “git add --force ${tarball}”. Git ignores that file, and a fresh checkout cannot install without it.`,
    zh: (tarball) =>
      `请运行“git add --force ${tarball}”。Git 忽略了这个文件，而新检出的代码缺少它就无法安装。`,
  }),
  staleLockFile: message({
    en: (file: string) =>
      `${file} does not list the runtime, so an install from it will fail. Update it with your package manager.`,
    zh: (file) => `${file} 中没有运行时，按它安装会失败。请用包管理器更新它。`,
  }),
  docker: DOCKER_TEXTS,
};
