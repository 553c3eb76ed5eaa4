/**
 * Lets a blind command compare a token if it is given one:
 *
 *     await redis.del(key);        if (token === undefined) {
 *                                    await redis.del(key);
 *                                  } else {
 *                                    await releaseLease(redis, key, token, { throws: true });
 *                                  }
 */
import { ancestorsOf } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { functionOf } from '../../../../semantic/syntax/ast.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { Node, Range, TSESTree } from '../../../../support/types.ts';
import { tag, tagsOf, type DraftEdit, type TaggedEdit } from '../../../draft/index.ts';
import {
  asCode,
  block,
  editRange,
  indent,
  lines,
  replace,
  replaceRange,
  replaceStatement,
} from '../../text/edits.ts';
import { isWithin } from '../../../draft/apply.ts';
import { namesDeclaredBy } from '../../ordering/work.ts';

/** @param edits those that would rewrite the command for every caller */
export function branchOnToken(use: JavaScriptUse, edits: readonly TaggedEdit[], token: string): TaggedEdit[] {
  const fn = functionOf(use.call) ?? use.call;
  const isInside = ({ path, range }: DraftEdit): boolean => path === use.path && isWithin(range, fn.range);
  const removesRead = ({ range }: DraftEdit): boolean =>
    !!use.guard?.removable?.some((read) => isWithin(read.range, range));
  // The old code stays, so its comments stay true.
  const kept = edits.filter((edit) => edit.text !== '' || !edit.dropsComments || removesRead(edit));
  return [
    ...kept.filter((edit) => !isInside(edit)),
    ...tag(tagsOf(kept.filter(isInside)), writeBranches(use.call, kept.filter(isInside), token)),
  ];
}

function writeBranches(call: Node, edits: readonly DraftEdit[], token: string): DraftEdit[] {
  const region = findRegion(call, edits);
  const [first = call] = region;
  const last = region.at(-1) ?? first;
  const range: Range = [first.range[0], Math.max(last.range[1], ...edits.map((edit) => edit.range[1]))];
  const old = asCode(editRange(call, range, []), first);
  const after = asCode(editRange(call, range, edits), first);
  if (first.parent?.type === 'ArrowFunctionExpression' && first.parent.expression)
    return [replace(first, lines(`${token} === undefined`, indent(`? ${old}`), indent(`: ${after}`)))];
  if (first.type === 'BlockStatement')
    return [replace(first, block('', `if (${token} === undefined) ${old} else ${after}`).trimStart())];
  const dropsResult = last.type === 'ReturnStatement' && !/\breturn\b/.test(after);
  const fallback = dropsResult ? asCode(editRange(call, range, [awaitInstead(last)]), first) : old;
  const code =
    last.type === 'ReturnStatement' && !dropsResult
      ? lines(block(`if (${token} !== undefined)`, after), old)
      : block(`${block(`if (${token} === undefined)`, fallback)} else`, after);
  return [range[1] === first.range[1] ? replaceStatement(first, code) : replaceRange(first, range, code)];
}

/** The new code returns nothing where no caller reads the reply, and TypeScript may demand that both branches agree. */
function awaitInstead(exit: TSESTree.ReturnStatement): DraftEdit {
  const keyword = exit.argument?.type === 'AwaitExpression' ? '' : 'await ';
  return replaceRange(exit, [exit.range[0], exit.range[0] + 'return '.length], keyword);
}

/** The statements that the edits touch, and those that depend on what these declare. For a function without a block, its body. */
function findRegion(call: Node, edits: readonly DraftEdit[]): readonly Node[] {
  const start = Math.min(...edits.map(({ range }) => range[0]));
  let end = Math.max(...edits.map(({ range }) => range[1]));
  const body = functionOf(call)?.body;
  const first =
    [call, ...ancestorsOf(call)].find(
      (node) =>
        node === body ||
        (node.range[0] <= start &&
          /(?:Statement|Declaration)$/.test(node.type) &&
          (end <= node.range[1] || (!!statementsIn(node.parent) && end <= (node.parent?.range[1] ?? 0)))),
    ) ?? call;
  return (statementsIn(first.parent) ?? [first]).filter((statement) => {
    if (statement !== first && (statement.range[0] < first.range[0] || end <= statement.range[0]))
      return false;
    end = Math.max(end, ...namesDeclaredBy([statement]).map(({ range }) => range[1]));
    return true;
  });
}
