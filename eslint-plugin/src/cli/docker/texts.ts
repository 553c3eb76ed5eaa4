/** The warning for each kind of `DockerFault`, as `init` and the editor show it. */
import { message } from '../../support/text.ts';

export const DOCKER_TEXTS = {
  copy: message({
    en: (place: string, line: string) =>
      `${place} installs the dependencies without Lockproof's tarball. Add “${line}” above that line.`,
    zh: (place, line) => `${place} 安装依赖时缺少 Lockproof 的压缩包。请在这一行上方添加“${line}”。`,
  }),
  ignored: message({
    en: (place: string, line: string) =>
      `${place} keeps Lockproof's tarball out of the Docker build. Add “${line}” at the end of that file.`,
    zh: (place, line) =>
      `${place} 把 Lockproof 的压缩包排除在 Docker 构建之外。请在该文件末尾添加“${line}”。`,
  }),
  outside: message({
    en: (place: string, tarball: string) =>
      `${place} installs the dependencies, but ${tarball} is outside its build context. Build from a folder that contains it, and copy it above that line.`,
    zh: (place, tarball) =>
      `${place} 会安装依赖，但 ${tarball} 不在它的构建上下文中。请从包含该文件的文件夹构建，并在这一行上方复制它。`,
  }),
};
