/** Statement edits that the fixes of single calls share. */
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt, CALLS, childrenOf, closest, field } from '../../frontends/syntax.js';
import { Obstacle, type Caveat, type Draft } from '../plan/draft.js';
import type { Edit } from '../result.js';
import { findDefinitions, listVariables, targetsOf } from './bindings.js';
import { obstacleAt, type Command, type Dialect, type Source } from './dialect.js';
import { insertAfter, removeStatement, replaceStatement } from './edits.js';
import {
  discardingStatement,
  inSameFunction,
  isInBlock,
  listStatements,
  scopeOf,
  statementOf,
  withAwait,
  withoutParentheses,
} from './nodes.js';

/** Writes the lines of an `if` with one statement. */
export type WriteIf = (condition: string, statement: string) => string[];

/** Adds a test of a reply that is discarded, or stored in a variable. @param write receives the reply expression */
export function insertReplyTest(call: Syntax, write: (reply: string) => string[]): Edit {
  const reply = withAwait(call);
  const discarding = discardingStatement(call);
  if (discarding) return replaceStatement(discarding, write(reply.text));
  const [target] = targetsOf(reply);
  const statement = statementOf(call);
  if (target?.type !== 'identifier' || reply.parent?.parent?.id !== statement.id)
    throw new Obstacle('replyPassedOn');
  return insertAfter(statement, write(target.text));
}

/** Makes a refused acquire throw. @param failed writes the condition that the reply is a refusal */
export function throwWhenBusy(
  call: Syntax,
  statement: string,
  failed: (reply: string) => string,
  writeIf: WriteIf,
): Draft {
  // A handler would catch the exception, a `finally` would release another request's lock, and a loop may be retrying.
  if (
    closest(call, [
      'try_statement',
      'try_with_resources_statement',
      'while_statement',
      'for_statement',
      'do_statement',
    ])
  )
    throw new Obstacle('whenBusy');
  const branch = statementOf(call);
  const condition = branch.type === 'if_statement' ? field(branch, 'condition') : null;
  const last = listStatements(field(branch, 'consequence')).at(-1);
  const onlyLogs =
    condition &&
    withoutParentheses(condition).text === failed(withAwait(call).text) &&
    last?.type === 'expression_statement' &&
    isInBlock(last);
  const edit = onlyLogs
    ? insertAfter(last, [statement])
    : insertReplyTest(call, (reply) => writeIf(failed(reply), statement));
  return { title: 'throwWhenBusy', edits: [edit], caveats: [{ change: 'stopsWhenBusy' }] };
}

export function releaseWhenHeld(call: Syntax, isHeld: string, writeIf: WriteIf): Draft | null {
  const statement = discardingStatement(call);
  // The release also stops throwing when the lease has expired.
  return (
    statement && {
      title: 'whenHeld',
      edits: [replaceStatement(statement, writeIf(isHeld, statement.text))],
      caveats: [{ change: 'behaviour' }],
    }
  );
}

/** The EXPIRE that follows an acquire, with the edit that removes it. Throws unless its TTL can move into the acquire. */
export function removeLateExpire(
  acquire: Syntax,
  { source, commandOf, checkClient }: Dialect,
): { expire: Command; edit: Edit; caveats: readonly Caveat[] } {
  const call = source.finding.related && callAt(source.root, source.finding.related.site);
  const expire = call && commandOf(call);
  const statement = call && discardingStatement(call);
  if (
    expire?.name !== 'expire' ||
    !statement ||
    !isInBlock(statement) ||
    !inSameFunction(statement, acquire) ||
    commandOf(acquire)?.client.text !== expire.client.text
  )
    throw new Obstacle('expiryApart');
  const isAvailable = (variable: Syntax): boolean =>
    findDefinitions(variable.text, scopeOf(acquire)).every(
      ({ endIndex }) => endIndex < statementOf(acquire).startIndex,
    );
  if (!expire.args.flatMap(listVariables).every(isAvailable))
    throw obstacleAt(source, 'outOfScope', statement);
  return { expire, edit: removeStatement(withEmptiedBranch(statement)), caveats: checkClient(expire) };
}

/** The `if` around a statement, where it would be left empty. */
function withEmptiedBranch(statement: Syntax): Syntax {
  if (childrenOf(statement.parent).length > 1) return statement;
  const branch = closest(statement, ['if_statement']);
  const isFlag = branch && /^if \(?(?:\w+|Boolean\.TRUE\.equals\(\w+\))\)? ?[:{]/.test(branch.text);
  if (
    !isFlag ||
    field(branch, 'alternative') ||
    listStatements(field(branch, 'consequence'))[0]?.id !== statement.id
  )
    throw new Obstacle('expiryApart');
  return withEmptiedBranch(branch);
}

const EFFECTS = [
  ...CALLS,
  'assignment',
  'assignment_expression',
  'assignment_statement',
  'dec_statement',
  'inc_statement',
  'send_statement',
];

/** Throws if leaving at the end of `exit` would skip a call or an assignment in the rest of `scope`. */
export function assertNoCleanUpAfter(exit: Syntax, scope: Syntax | null, source: Source): void {
  const skipped = scope?.descendantsOfType(EFFECTS).find(({ startIndex }) => startIndex >= exit.endIndex);
  if (skipped) throw obstacleAt(source, 'skipsCleanUp', skipped);
}
