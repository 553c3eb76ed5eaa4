/** Fits a page of the manual to a package that holds only part of the repository. */
import { posix } from 'node:path';

const FENCED_CODE = /(^```[^]*?^```$)/m;
const LINK = /( \| )?(!?)\[((?:[^[\]]|\[[^\]]*\])*)\]\(([^)\s]+)\)/g;
const LANGUAGE_LINE = /^\[?(?:English\b|简体中文)/;

/** A link to a file that is not packed becomes its text. A picture, or an entry of the line under the title, is dropped. */
export function removeDeadLinks(page: string, text: string, packedFiles: readonly string[]): string {
  function isReachable(target: string): boolean {
    const [path = ''] = target.split('#');
    if (path === '' || URL.canParse(path)) return true;
    const file = posix.join(posix.dirname(page), decodeURIComponent(path)).replace(/\/$/, '');
    return packedFiles.some((packed) => packed === file || packed.startsWith(`${file}/`));
  }

  function unlinkLine(line: string): string {
    const unlinked = line.replace(
      LINK,
      (link, separator: string | undefined, picture: string, label: string, target: string) => {
        if (isReachable(target)) return link;
        if (LANGUAGE_LINE.test(line)) return '';
        return (separator ?? '') + (picture ? '' : label);
      },
    );
    // The page's own language, with no other to choose.
    return unlinked !== line && unlinked === 'English' ? '' : unlinked;
  }

  return text
    .split(FENCED_CODE)
    .map((part, index) => (index % 2 === 1 ? part : part.split('\n').map(unlinkLine).join('\n')))
    .join('');
}
