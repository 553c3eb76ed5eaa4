/** Decides whether fixes that were planned on one text can all be applied, so that a file with many locks is not analysed after each. */
import { propertyName } from 'lockproof-engine/syntax';
import { functionsAround } from '../../semantic/syntax/ast.ts';
import { nodesIn } from '../../semantic/sources.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import type { Node, SourceCode } from '../../support/types.ts';
import type { Edit, FileChange, Footprint, Rewrite } from '../result.ts';
import { applyEdits, isWithin, mapRange, WORD } from '../draft/apply.ts';

export function footprintOf(source: SourceCode, { edits }: FileChange): Footprint {
  const functionAt = ({ range }: Edit): Node | undefined => {
    const node = source.getNodeByRangeIndex(range[0]);
    return node ? functionsAround(node).at(-1) : undefined;
  };
  const functions = [...new Set(edits.flatMap((edit) => functionAt(edit) ?? []))];
  const added = new Set(edits.flatMap(({ text }) => text.match(WORD) ?? []));
  // A declaration goes with its last reader, which neither of two fixes would know to be.
  const dropped = functions
    .flatMap(nodesIn)
    .filter((node) => edits.some(({ range }) => isWithin(node.range, range)))
    .flatMap((node) => (isSharedName(node) ? (propertyName(node) ?? []) : []))
    .filter((name) => !added.has(name));
  return {
    claims: [...functions.map(({ range }) => String(range[0])), ...dropped],
    header: JSON.stringify(edits.filter((edit) => !functionAt(edit))),
  };
}

const isSharedName = (node: Node): boolean =>
  node.type === 'MemberExpression'
    ? node.object.type === 'ThisExpression'
    : !!bindingOf(node)?.defs.length && bindingOf(node)?.scope.variableScope.block.type === 'Program';

/** True if they change other functions, and the same imports and constants. */
export const areIndependent = ({ footprint: first }: Rewrite, { footprint: second }: Rewrite): boolean =>
  !!first && first.header === second?.header && !first.claims.some((claim) => second.claims.includes(claim));

/** Moves each of several independent fixes of one file onto the result of those before it. */
export function chainFixes<Item extends { readonly fix: Rewrite }>(items: readonly Item[]): Item[] {
  const applied: Edit[] = [];
  let text: string | undefined;
  return items.map((item) => {
    const [change] = item.fix.files;
    if (!change || items.length === 1) return item;
    const own = change.edits.filter((edit) => !applied.some(({ range }) => range[0] === edit.range[0]));
    const edits = own.map((edit): Edit => ({ ...edit, range: mapRange(edit.range, applied) }));
    applied.push(...own);
    const before = text ?? change.before;
    text = applyEdits(before, edits);
    return { ...item, fix: { ...item.fix, files: [{ path: change.path, before, after: text, edits }] } };
  });
}
