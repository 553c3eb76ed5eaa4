/** Puts a call that compares the token in the place of a DEL or an EXPIRE that does not. */
import type { Act } from '../locks/index.js';
import { calleeName, functionOf, parentOf, unwrap, wrapped } from '../syntax/ast.js';
import { replyNode, type RedisCommand } from '../syntax/commands.js';
import type { CallExpression, Node, SourceCode, Statement } from '../types.js';
import type { Reason } from './by-hand.js';
import { extendsLock, type Comparing } from './comparing.js';
import { hearingAt, tellWhenLost } from './hearing.js';
import { lossWarning } from './logger.js';
import { ifInPlace, statementAround } from './place.js';
import { replaceNode, type Edit } from './repair.js';
import { clientSupport } from './runtime.js';
import { isDropped, isPassedOn } from './uses.js';

/** Compares where nobody did; what reads the reply gets a number, as before. */
export function compare(
  sourceCode: SourceCode,
  { call: write, count, tells }: Comparing,
  act: Act,
  token: string,
  needs: readonly string[],
  statement: Statement | null = statementAround(act.call),
): Edit[] | null {
  const { call } = act;
  const text = write(act, token);
  const reply = wrapped(replyNode(call));
  // `redis?.del(key)`: without a client there is nothing to release.
  const needed = [...optionalObject(sourceCode, call), ...needs];
  const guard = needed.map((name) => `${name} && `).join('');
  const fn = parentOf(reply);
  if (
    fn?.type === 'ArrowFunctionExpression' &&
    (isPassedOn(sourceCode, reply) || fn.parent.type === 'ConditionalExpression')
  ) {
    const [at] = fn.range;
    const edit = replaceNode(reply, inPlaceOf(reply, guard + count(act, `(await ${text})`)));
    return fn.async ? [edit] : [{ range: [at, at], text: 'async ' }, edit];
  }
  if (!isDropped(call)) {
    if (isAwaited(reply) || isReturned(reply))
      return [replaceNode(reply, inPlaceOf(reply, guard + count(act, `(await ${text})`)))];
    // The promise goes on to somebody who waits for it.
    return needed.length > 0
      ? null
      : [replaceNode(call, `${text}.then((answer) => (${count(act, 'answer')}))`)];
  }
  if (extendsLock(act)) {
    const hearing = hearingAt(sourceCode, call);
    const told = hearing && tellWhenLost(sourceCode, hearing, call, text, guard);
    if (told) return [...hearing.edits, told];
  } else if (!tells && isAwaited(reply) && parentOf(reply) === statement) {
    return [ifInPlace(sourceCode, statement, `${guard}!(await ${text})`, lossWarning(sourceCode, statement))];
  }
  if (needed.length === 0) return [replaceNode(call, text)];
  // The rest of the statement has to run in any case.
  if (statement?.type !== 'ExpressionStatement' || !isChained(call, statement)) return null;
  const [at] = statement.range;
  return [{ range: [at, at], text: `if (${needed.join(' && ')}) ` }, replaceNode(call, text)];
}

/** `void redis.del(key).catch(…);` */
function isChained(call: Node, statement: Node): boolean {
  for (let inner = call, up = parentOf(call); up && up !== statement; inner = up, up = parentOf(up)) {
    if (up.type === 'ArrayExpression' || (up.type === 'CallExpression' && up.callee !== inner)) return false;
  }
  return true;
}

function optionalObject(sourceCode: SourceCode, { callee }: CallExpression): string[] {
  return callee.type === 'MemberExpression' && callee.optional ? [sourceCode.getText(callee.object)] : [];
}

export const inPlaceOf = (node: Node, text: string): string =>
  /^(?:VariableDeclarator|ReturnStatement)$/.test(parentOf(node)?.type ?? '') ? text : `(${text})`;

export const isAwaited = (reply: Node): boolean => reply.type === 'AwaitExpression';

/** An async function may as well wait for what it returns. */
export const isReturned = (reply: Node): boolean =>
  parentOf(reply)?.type === 'ReturnStatement' && functionOf(reply)?.async === true;

/** `set(key, value, 30, { NX: true })`: no library reads it so. */
export const isOfHouse = ({ op, call: { arguments: given } }: RedisCommand): boolean =>
  op === 'set' && given.length > 3 && given.at(-1)?.type === 'ObjectExpression';

/** What keeps the command from being written in another way, with the same client. */
export function obstacleAt(
  sourceCode: SourceCode,
  { command, keyNode, library, call, isSentElsewhere }: Act,
): Reason | null {
  // What is called there has methods like a client, and is none.
  if (isSentElsewhere) return 'sentElsewhere';
  if (!command) return 'otherCommand';
  if (isOfHouse(command)) return 'otherClient';
  if (command.queued) return 'inPipeline';
  if (command.callback) return 'answersCallback';
  // Promisified methods belong to clients that answer to callbacks.
  const isMethod = unwrap(call.callee).type === 'MemberExpression' && !calleeName(call)?.endsWith('Async');
  if (!command.receiver || !isMethod) return 'sentElsewhere';
  if (!keyNode || command.keys.length !== 1) return 'severalKeys';
  return clientSupport(sourceCode, command.receiver, library) === 'no' ? 'otherClient' : null;
}

/** Is the client surely one that the runtime serves? */
export const isSeen = (sourceCode: SourceCode, { command, library }: Act): boolean =>
  command?.receiver ? clientSupport(sourceCode, command.receiver, library) === 'seen' : false;
