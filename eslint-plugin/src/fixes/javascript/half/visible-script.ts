/** Finds the script of a release, however the client is asked to run it. */
import { contains } from 'lockproof-engine/syntax';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { scriptTextOf } from '../../../project/description/uses/roles.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { WITH_TESTS } from '../../../semantic/reach.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import {
  commandsIn,
  fileOf,
  nodesByName,
  nodesOfType,
  searchFiles,
  sourceOf,
  spanOf,
} from '../../../semantic/sources.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import { calleeName, stringValue } from '../../../semantic/syntax/ast.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { removeWithComments } from '../text/comments.ts';

/** The calls of `defineCommand` that give the client this call's method. */
const listDefinitions = (call: CallExpression): CallExpression[] =>
  nodesOfType(sourceOf(call).ast, 'CallExpression').filter(
    (one) => calleeName(one) === 'defineCommand' && stringValue(one.arguments[0]) === calleeName(call),
  );

/** True if the client's own `eval`, its `evalsha` or a defined command runs a script on one key and one value. */
export const runsOnKeyAndToken = ({ op, call, keys, args }: RedisCommand): boolean =>
  op === 'script' &&
  keys.length === 1 &&
  args.length === 1 &&
  (/^eval(?:sha)?$/i.test(calleeName(call) ?? '') || listDefinitions(call).length === 1);

/** Empty if no part of it is in sight. A helper that runs any script gets it from its caller. */
export function scriptOfUse({ command, wrappers }: JavaScriptUse): string {
  const given = wrappers.length > 0 && liftOperand(command.call.arguments[0], wrappers);
  return (given ? constantTextOf(given) : null) ?? scriptTextOf(command);
}

/** The release behind a call such as `runScript(UNLOCK, key, token)`, if that helper only hands its arguments to the client. */
export function findRunnerUse(call: Node): JavaScriptUse | null {
  const fn = call.type === 'CallExpression' && targetOf(call.callee);
  const [command, another] = fn ? commandsIn(fn) : [];
  if (!fn || !command || another || !asParameter(command.call.arguments[0] ?? call)) return null;
  const [key, value] = [command.keys[0], command.args[0]].map((operand) => liftOperand(operand, [call]));
  if (!key || !value || !isDropped(call)) return null;
  return {
    ...spanOf(call),
    role: 'release',
    call,
    command,
    wrappers: [call],
    key,
    value,
    isAtomic: true,
    guard: null,
  };
}

/** Removes the definition of a command that only this call has used. */
export function removeDefinition(call: CallExpression): DraftEdit[] {
  const [definition] = listDefinitions(call);
  const statement = definition?.parent;
  if (statement?.type !== 'ExpressionStatement' || !statementsIn(statement.parent)) return [];
  const name = calleeName(call) ?? '';
  const isOnlyUse =
    (nodesByName(sourceOf(call).ast).get(name) ?? []).every(
      (node) => contains(call, node) || contains(statement, node),
    ) && searchFiles(fileOf(call), name, undefined, WITH_TESTS).length === 1;
  return isOnlyUse ? [removeWithComments(statement)] : [];
}
