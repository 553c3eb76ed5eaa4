/** Finds the code with which a helper announces success behind a command whose reply it drops. For a lost lock, that would be untrue. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import {
  findAwaitingStatement,
  isLogStatement,
} from '../../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import {
  functionOf,
  propertyValuesOf,
  rootOf,
  stringValue,
  unwrap,
} from '../../../../semantic/syntax/ast.ts';
import { isInTryHandler } from '../../../../semantic/syntax/functions.ts';
import { holderOf } from '../../../../semantic/flow/reply-uses.ts';
import { commandAt, hasNodeOfType, nodesIn } from '../../../../semantic/sources.ts';
import { statementsAfter, upToExit } from '../../../../semantic/syntax/statements.ts';
import { bindingOf } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.ts';
import type { CallFacts } from './placement.ts';

/** The claims that stand in the command's block, and so can read its outcome. */
export interface Claims {
  readonly kind: 'claimed';
  readonly statement: Node;
  readonly logs: readonly Node[];
  /** The `true` in the helper's result. */
  readonly success: Node | null;
}

/** A result further out, which the helper returns at once, with `false`, for a lost lock. */
export interface Denial {
  readonly kind: 'denied';
  readonly result: Node;
  readonly success: Node;
}

/** A result that cannot be made to depend on the outcome. */
interface KeptClaim {
  readonly kind: 'kept';
  readonly result: Node;
}

export function matchClaims(
  { call }: JavaScriptUse,
  { isConditional, reply: yields }: CallFacts,
): Claims | Denial | KeptClaim | null {
  const [fn, statement] = [functionOf(call), findAwaitingStatement(call)];
  if (!fn || !statement) return null;
  const isHelper = !isInTryHandler(call) && onlySends(fn, call);
  // Within a request, a log changes only where the fix's own warning would contradict it.
  if (!isHelper && yields !== 'unlogged') return null;
  const following = upToExit(statementsAfter(statement));
  const exit = following.find((one) => one.type === 'ReturnStatement');
  const between = following.filter((one) => one !== exit);
  // A call with a precondition gets a block of its own.
  const seesOutcome = (one: Node | undefined): boolean => !isConditional && one?.parent === statement.parent;
  const logs = between.filter((one) => seesOutcome(one) && isLogStatement(one) && announcesSuccess(one));
  const result = isHelper ? exit?.argument : null;
  const success = result && findSuccess(result);
  if (!success) return logs.length > 0 ? { kind: 'claimed', statement, logs, success: null } : null;
  if (!mayBeFalse(fn, result)) return { kind: 'kept', result };
  if (seesOutcome(exit)) return { kind: 'claimed', statement, logs, success };
  return between.every(isLogStatement) ? { kind: 'denied', result, success } : { kind: 'kept', result };
}

/** True if the function waits only for its client, for reads and for this command. The result of any other may be about its work. */
function onlySends(fn: FunctionNode, command: CallExpression): boolean {
  const client = bindingOf(rootOf(command));
  return nodesIn(fn.body).every((node) => {
    if (node.type !== 'AwaitExpression' || contains(node, command) || contains(command, node)) return true;
    const awaited = unwrap(node);
    const op = commandAt(awaited)?.op;
    const name = propertyName(awaited.type === 'CallExpression' ? awaited.callee : awaited) ?? '';
    return (
      op === 'get' || op === 'exists' || (!!client && holderOf(node) === client) || PREPARES_CLIENT.test(name)
    );
  });
}

/** Heuristics. */
const PREPARES_CLIENT = /connect|ready|^init/i;
const ANNOUNCES_SUCCESS = /released|unlocked|freed|renewed|extended|释放|解锁|续期/i;

const announcesSuccess = (log: Node): boolean =>
  nodesIn(log).some((node) =>
    ANNOUNCES_SUCCESS.test(node.type === 'TemplateElement' ? node.value.raw : (stringValue(node) ?? '')),
  );

/** `true` itself, or the one `true` of an object such as `{ success: true, key }`. */
function findSuccess(result: Node): Node | null {
  const values = result.type === 'ObjectExpression' ? propertyValuesOf(result) : [result];
  const [only = null, another] = values.filter((one) => one.type === 'Literal' && one.value === true);
  return another ? null : only;
}

/** A declared type may tie `true` to other fields, as a discriminated union does. */
const mayBeFalse = ({ returnType }: FunctionNode, result: Node): boolean =>
  !returnType ||
  (!hasNodeOfType(returnType, 'TSLiteralType') &&
    (result.type === 'Literal' || hasNodeOfType(returnType, 'TSBooleanKeyword')));
