/** Adds Java imports in order. */
import type { Node as Syntax } from 'web-tree-sitter';
import { childrenOf } from '../../../frontends/syntax.ts';
import type { Edit } from '../../result.ts';
import { insertAfter, insertAt } from '../edits.ts';
import { findMentions } from '../nodes.ts';

export class JavaImports {
  private readonly added = new Set<string>();
  private readonly root: Syntax;
  private readonly present: readonly Syntax[];

  constructor(root: Syntax) {
    this.root = root;
    this.present = childrenOf(root).filter(
      ({ type, text }) => type === 'import_declaration' && !text.startsWith('import static'),
    );
  }

  /** Returns the simple name of a class, or the qualified one where that may mean another class. */
  use(qualified: string): string {
    const name = qualified.replace(/.*\./, '');
    const explicit = this.present.find(({ text }) => text.endsWith(`.${name};`));
    if (explicit) return explicit.text === `import ${qualified};` ? name : qualified;
    if (this.present.some(({ text }) => text === `import ${qualified.replace(/\w+$/, '*')};`)) return name;
    if (findMentions(name, this.root, ['identifier', 'type_identifier']).length > 0) return qualified;
    this.added.add(`import ${qualified};`);
    return name;
  }

  list(): Edit[] {
    return [...this.added].sort().map((line) => {
      const related = this.present.filter(({ text }) => text.split('.')[0] === line.split('.')[0]);
      const group = related.length > 0 ? related : this.present;
      const next = group.find(({ text }) => text > line);
      if (next) return insertAt(next.startIndex, `${line}\n`);
      const last = group.at(-1) ?? childrenOf(this.root).find(({ type }) => type === 'package_declaration');
      return last ? insertAfter(last, [line]) : insertAt(0, `${line}\n`);
    });
  }
}
