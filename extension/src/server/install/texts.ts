/** The messages of the runtime's install. */
import { message } from '../../../../eslint-plugin/src/support/text.ts';
import { MIN_NODE_MAJOR } from '../../../../eslint-plugin/src/api/internal.ts';
import { DOCKER_TEXTS, INSTALL_TEXTS } from '../cli.ts';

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
    en: `This fix cannot use it: the runtime needs Node.js ${MIN_NODE_MAJOR} or later, and a client that it supports.`,
    zh: `这项修复用不上它：运行时需要 Node.js ${MIN_NODE_MAJOR} 或更高版本，以及它支持的客户端。`,
  },
  unsaved: {
    en: 'Save or discard your edits to package.json first.',
    zh: '请先保存或放弃对 package.json 的修改。',
  },
  ...INSTALL_TEXTS,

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
