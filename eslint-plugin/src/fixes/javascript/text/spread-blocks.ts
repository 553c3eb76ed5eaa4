/**
 * Spreads a block that stands on one line over several, once a fix breaks a line inside it.
 *
 *     lock(key) { return take(key); }        lock(key) {
 *                                              const token = randomUUID();
 *                                              return take(key, token);
 *                                            }
 */
import { tracked } from 'lockproof-engine/caches';
import { contains } from 'lockproof-engine/syntax';
import { nodesOfType, sourceOf } from '../../../semantic/sources.ts';
import type { Node, Range, TSESTree } from '../../../support/types.ts';
import { tag, type DraftEdit, type TaggedEdit } from '../../draft/index.ts';
import { indent, lines, replaceRange } from './edits.ts';
import { layoutOf } from './layout.ts';

/** @param edits those of the program's file */
export function spreadBlocks(program: Node, edits: readonly TaggedEdit[]): TaggedEdit[] {
  const breaking = edits.filter(({ text }) => text.includes('\n'));
  const blocks = (breaking.length > 0 ? listOneLineBlocks(program) : [])
    .filter((node) => breaking.some(({ range }) => isInside(range, node)))
    .filter((node) => listGaps(node).every((gap) => isFree(gap, node, edits)));
  const depthOf = (range: Range): number => blocks.filter((node) => isInside(range, node)).length;
  const level = layoutOf(program).indent;
  const indented = edits.map((edit) => ({
    ...edit,
    text: edit.text.replaceAll(/\n(?!\r?\n)/g, `\n${level.repeat(depthOf(edit.range))}`),
  }));
  const breaks = blocks.flatMap((node) => {
    const outer = '\t'.repeat(blocks.filter((other) => other !== node && contains(other, node)).length);
    return listGaps(node).map((gap, index) =>
      replaceRange(node, gap, lines('', index < node.body.length ? indent(outer) : outer)),
    );
  });
  return [...indented, ...tag('support', breaks)];
}

const listOneLineBlocks = tracked((program: Node) =>
  nodesOfType(program, 'BlockStatement').filter(({ loc }) => loc.start.line === loc.end.line),
);

const isInside = ([start, end]: Range, { range }: Node): boolean => range[0] < start && end < range[1];

/** The text before each statement, and before the closing brace. */
function listGaps({ body, range }: TSESTree.BlockStatement): Range[] {
  const ends = [range[0] + 1, ...body.map((statement) => statement.range[1])];
  return ends.map((end, index) => [end, body[index]?.range[0] ?? range[1] - 1]);
}

/** True for spaces that no edit changes. */
const isFree = ([start, end]: Range, node: Node, edits: readonly DraftEdit[]): boolean =>
  /^ +$/.test(sourceOf(node).text.slice(start, end)) &&
  edits.every(({ range }) => range[1] <= start || end <= range[0]);
