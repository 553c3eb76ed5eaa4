/** Statement edits that the fixes of single calls share. */
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt, CALLS, childrenOf, closest, field } from '../../frontends/syntax.ts';
import { Obstacle, type PreviewDraft } from '../draft/index.ts';
import type { Edit } from '../result.ts';
import { findOperandDefinitions, targetsOf } from './bindings.ts';
import { obstacleAt, type Command, type Dialect, type LoggingWriter } from './dialect.ts';
import { insertAfter, removeStatement, replaceStatement } from './edits.ts';
import {
  discardingStatement,
  inSameFunction,
  isInBlock,
  listStatements,
  statementOf,
  withAwait,
  withoutParentheses,
} from './nodes.ts';

/** How a language with exceptions spells the test of a reply. */
export interface ReplySyntax {
  /** Writes the lines of an `if` with one statement. */
  readonly writeIf: (condition: string, statement: string) => string[];
  /** Writes the condition that a reply means failure. */
  readonly failed: (reply: string) => string;
}

/** Runs a statement if a call has failed whose reply is discarded, or stored in a variable. */
function insertReplyTest(call: Syntax, onFailure: string, { writeIf, failed }: ReplySyntax): Edit {
  const reply = withAwait(call);
  const discarding = discardingStatement(call);
  if (discarding) return replaceStatement(discarding, writeIf(failed(reply.text), onFailure));
  const [target] = targetsOf(reply);
  const statement = statementOf(call);
  if (target?.type !== 'identifier' || reply.parent?.parent?.id !== statement.id)
    throw new Obstacle('replyPassedOn');
  return insertAfter(statement, writeIf(failed(target.text), onFailure));
}

export function warnWhenLost(
  call: Syntax,
  { warn, finish }: LoggingWriter,
  syntax: ReplySyntax,
): PreviewDraft {
  const warning = warn('"The lock was lost before its release"');
  return { title: 'reportLoss', edits: finish([insertReplyTest(call, warning, syntax)]) };
}

export const BUSY_MESSAGE = '"The lock is held by another request"';

const ATTEMPTS = ['try_statement', 'try_with_resources_statement'];
const RETRIES = ['do_statement', 'for_statement', 'while_statement'];

/** Makes a refused acquire throw. */
export function throwWhenBusy(call: Syntax, statement: string, syntax: ReplySyntax): PreviewDraft {
  // A handler would catch the exception, a `finally` would release another request's lock, and a loop may be retrying.
  if (closest(call, [...ATTEMPTS, ...RETRIES])) throw new Obstacle('whenBusy');
  const branch = statementOf(call);
  const condition = branch.type === 'if_statement' ? field(branch, 'condition') : null;
  const last = listStatements(field(branch, 'consequence')).at(-1);
  const isRefusal = condition && withoutParentheses(condition).text === syntax.failed(withAwait(call).text);
  const onlyLogs = isRefusal && last?.type === 'expression_statement' && isInBlock(last);
  const edit = onlyLogs ? insertAfter(last, [statement]) : insertReplyTest(call, statement, syntax);
  return { title: 'throwWhenBusy', edits: [edit], caveats: [{ change: 'stopsWhenBusy' }] };
}

export function releaseWhenHeld(call: Syntax, isHeld: string, { writeIf }: ReplySyntax): PreviewDraft | null {
  const statement = discardingStatement(call);
  const edit = statement && replaceStatement(statement, writeIf(isHeld, statement.text));
  // The release also stops throwing when the lease has expired.
  return edit && { title: 'whenHeld', edits: [edit], caveats: [{ change: 'skipsLostRelease' }] };
}

/** The EXPIRE that follows an acquire, with the edit that removes it. Throws unless its TTL can move into the acquire. */
export function removeLateExpire(acquire: Syntax, dialect: Dialect): { expire: Command; edit: Edit } {
  const call = dialect.finding.related && callAt(dialect.root, dialect.finding.related.site);
  const expire = call && dialect.commandOf(call);
  const statement = call && discardingStatement(call);
  const isBeside = statement && isInBlock(statement) && inSameFunction(statement, acquire);
  if (
    expire?.name !== 'expire' ||
    !isBeside ||
    dialect.commandOf(acquire)?.client.text !== expire.client.text
  )
    throw new Obstacle('expiryApart');
  const isDefinedLater = ({ endIndex }: Syntax): boolean => endIndex >= statementOf(acquire).startIndex;
  if (expire.args.flatMap(findOperandDefinitions).some(isDefinedLater))
    throw obstacleAt(dialect, 'outOfScope', statement);
  const edit = removeStatement(withEmptiedBranch(statement));
  dialect.checkClient(expire);
  return { expire, edit };
}

/** The `if` around a statement, where it would be left empty. */
function withEmptiedBranch(statement: Syntax): Syntax {
  if (childrenOf(statement.parent).length > 1) return statement;
  const branch = closest(statement, ['if_statement']);
  const isFlag = branch && /^if \(?(?:\w+|Boolean\.TRUE\.equals\(\w+\))\)? ?[:{]/.test(branch.text);
  const [first] = listStatements(branch && field(branch, 'consequence'));
  if (!isFlag || field(branch, 'alternative') || first?.id !== statement.id)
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
export function assertNoCleanUpAfter(exit: Syntax, scope: Syntax | null, dialect: Dialect): void {
  const skipped = scope?.descendantsOfType(EFFECTS).find(({ startIndex }) => startIndex >= exit.endIndex);
  if (skipped) throw obstacleAt(dialect, 'skipsCleanUp', skipped);
}
