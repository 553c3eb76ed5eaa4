/** Compares two versions of a script, declaration by declaration. It decides nothing: `index.ts` judges the differences. */
import { membersIn, type Parts } from '../../../frontends/parse/parts.ts';
import type { Node, Program, Range, TSESTree } from '../../../support/types.ts';
import { countLeading } from '../../../frontends/parse/lines.ts';

export interface Version {
  readonly text: string;
  readonly program: Program;
  readonly parts: Parts;
}

/** Text that both versions have. */
export interface Segment {
  /** In the old text. */
  readonly range: Range;
  readonly shift: number;
}

export interface Alignment {
  /** In source order. */
  readonly segments: Segment[];
  /** The bodies that have the same name and text in both versions, as nodes of the old one. */
  readonly keptBodies: Set<Node>;
  /** False if a declaration was added, removed or moved, or has changed outside its bodies. */
  hasSameOutline: boolean;
  /** The ranges that differ, in the old text and in the new. */
  readonly differences: (readonly [before: Range, after: Range])[];
}

export function align(before: Version, after: Version): Alignment {
  const alignment: Alignment = { segments: [], keptBodies: new Set(), hasSameOutline: true, differences: [] };
  const sides = { one: new Side(before), other: new Side(after), alignment };
  const lists = [before.program.body, after.program.body] as const;
  alignLists(sides, lists, [0, before.text.length], [0, after.text.length]);
  return alignment;
}

/** A body, or a list of members in braces. */
type Hole = Node;

class Side {
  readonly version: Version;
  private readonly holes: readonly Hole[];

  constructor(version: Version) {
    const { bodies, containers } = version.parts;
    this.version = version;
    this.holes = [
      ...bodies.keys(),
      ...[...containers.keys()].filter(
        ({ type }) => type !== 'Program' && type !== 'ClassDeclaration' && type !== 'ClassExpression',
      ),
    ].sort((a, b) => a.range[0] - b.range[0]);
  }

  textIn([start, end]: Range): string {
    return this.version.text.slice(start, end);
  }

  /** The outermost holes in a declaration. */
  holesIn([start, end]: Range): Hole[] {
    const found: Hole[] = [];
    for (let from = start; ;) {
      const hole = this.holes[countLeading(this.holes, ({ range }) => range[0] < from)];
      if (!hole || hole.range[1] > end) return found;
      found.push(hole);
      from = hole.range[1];
    }
  }

  /** A declaration's text without its holes. Equal ones are aligned. */
  outlineOf(node: Node): string {
    const range = extentOf(node);
    const holes = this.holesIn(range);
    return JSON.stringify([
      piecesAround(range, holes).map((piece) => this.textIn(piece)),
      holes.map(({ type }) => type),
    ]);
  }
}

/** The decorators of an exported class may stand before the statement. */
function extentOf(node: Node): Range {
  const declaration = 'declaration' in node ? node.declaration : node;
  const first = (declaration as Partial<TSESTree.ClassDeclaration> | null)?.decorators?.[0];
  return [Math.min(node.range[0], first?.range[0] ?? Infinity), node.range[1]];
}

const piecesAround = ([start, end]: Range, holes: readonly Hole[]): Range[] =>
  [...holes, null].map((hole, index) => [holes[index - 1]?.range[1] ?? start, hole?.range[0] ?? end]);

/** The old side, the new one, and what has been found so far. */
interface Sides {
  readonly one: Side;
  readonly other: Side;
  readonly alignment: Alignment;
}

type Lists = readonly [before: readonly Node[], after: readonly Node[]];

function alignLists(sides: Sides, [olds, news]: Lists, oldRange: Range, newRange: Range): void {
  const { one, other, alignment } = sides;
  const candidates = Map.groupBy(news.entries(), ([, node]) => other.outlineOf(node));
  let [oldEnd, newEnd, next] = [oldRange[0], newRange[0], 0];
  for (const old of olds) {
    const [index, match] = candidates.get(one.outlineOf(old))?.find(([at]) => at >= next) ?? [];
    if (index === undefined || !match) {
      alignment.hasSameOutline = false;
      continue;
    }
    const [oldExtent, newExtent] = [extentOf(old), extentOf(match)];
    alignText(sides, [oldEnd, oldExtent[0]], [newEnd, newExtent[0]]);
    alignDeclarations(sides, oldExtent, newExtent);
    [oldEnd, newEnd, next] = [oldExtent[1], newExtent[1], index + 1];
  }
  if (olds.length !== news.length) alignment.hasSameOutline = false;
  alignText(sides, [oldEnd, oldRange[1]], [newEnd, newRange[1]]);
}

/** The ranges are those of two declarations with the same outline. */
function alignDeclarations(sides: Sides, oldRange: Range, newRange: Range): void {
  const { one, other, alignment } = sides;
  const [olds, news] = [one.holesIn(oldRange), other.holesIn(newRange)];
  const newPieces = piecesAround(newRange, news);
  for (const [index, piece] of piecesAround(oldRange, olds).entries()) {
    alignText(sides, piece, newPieces[index] ?? [0, 0]);
    const [old, match] = [olds[index], news[index]];
    if (!old || !match) break;
    const inBoth = (part: (range: Range) => Range): [Range, Range] => [part(old.range), part(match.range)];
    const inside = inBoth(([start, end]) => [start + 1, end - 1]);
    // The braces are kept in any case, so that the function or class around them has a place in both texts.
    alignText(sides, ...inBoth(([start]) => [start, start + 1]));
    if (old.type !== 'BlockStatement') alignLists(sides, [membersIn(old), membersIn(match)], ...inside);
    else if (
      alignText(sides, ...inside) &&
      one.version.parts.bodies.get(old) === other.version.parts.bodies.get(match as typeof old)
    )
      alignment.keptBodies.add(old);
    alignText(sides, ...inBoth(([, end]) => [end - 1, end]));
  }
}

/** Returns whether the texts are equal. */
function alignText({ one, other, alignment }: Sides, range: Range, newRange: Range): boolean {
  const { segments, differences } = alignment;
  if (one.textIn(range) !== other.textIn(newRange)) {
    differences.push([range, newRange]);
    return false;
  }
  const [last, shift] = [segments.at(-1), newRange[0] - range[0]];
  if (last?.range[1] === range[0] && last.shift === shift)
    segments[segments.length - 1] = { range: [last.range[0], range[1]], shift };
  else if (range[0] < range[1]) segments.push({ range, shift });
  return true;
}
