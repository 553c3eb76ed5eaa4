/** The imports of a Go file: what a repair needs comes, and what it leaves without a use goes, since Go compiles neither without. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { withoutLine } from '../../repairs/places.js';
import { field } from '../../syntax.js';

export interface Imports {
  readonly has: (path: string) => boolean;
  /** The name of a package in this file, which is imported if need be. */
  readonly use: (path: string) => string;
  /** @param repaired the text with all other edits */
  readonly edits: (repaired: string) => Edit[];
}

interface Import {
  readonly at: Syntax;
  readonly path: string;
  readonly name: string;
}

const lastOf = (path: string): string =>
  path
    .replace(/\/v\d+$/, '')
    .split('/')
    .at(-1) ?? path;

/** What a package calls itself. */
const nameOf = (path: string): string => lastOf(path).replace(/^go-/, '');

const importsIn = (root: Syntax): Import[] =>
  root.descendantsOfType('import_spec').map((at) => {
    const path = field(at, 'path')?.text.slice(1, -1) ?? '';
    return { at, path, name: field(at, 'name')?.text ?? nameOf(path) };
  });

/** Packages of the standard library stand in a group of their own. */
const isStandard = (path: string): boolean => !path.split('/')[0]?.includes('.');

export function importsOf(root: Syntax): Imports {
  const present = importsIn(root);
  const wanted = new Map<string, string>();
  const use = (path: string): string => {
    const known = present.find((one) => one.path === path)?.name ?? wanted.get(path);
    if (known !== undefined) return known;
    const name = nameOf(path);
    const isTaken =
      present.some((one) => one.name === name) ||
      root.descendantsOfType('identifier').some((one) => one.text === name);
    const own = isTaken ? `${isStandard(path) ? 'std' : 'go'}${name}` : name;
    wanted.set(path, own);
    return own;
  };
  const edits = (repaired: string): Edit[] => {
    const isUsed = (name: string, text: string): boolean => new RegExp(`(?<![\\w.])${name}\\.`).test(text);
    const unused = present.filter(({ name }) => isUsed(name, root.text) && !isUsed(name, repaired));
    const kept = present.filter((one) => !unused.includes(one));
    return [
      ...[...wanted]
        .filter(([, name]) => isUsed(name, repaired))
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([path, name]) => added(path, name, kept)),
      ...unused.map(({ at }) => withoutLine(at)),
    ];
  };
  return { has: (path) => present.some((one) => one.path === path), use, edits };
}

/** In the order of gofmt, where the group has one. */
function added(path: string, name: string, present: readonly Import[]): Edit {
  const spec = name === nameOf(path) ? `"${path}"` : `${name} "${path}"`;
  const alike = present.filter((one) => isStandard(one.path) === isStandard(path));
  const next = alike.find((one) => one.path > path);
  const [first] = present;
  const beside = next ?? alike.at(-1) ?? first;
  if (!beside) return { range: [0, 0], text: '' };
  const { startIndex, endIndex, parent } = beside.at;
  if (parent?.type !== 'import_spec_list')
    return { range: [parent?.startIndex ?? 0, parent?.startIndex ?? 0], text: `import ${spec}\n` };
  if (next) return { range: [startIndex, startIndex], text: `${spec}\n\t` };
  return alike.length > 0
    ? { range: [endIndex, endIndex], text: `\n\t${spec}` }
    : { range: [startIndex, startIndex], text: `${spec}\n\n\t` };
}
