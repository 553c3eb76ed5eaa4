/** Fixes for when the work and the release run. */
import type { Act } from '../../../../locks/index.js';
import { leaves, variableNamed } from '../../../../syntax/ast.js';
import { replyNode } from '../../../../syntax/commands.js';
import type { Node, Statement } from '../../../../types.js';
import type { Draft } from '../../../plan/draft.js';
import { outcomeAt } from '../flow/replies.js';
import { ancestorsOf, isWithin, sourceOf, textOf } from '../flow/workspace.js';
import {
  append,
  ifStatement,
  indentOf,
  indentRange,
  lines,
  prepend,
  quote,
  replace,
  replaceRange,
  replaceStatement,
  statementsIn,
} from '../text/edits.js';

export function removeDelete({ call, command }: Act): Draft | null {
  const statement = replyNode(call).parent;
  if (statement?.type !== 'ExpressionStatement' || command?.keys.length !== 1) return null;
  const note = '/* a 0 means that the lock was lost: it is left to its next holder */';
  return {
    title: 'keepLostLock',
    edits: [replace(statement, statementsIn(statement.parent) ? note : `{ ${note} }`)],
  };
}

export function throwWhenBusy({ call, command }: Act): Draft | null {
  const reply = replyNode(call);
  if (reply.type !== 'AwaitExpression' || reply.parent.type !== 'ExpressionStatement' || command?.options.get)
    return null;
  const code = ifStatement(
    reply,
    `!(${textOf(reply)})`,
    `throw new Error(${quote(call, 'the lock is busy')});`,
  );
  return {
    title: 'throwWhenBusy',
    edits: [replaceStatement(reply.parent, code)],
    caveats: [{ change: 'stopsWhenBusy' }],
  };
}

export const awaitWork = (work: Node): Draft => ({
  title: 'awaitWork',
  edits: [prepend(work, 'await ')],
  caveats: [{ change: 'holdsLonger' }],
});

/** Only where the acquire and its test are the first statements of the block. */
export function acquireBeforeTry(acquire: Act, release: Act): Draft | null {
  const source = sourceOf(release.call);
  const region = ancestorsOf(release.call)
    .filter((node) => node.type === 'TryStatement')
    .find(({ finalizer }) => finalizer && isWithin(release.call, finalizer));
  const [first, second] = region?.block.body ?? [];
  const last = first?.type === 'IfStatement' ? first : second;
  if (
    !region ||
    !first ||
    !isWithin(acquire.call, first) ||
    last?.type !== 'IfStatement' ||
    last.alternate ||
    outcomeAt(last.consequent, acquire.call) === true
  )
    return null;
  if (source.getDeclaredVariables(first).some(({ name }) => variableNamed(source, region, name))) return null;
  const moved = source.text
    .slice(first.range[0], last.range[1])
    .replaceAll(`\n${indentOf(first)}`, `\n${indentOf(region)}`);
  const next = source.getTokenAfter(last, { includeComments: true })?.range[0] ?? last.range[1];
  return {
    title: 'acquireFirst',
    edits: [prepend(region, lines(moved, '')), replaceRange(first, [first.range[0], next], '')],
    caveats: [{ change: 'leavesTry' }],
  };
}

/** Only where the release is a statement beside the acquire, and nothing that the work declares is read after it. */
export function releaseInFinally(acquire: Act, [release, another]: readonly Act[]): Draft | null {
  const statement = release && replyNode(release.call).parent;
  if (another || statement?.type !== 'ExpressionStatement' || statement.parent.type !== 'BlockStatement')
    return null;
  const { body } = statement.parent;
  const work = body.slice(findStartOfWork(body, acquire), body.indexOf(statement));
  const [first] = work;
  const declared = work.flatMap((node) => sourceOf(node).getDeclaredVariables(node));
  if (!first || first.loc.start.line === statement.loc.start.line) return null;
  if (
    declared.some(({ references }) =>
      references.some(({ identifier }) => identifier.range[0] >= statement.range[0]),
    )
  )
    return null;
  return {
    title: 'releaseInFinally',
    edits: [
      prepend(first, lines('try {', '\t')),
      ...indentRange(statement.parent, [first.range[0], statement.range[0]]),
      prepend(statement, lines('} finally {', '\t')),
      append(statement, lines('', '}')),
    ],
    caveats: [{ change: 'releasesOnError' }],
  };
}

/** The index after the test that leaves when the lock is busy; past the end if there is none. */
function findStartOfWork(body: readonly Statement[], acquire: Act): number {
  const start = body.findIndex((statement) => isWithin(acquire.call, statement));
  const test = body
    .slice(start, start + 2)
    .findIndex((statement) => statement.type === 'IfStatement' && leaves(statement.consequent));
  return start >= 0 && test >= 0 ? start + test + 1 : body.length;
}
