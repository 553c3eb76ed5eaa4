/** Adds and removes Python imports. */
import type { Node as Syntax } from 'web-tree-sitter';
import { STANDARD_MODULE } from '../../../frontends/python/imports.ts';
import { childrenOf, contains, field } from '../../../frontends/syntax.ts';
import { Obstacle } from '../../draft/index.ts';
import type { Edit } from '../../result.ts';
import { binderOf, findReferences } from '../bindings.ts';
import { insertAt, removeLine, staysInUse } from '../edits.ts';

interface PythonImport {
  readonly statement: Syntax;
  readonly local: string;
  /** What the local name stands for: `uuid.uuid4`. */
  readonly qualified: string;
}

export const listPythonImports = (root: Syntax): PythonImport[] =>
  root.descendantsOfType(['import_statement', 'import_from_statement']).flatMap((statement) => {
    const from = field(statement, 'module_name')?.text.replace(/\w$/, '$&.') ?? '';
    return statement.childrenForFieldName('name').map((item) => {
      const alias = field(item, 'alias')?.text;
      // `import os.path` binds `os`.
      const name = field(item, 'name')?.text ?? item.text.replace(/\..*/, '');
      return { statement, local: alias ?? name, qualified: from + name };
    });
  });

const isTopLevel = ({ statement }: PythonImport): boolean => statement.parent?.type === 'module';

const isPreamble = ({ type, firstNamedChild }: Syntax): boolean =>
  type === 'future_import_statement' ||
  (type === 'expression_statement' && firstNamedChild?.type === 'string');

export class PythonImports {
  private readonly added = new Set<string>();
  private readonly root: Syntax;
  private readonly present: readonly PythonImport[];

  constructor(root: Syntax) {
    this.root = root;
    this.present = listPythonImports(root);
  }

  /** Returns an expression for a member of a standard module. */
  use(module: string, member: string): string {
    const find = (name: string): string | undefined =>
      this.present.find(
        (each) => each.qualified === name && isTopLevel(each) && this.countBindings(each.local) === 1,
      )?.local;
    const [direct, parent] = [find(`${module}.${member}`), find(module)];
    if (direct) return direct;
    if (parent) return `${parent}.${member}`;
    const isFree = this.countBindings(module) === 0;
    if (!isFree && this.countBindings(member) > 0) throw new Obstacle('importClash');
    this.added.add(isFree ? `import ${module}` : `from ${module} import ${member}`);
    return isFree ? `${module}.${member}` : member;
  }

  private countBindings(name: string): number {
    const definitions = findReferences(name, this.root).filter(
      (each) => binderOf(each) ?? each.parent?.type.endsWith('_definition'),
    );
    return definitions.length + this.present.filter(({ local }) => local === name).length;
  }

  /** The import edits that go with the other edits of a draft. */
  update(edits: readonly Edit[]): Edit[] {
    const unused = this.present.filter(isTopLevel).filter(({ statement, local }) => {
      if (!isStandardImport(statement) || statement.text.includes(',')) return false;
      const uses = findReferences(local, this.root).filter((each) => !contains(statement, each));
      return uses.length > 0 && !staysInUse(local, uses, edits);
    });
    return [...this.insertAdded(), ...unused.map(({ statement }) => removeLine(statement))];
  }

  /** Follows isort: the standard library comes first, and `import` before `from`. */
  private insertAdded(): Edit[] {
    const lines = [...this.added].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
    const statements = childrenOf(this.root).filter((each) => !isPreamble(each));
    const firstOther = statements.findIndex((each) => !isStandardImport(each));
    const group = statements.slice(0, firstOther);
    const last = group.at(-1);
    if (!last)
      return lines.length > 0 ? [insertAt(statements[0]?.startIndex ?? 0, `${lines.join('\n')}\n\n`)] : [];
    const end = this.root.startIndex + this.root.text.indexOf('\n', last.endIndex - this.root.startIndex) + 1;
    return lines.map((line) =>
      insertAt(group.find(({ text }) => sortKey(line) < sortKey(text))?.startIndex ?? end, `${line}\n`),
    );
  }
}

const isStandardImport = ({ type, text }: Syntax): boolean =>
  type.startsWith('import_') && STANDARD_MODULE.test(text.split(/[ .,]/)[1] ?? '');

const sortKey = (line: string): string => line.replace(/^import /, '0').replace(/^from /, '1');
