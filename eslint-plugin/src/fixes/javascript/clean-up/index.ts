/**
 * Removes the variables, functions, private members and imports whose last reader a draft replaces.
 *
 *     const owner = hostname();
 *     await redis.set(key, owner, …);        await redis.set(key, token, …);
 */
import { tracked } from 'lockproof-engine/caches';
import { childrenOf, propertyName } from 'lockproof-engine/syntax';
import type { OpenFile } from '../../../project/interfaces.ts';
import { functionOf, isClass } from '../../../semantic/syntax/ast.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { nodesIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import type { Node, Range } from '../../../support/types.ts';
import { tag, type DraftEdit, type TaggedEdit } from '../../draft/index.ts';
import { prepend, replaceRange } from '../text/edits.ts';
import { findBinding } from './declarations.ts';
import { findNewReads } from './new-reads.ts';
import { removeKeepingLoad } from './unused-import.ts';

interface CleanedUp {
  readonly edits: TaggedEdit[];
  /** The declarations that nothing reads any more, and that cannot go. */
  readonly leftOver: readonly Node[];
}

/** @param edits those of this file */
export function cleanUp(file: OpenFile, edits: readonly TaggedEdit[]): CleanedUp {
  const [dead, unread] = [new Set<Node>(), new Set<Node>()];
  const dropped = new Set(edits.flatMap(({ range }) => listNodesWithin(file.facts().sourceCode.ast, range)));
  const isDead = (node: Node): boolean => dropped.has(node);
  const newReads = tracked(() => findNewReads(file, edits));
  for (const read of dropped) {
    const binding = findBinding(read);
    if (!binding?.reads.includes(read) || !binding.reads.every(isDead) || isDead(binding.declared)) continue;
    const isReadAgain =
      read.type === 'MemberExpression'
        ? newReads()?.members.has(textOf(read))
        : newReads()?.variables.has(binding.declared.range[0]);
    if ((isReadAgain ?? true) || isRewritten(binding.declared, edits)) continue;
    const parts = binding.findParts(isDead);
    if (!parts) unread.add(binding.declared);
    else if (!parts.some((part) => isRewritten(part, edits)))
      for (const part of parts) {
        dead.add(part);
        for (const node of nodesIn(part)) dropped.add(node);
      }
  }
  const outermost = [...dead].filter(({ parent }) => !parent || !isDead(parent));
  const kept = [...unread].filter((name) => !isDead(name));
  const all = outermost.reduce(
    (sofar, node) =>
      reuseImport(node, sofar) ?? [...sofar, ...tag('support', [removeDeclaration(node, dead)])],
    [...edits],
  );
  return {
    edits: [
      ...all.map((edit) => makeRoom(edit, all)),
      ...tag('support', kept.filter(asParameter).flatMap(markUnused)),
    ],
    leftOver: kept.filter((name) => !asParameter(name)),
  };
}

function listNodesWithin(node: Node, [start, end]: Range): readonly Node[] {
  if (start <= node.range[0] && node.range[1] <= end) return nodesIn(node);
  // A hashbang has no range.
  const touched = childrenOf(node).filter(
    (child) => Object.hasOwn(child, 'range') && child.range[0] < end && start < child.range[1],
  );
  return touched.flatMap((child) => listNodesWithin(child, [start, end]));
}

/** True if an edit replaces a part of the declaration. A class stands for a field that it does not declare. */
const isRewritten = (node: Node, edits: readonly DraftEdit[]): boolean =>
  !isClass(node) &&
  edits.some(({ range: [start, end] }) => start < end && start < node.range[1] && node.range[0] < end);

/** Callers still pass the parameter, so it only gets the `_` that linters accept. */
function markUnused(parameter: Node): DraftEdit[] {
  const name = propertyName(parameter) ?? '_';
  const names = nodesOfType(functionOf(parameter) ?? parameter, 'Identifier');
  const isTaken = names.some((other) => other.name === `_${name}`);
  return name.startsWith('_') || isTaken || parameter.parent?.type === 'TSParameterProperty'
    ? []
    : [prepend(parameter, '_')];
}

/** If the edits add a name to an import or `require` whose own names are dead, the new one takes their place. */
function reuseImport(declaration: Node, edits: readonly TaggedEdit[]): TaggedEdit[] | null {
  const list = declaration.type === 'VariableDeclaration' ? declaration.declarations[0].id : declaration;
  const items = itemsOf(list);
  const [first, last] = [items[0], items.at(-1)];
  const added = edits.find(({ range }) => list.range[0] < range[0] && range[1] < list.range[1]);
  if (!added || !first || !last) return null;
  const isNamed = first.type === 'ImportSpecifier' || first.type === 'Property';
  const names = added.text.replaceAll(/^[\s,]+|[\s,]+$/g, '');
  return edits.map((edit) =>
    edit === added && isNamed
      ? { ...edit, ...replaceRange(first, [first.range[0], last.range[1]], names) }
      : edit,
  );
}

function itemsOf(list: Node | undefined): readonly Node[] {
  if (list?.type === 'ImportDeclaration') return list.specifiers;
  if (list?.type === 'VariableDeclaration') return list.declarations;
  return list?.type === 'ObjectPattern' ? list.properties : [];
}

function removeDeclaration(node: Node, dead: ReadonlySet<Node>): DraftEdit {
  // `const { id } = await ready` still has to wait.
  if (node.type === 'ObjectPattern' && node.parent.type === 'VariableDeclarator' && node.parent.init)
    return replaceRange(node, [node.parent.parent.range[0], node.parent.init.range[0]], '');
  const items = itemsOf(node.parent).filter(({ type }) => type === node.type);
  if (items.length === 0) return removeKeepingLoad(node);
  const later = items.slice(items.indexOf(node) + 1);
  if (later[0] && !later.every((one) => dead.has(one)))
    return replaceRange(node, [node.range[0], later[0].range[0]], '');
  const start = items[items.indexOf(node) - 1]?.range[1] ?? node.range[0];
  return replaceRange(node, [start, node.range[1]], '');
}

/** A line that is inserted before or after a removed statement takes its place. */
function makeRoom(edit: TaggedEdit, all: readonly DraftEdit[]): TaggedEdit {
  const [at, end] = edit.range;
  const removal = at === end && all.find(({ range, text }) => text === '' && range[0] < at && at < range[1]);
  if (!removal) return edit;
  const [, lineEnd, paragraph] = /^(\r?\n)[ \t]*\r?\n(.*)$/s.exec(edit.text) ?? [];
  if (lineEnd && paragraph) {
    const tail = lineEnd.repeat(removal.range[1] - at > lineEnd.length ? 2 : 1);
    return { ...edit, range: [removal.range[0], removal.range[0]], text: paragraph + tail };
  }
  const text = /^\r?\n/.test(edit.text)
    ? edit.text.replace(/^(\r?\n)(.*)$/s, '$2$1')
    : edit.text.replace(/^(.*\n)([ \t]*)$/s, '$2$1');
  return { ...edit, range: [removal.range[0], removal.range[0]], text };
}
