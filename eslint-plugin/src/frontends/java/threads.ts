/** Lowers the start of a project's own `Thread` or `Runnable` class to a call of its `run` method. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field } from '../syntax.js';
import { lowerExpression } from './expressions.js';
import { declaredType, initializerOf, plainType, type JavaFile } from './file.js';

const EXECUTOR_METHOD = /^(?:execute|submit|runAsync|schedule(?:AtFixedRate|WithFixedDelay)?)$/;

/** `task.start()`, `new Thread(task).start()`, `pool.submit(task)`; null for other calls. */
export function lowerThreadStart(call: Syntax, file: JavaFile): Node | null {
  const task = findTask(call);
  if (!task) return null;
  const type = plainType(field(initializerOf(task) ?? task, 'type')) || declaredType(task, file);
  const methods = file.classes.get(type)?.methods ?? file.imported.get(type)?.methods();
  if (!methods?.has('run') || methods.has('start')) return null;
  return file.tree.call(call, file.tree.member(call, lowerExpression(task, file), 'run'), []);
}

function findTask(call: Syntax): Syntax | undefined {
  const name = field(call, 'name')?.text ?? '';
  if (EXECUTOR_METHOD.test(name)) return argumentsOf(call)[0];
  const receiver = field(call, 'object');
  if (name !== 'start' || !receiver) return undefined;
  const thread = initializerOf(receiver) ?? receiver;
  return field(thread, 'type')?.text === 'Thread' ? argumentsOf(thread)[0] : receiver;
}
