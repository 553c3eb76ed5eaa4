/** Adds and removes Go imports. The compiler rejects an unused import as well as a missing one. */
import type { Node as Syntax } from 'web-tree-sitter';
import { readNeighbours } from '../../../frontends/files.ts';
import { defaultPackageName, type ImportSpec } from '../../../frontends/go/aliases.ts';
import type { GoFile } from '../../../frontends/go/file.ts';
import { Obstacle } from '../../draft/index.ts';
import type { Edit } from '../../result.ts';
import { findDefinitions, findTopLevel } from '../bindings.ts';
import type { Source } from '../dialect.ts';
import { hasWord, insertAfter, insertAt, insertBefore, isReplaced, removeLine, replace } from '../edits.ts';
import { findMentions, scopeOf } from '../nodes.ts';

const isStandard = (path: string): boolean => !path.split('/')[0]?.includes('.');

const DECLARATIONS = ['const_spec', 'function_declaration', 'type_alias', 'type_spec', 'var_spec'];

export class GoImports {
  private readonly wanted = new Map<string, Import>();
  private readonly source: Source;
  private readonly file: GoFile;

  constructor(source: Source, file: GoFile) {
    this.source = source;
    this.file = file;
  }

  find(path: string): string | undefined {
    return this.file.imports.find((each) => each.path === path && !/^[_.]$/.test(each.name))?.name;
  }

  /** Returns the package's name in this file. @param at where the name is used, unless that is in a helper */
  use(path: string, at?: Syntax): string {
    const name = this.find(path) ?? this.add(path);
    if (at && findDefinitions(name, scopeOf(at)).length > 0) throw new Obstacle('importClash');
    return name;
  }

  private add(path: string): string {
    const plain = defaultPackageName(path);
    const name = [plain, `${isStandard(path) ? 'std' : 'go'}${plain}`].find((each) => !this.isTaken(each));
    if (name === undefined) throw new Obstacle('importClash');
    this.wanted.set(path, { path, name });
    return name;
  }

  /** An import conflicts with a top-level declaration in any file of the package, its tests included. */
  private isTaken(name: string): boolean {
    const { root, parse } = this.source;
    return (
      this.file.imports.some((each) => each.name === name) ||
      findMentions(name, root, ['identifier', 'type_identifier']).length > 0 ||
      [...readNeighbours(this.source, '.go').values()].some(
        (text) => hasWord(text, name) && findTopLevel(name, parse(text), DECLARATIONS).length > 0,
      )
    );
  }

  /** The import edits that go with the other edits of a draft. */
  update(edits: readonly Edit[]): Edit[] {
    const isWritten = (name: string): boolean =>
      edits.some(({ text }) => new RegExp(`(?<![\\w.])${name}\\.\\w`).test(text));
    const qualifiers = this.source.root
      .descendantsOfType(['identifier', 'package_identifier'])
      .filter(({ nextSibling }) => nextSibling?.text === '.');
    const unused = this.file.imports.filter(({ name }) => {
      const uses = qualifiers.filter(({ text }) => text === name);
      return uses.length > 0 && uses.every((use) => isReplaced(use, edits)) && !isWritten(name);
    });
    const kept = this.file.imports.filter((each) => !unused.includes(each));
    const added = [...this.wanted.values()].filter(({ name }) => isWritten(name));
    const removals = unused.map(({ at }) =>
      removeLine(at.parent?.type === 'import_declaration' ? at.parent : at),
    );
    return [...(added.length > 0 ? insertImports(added, kept, this.source.root) : []), ...removals];
  }
}

type Import = Pick<ImportSpec, 'name' | 'path'>;

const writeImport = ({ path, name }: Import): string =>
  name === defaultPackageName(path) ? `"${path}"` : `${name} "${path}"`;

const writeGroup = (group: readonly Import[]): string => group.map(writeImport).join('\n\t');

/** In gofmt's order, with the standard library in a group of its own. */
function groupImports(imports: readonly Import[]): Import[][] {
  const sorted = imports.toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const groups = Map.groupBy(sorted, ({ path }) => isStandard(path));
  return [groups.get(true), groups.get(false)].filter((group) => !!group);
}

function insertImports(added: readonly Import[], kept: readonly ImportSpec[], root: Syntax): Edit[] {
  const listed = kept.filter(({ at }) => at.parent?.type === 'import_spec_list');
  if (listed.length > 0) return groupImports(added).flatMap((group) => insertGroup(group, listed));
  // cgo needs `import "C"` on its own.
  const single = kept.find(({ path }) => path !== 'C');
  const groups = groupImports(single ? [...added, single] : added);
  const list = `(\n\t${groups.map(writeGroup).join('\n\n\t')}\n)`;
  return single
    ? [replace(single.at, list)]
    : root.descendantsOfType('package_clause').map((clause) => insertAfter(clause, ['', `import ${list}`]));
}

function insertGroup(group: readonly Import[], listed: readonly ImportSpec[]): Edit[] {
  const standard = group.every(({ path }) => isStandard(path));
  const peers = listed.filter(({ path }) => isStandard(path) === standard);
  const last = peers.at(-1);
  if (!last)
    return standard
      ? listed.slice(0, 1).map(({ at }) => insertBefore(at, `${writeGroup(group)}\n`))
      : listed.slice(-1).map(({ at }) => insertAt(at.endIndex, `\n\n\t${writeGroup(group)}`));
  return group.map((each) => {
    const next = peers.find(({ path }) => path > each.path);
    return next ? insertBefore(next.at, writeImport(each)) : insertAfter(last.at, [writeImport(each)]);
  });
}
