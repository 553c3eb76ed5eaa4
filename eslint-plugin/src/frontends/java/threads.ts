/** Lowers the start of a lambda, or of a project's `Thread` or `Runnable` class, to a call that is not awaited. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, closest, field, fieldText, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { declaredType, initializerOf, plainType, type JavaFile } from './file.ts';

const EXECUTOR_METHOD = /^(?:execute|submit|runAsync|schedule(?:AtFixedRate|WithFixedDelay)?)$/;

/** `task.start()`, `new Thread(task).start()`, `pool.submit(task)`; null for other calls. */
export function lowerThreadStart(call: Syntax, file: JavaFile): Node | null {
  const task = findTask(call);
  if (!task) return null;
  if (task.type === 'lambda_expression')
    return isNeverJoined(call) ? file.tree.call(call, lowerExpression(task, file), []) : null;
  const type = plainType(field(initializerOf(task) ?? task, 'type')) || declaredType(task, file);
  const methods = file.classes.get(type)?.methods ?? file.imported.get(type)?.methods();
  if (!methods?.has('run') || methods.has('start')) return null;
  return file.tree.callMethod(call, lowerExpression(task, file), 'run', []);
}

function findTask(call: Syntax): Syntax | undefined {
  const name = fieldText(call, 'name');
  if (EXECUTOR_METHOD.test(name)) return argumentsOf(call)[0];
  const receiver = field(call, 'object');
  if (name !== 'start' || !receiver) return undefined;
  const thread = initializerOf(receiver) ?? receiver;
  return field(thread, 'type')?.text === 'Thread' ? argumentsOf(thread)[0] : receiver;
}

const JOINS = /\.(?:join|await\w*|shutdown|allOf|invokeAll)\(|\btry\s*\(/;

/** True if the task runs on another thread, its future is dropped, and the method waits for no thread. */
function isNeverJoined(call: Syntax): boolean {
  const name = fieldText(call, 'name');
  // Templates and callbacks have an `execute` too, which runs on the caller's thread.
  const isThread =
    name === 'execute' || name === 'submit'
      ? /executor|pool/i.test(fieldText(call, 'object'))
      : !name.startsWith('schedule');
  return (
    isThread &&
    call.parent?.type === 'expression_statement' &&
    !JOINS.test(closest(call, ['method_declaration'])?.text ?? '')
  );
}
