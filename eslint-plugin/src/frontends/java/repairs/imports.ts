/** The imports of a Java file, and those that a repair needs, in order. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { childrenOf } from '../../syntax.js';

export interface Imports {
  /** The name of a class, which is imported if need be. @param path `java.util.UUID` */
  readonly use: (path: string) => string;
  readonly edits: () => Edit[];
}

export function importsOf(root: Syntax): Imports {
  const present = childrenOf(root).filter(
    ({ type, text }) => type === 'import_declaration' && !text.startsWith('import static'),
  );
  const added = new Set<string>();
  const has = (path: string): boolean => present.some(({ text }) => text === `import ${path};`);
  const use = (path: string): string => {
    const [, folder = '', name = ''] = /^(.*)\.(\w+)$/.exec(path) ?? [];
    if (has(path) || has(`${folder}.*`)) return name;
    const isTaken =
      present.some(({ text }) => text.endsWith(`.${name};`)) ||
      root
        .descendantsOfType('class_declaration')
        .some(({ text }) => new RegExp(`\\bclass ${name}\\b`).test(text));
    if (isTaken) return path;
    added.add(`import ${path};`);
    return name;
  };
  const edits = (): Edit[] => {
    const lines = [...added].sort();
    const last = present.at(-1) ?? childrenOf(root).find(({ type }) => type === 'package_declaration');
    if (!last) return [{ range: [0, 0], text: lines.map((line) => `${line}\n`).join('') }];
    const gap = present.length > 0 ? '\n' : '\n\n';
    return lines.map((line, index) => {
      const alike = present.filter(({ text }) => groupOf(text) === groupOf(line));
      const next = (alike.length > 0 ? alike : present).find(({ text }) => text > line);
      if (next) return { range: [next.startIndex, next.startIndex], text: `${line}\n` };
      const end = (alike.at(-1) ?? last).endIndex;
      return { range: [end, end], text: `${index === 0 ? gap : '\n'}${line}` };
    });
  };
  return { use, edits };
}

/** `import java.util` */
const groupOf = (line: string): string => line.split('.').slice(0, 2).join('.');
