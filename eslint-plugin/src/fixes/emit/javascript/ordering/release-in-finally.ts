/** Wraps the work between an acquire and its only release in `try`, and the release in `finally`. */
import { leaves } from '../../../../syntax/ast.js';
import type { Node } from '../../../../types.js';
import type { Draft } from '../../../plan/draft.js';
import type { FixRequest } from '../../../request.js';
import { isWithin, nodesIn, sourceOf, textOf } from '../flow/workspace.js';
import { indentRange, lines, prepend, replaceRange, statementOf, statementsIn } from '../text/edits.js';

export function releaseInFinally({ finding, lock }: FixRequest): Draft | null {
  const release = finding?.details?.release && statementOf(finding.details.release);
  const body = release && statementsIn(release.parent);
  if (!finding || !lock || !release?.parent || !body || !canRunInFinally(release)) return null;
  const work = body.slice(findStartOfWork(body, finding.keyState.acquire.callStack), body.indexOf(release));
  const [first] = work;
  if (!first || first.loc.start.line === release.loc.start.line) return null;
  const releases = lock.commands.flatMap(({ command, effect }) =>
    effect.kind === 'delete' ? command.callStack : [],
  );
  if (work.some((statement) => releases.some((call) => isWithin(call, statement)))) return null;
  const last = body.at(-1);
  // `return result` after the release moves into the block that declares `result`.
  const moved =
    last &&
    body.at(-2) === release &&
    returnsVariable(last) &&
    sourceOf(last).getCommentsBefore(last).length === 0
      ? last
      : null;
  const escaping = referencesTo(work).filter(
    ({ range }) => range[0] >= release.range[0] || range[0] < first.range[0],
  );
  if (escaping.some((name) => !moved || !isWithin(name, moved))) return null;
  const movesReturn = moved && escaping.length > 0;
  return {
    title: 'releaseInFinally',
    edits: [
      prepend(first, lines('try {', '\t')),
      ...indentRange(release.parent, [first.range[0], release.range[0]]),
      prepend(release, lines(...(movesReturn ? [`\t${textOf(moved)}`] : []), '} finally {', '\t')),
      ...indentRange(release, release.range),
      replaceRange(release, [release.range[1], (movesReturn ? moved : release).range[1]], lines('', '}')),
    ],
    caveats: [{ change: 'releasesOnError' }],
  };
}

const returnsVariable = (statement: Node): boolean =>
  statement.type === 'ReturnStatement' && statement.argument?.type === 'Identifier';

/** A jump out of `finally` would discard the work's result or error. */
const canRunInFinally = (statement: Node): boolean =>
  /^(?:Expression|If)Statement$/.test(statement.type) &&
  !nodesIn(statement).some(({ type }) => /^(?:Return|Throw|Break|Continue)Statement$/.test(type));

const referencesTo = (statements: readonly Node[]): Node[] =>
  statements
    .flatMap((node) => sourceOf(node).getDeclaredVariables(node))
    .flatMap(({ references }) => references.map(({ identifier }) => identifier));

/** The index after the acquire and after the test of its result; past the end if the `finally` could run without the lock. */
function findStartOfWork(body: readonly Node[], acquires: readonly Node[]): number {
  const start = body.findIndex((statement) => acquires.some((call) => isWithin(call, statement)));
  const acquire = body[start];
  if (!acquire) return body.length;
  const results = referencesTo([acquire]);
  const isTest = (node: Node): boolean =>
    node.type === 'IfStatement' &&
    [...acquires, ...results].some((part) => isWithin(part, node.test)) &&
    leaves(node.consequent);
  const test = body.findLastIndex(isTest);
  if (test >= 0) return test + 1;
  // Without a test, the acquire has to throw when it is refused.
  const isPlain =
    acquire.type === 'VariableDeclaration' ||
    (acquire.type === 'ExpressionStatement' && acquire.expression.type === 'AwaitExpression');
  return isPlain &&
    results.every(({ parent }) =>
      /^(?:VariableDeclarator|MemberExpression|CallExpression)$/.test(parent?.type ?? ''),
    )
    ? start + 1
    : body.length;
}
