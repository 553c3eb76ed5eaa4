/** The imports of a Python file, and those that a repair needs, in the order of isort. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { childrenOf } from '../../syntax.js';
import { CLIENT_PACKAGE } from '../clients.js';

export interface Imports {
  /** The name of a module, which is imported if need be. */
  readonly module: (name: string) => string;
  /** What a name of a module is called here: `uuid.uuid4`, `uuid4`. */
  readonly named: (name: string, module: string) => string;
  readonly edits: () => Edit[];
}

export function importsOf(root: Syntax): Imports {
  const { text } = root;
  const added = new Set<string>();
  const has = (line: RegExp): boolean => line.test(text);
  const hasModule = (name: string): boolean =>
    has(new RegExp(`^import (?:[\\w., ]+, )?${name}\\b(?! as)`, 'm'));
  return {
    module: (name) => {
      if (!hasModule(name)) added.add(`import ${name}`);
      return name;
    },
    named: (name, module) => {
      if (hasModule(module)) return `${module}.${name}`;
      if (!has(new RegExp(`^from ${module} import (?:[^\\n]*[ ,(])?${name}\\b(?! as)`, 'm')))
        added.add(`from ${module} import ${name}`);
      return name;
    },
    edits: () => addedTo(root, [...added].sort(inOrder)),
  };
}

/** `import` before `from`, then by name. */
const rankOf = (line: string): string => line.replace(/^import /, '0').replace(/^from /, '1');
const inOrder = (a: string, b: string): number => (rankOf(a) < rankOf(b) ? -1 : 1);

function addedTo(root: Syntax, lines: readonly string[]): Edit[] {
  const top = childrenOf(root);
  const imports = top.filter(({ type }) => /^import_(?:from_)?statement$/.test(type));
  const end = imports.findIndex(({ endPosition }, index) => {
    const below = imports[index + 1];
    return !below || below.startPosition.row > endPosition.row + 1;
  });
  const group = imports.slice(0, end + 1);
  const at = (index: number, text: string): Edit => ({ range: [index, index], text });
  const [first] = group;
  // Packages of others stand in a group of their own.
  if (!first || CLIENT_PACKAGE.test(first.text.split(' ')[1] ?? '')) {
    const isNote = ({ type, text }: Syntax): boolean =>
      type === 'future_import_statement' || (type === 'expression_statement' && /^[ru]*["']/i.test(text));
    const start = top.find((one) => !isNote(one))?.startIndex ?? 0;
    return lines.length > 0 ? [at(start, `${lines.join('\n')}\n\n`)] : [];
  }
  return lines.map((line) => {
    const next = group.find((one) => inOrder(line, one.text) < 0);
    return next ? at(next.startIndex, `${line}\n`) : at(group.at(-1)?.endIndex ?? 0, `\n${line}`);
  });
}
