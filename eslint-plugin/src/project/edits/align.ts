/** Compares two versions of a script, declaration by declaration. It decides nothing: `index.ts` judges the differences. */
import { membersIn, type Parts } from '../../frontends/parse/parts.js';
import { groupBy } from '../../support/groups.js';
import type { Node, Program, Range, TSESTree } from '../../support/types.js';
import { countLeading } from '../../frontends/parse/lines.js';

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
  const [one, other] = [new Side(before), new Side(after)];
  const lists = [before.program.body, after.program.body] as const;
  alignLists(
    one,
    other,
    lists,
    [
      [0, before.text.length],
      [0, after.text.length],
    ],
    alignment,
  );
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

type Pair<T> = readonly [before: T, after: T];

function alignLists(
  one: Side,
  other: Side,
  [olds, news]: Pair<readonly Node[]>,
  [oldRange, newRange]: Pair<Range>,
  alignment: Alignment,
): void {
  const candidates = groupBy(news.entries(), ([, node]) => other.outlineOf(node));
  let [oldEnd, newEnd, next] = [oldRange[0], newRange[0], 0];
  for (const old of olds) {
    const [index, match] = candidates.get(one.outlineOf(old))?.find(([at]) => at >= next) ?? [];
    if (index === undefined || !match) {
      alignment.hasSameOutline = false;
      continue;
    }
    const extents = [extentOf(old), extentOf(match)] as const;
    alignText(
      one,
      other,
      [
        [oldEnd, extents[0][0]],
        [newEnd, extents[1][0]],
      ],
      alignment,
    );
    alignDeclarations(one, other, extents, alignment);
    [oldEnd, newEnd, next] = [extents[0][1], extents[1][1], index + 1];
  }
  if (olds.length !== news.length) alignment.hasSameOutline = false;
  alignText(
    one,
    other,
    [
      [oldEnd, oldRange[1]],
      [newEnd, newRange[1]],
    ],
    alignment,
  );
}

/** @param ranges of two declarations with the same outline */
function alignDeclarations(one: Side, other: Side, ranges: Pair<Range>, alignment: Alignment): void {
  const [olds, news] = [one.holesIn(ranges[0]), other.holesIn(ranges[1])];
  const newPieces = piecesAround(ranges[1], news);
  for (const [index, piece] of piecesAround(ranges[0], olds).entries()) {
    alignText(one, other, [piece, newPieces[index] ?? [0, 0]], alignment);
    const [old, match] = [olds[index], news[index]];
    if (!old || !match) break;
    // The braces are kept in any case, so that the function or class around them has a place in both texts.
    const brace = (at: (range: Range) => Range): void => {
      alignText(one, other, [at(old.range), at(match.range)], alignment);
    };
    const inside = [old, match].map(({ range }): Range => [range[0] + 1, range[1] - 1]) as [Range, Range];
    brace(([start]) => [start, start + 1]);
    if (old.type !== 'BlockStatement')
      alignLists(one, other, [membersIn(old), membersIn(match)], inside, alignment);
    else if (
      alignText(one, other, inside, alignment) &&
      one.version.parts.bodies.get(old) === other.version.parts.bodies.get(match as typeof old)
    )
      alignment.keptBodies.add(old);
    brace(([, end]) => [end - 1, end]);
  }
}

/** Returns whether the texts are equal. */
function alignText(
  one: Side,
  other: Side,
  ranges: Pair<Range>,
  { segments, differences }: Alignment,
): boolean {
  const [range, [start]] = ranges;
  if (one.textIn(range) !== other.textIn(ranges[1])) {
    differences.push(ranges);
    return false;
  }
  const [last, shift] = [segments.at(-1), start - range[0]];
  if (last?.range[1] === range[0] && last.shift === shift)
    segments[segments.length - 1] = { range: [last.range[0], range[1]], shift };
  else if (range[0] < range[1]) segments.push({ range, shift });
  return true;
}
