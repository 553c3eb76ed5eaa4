/** A library's lock is not meant to expire if the project has code that releases its handle, stores it, or gives it to a function. */
import { consumerOf, isFunction, isPromiseMethod, propertyName } from 'lockproof-engine/syntax';
import { isReleaseName } from 'lockproof-engine/vocabulary';
import type { FileLock } from '../../locks/index.ts';
import { qualifiedNameOf } from '../../semantic/effects/built-ins.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { referencesTo } from '../../semantic/resolution/references.ts';
import { calleeName, unwrap } from '../../semantic/syntax/ast.ts';
import { readsOfName } from '../../semantic/syntax/variables.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { isHarmlessCall } from '../key-search/escapes.ts';

export function findUseOfHandle(
  file: OpenFile,
  { releases, lifetime, commands: [first] }: FileLock,
): Node | undefined {
  if (releases.length > 0 || !first?.command.library || file.language) return undefined;
  // Each call on the way to the acquire may yield the handle, or pass it to a Node-style callback.
  const handles = new Set(first.command.callStack.flatMap((call) => [call, ...readsInCallback(call, 1)]));
  for (const handle of handles) {
    const consumer = consumerOf(handle);
    // A leader has to store its handle in order to renew it, so there the reads of that property decide.
    if (lifetime === 'leadership' && consumer?.type === 'AssignmentExpression')
      for (const read of referencesTo(consumer.right)) handles.add(read);
    else if (consumer && mayRelease(consumer, handle, file)) return handle;
    for (const copy of consumer ? listCopies(consumer) : []) handles.add(copy);
  }
  return undefined;
}

function mayRelease(consumer: Node, handle: Node, file: OpenFile): boolean {
  switch (consumer.type) {
    case 'MemberExpression':
      return isReleaseName(propertyName(consumer));
    case 'AssignmentExpression':
      return consumer.left.type === 'MemberExpression';
    case 'VariableDeclarator':
      return (
        consumer.id.type === 'ObjectPattern' &&
        consumer.id.properties.some((each) => isReleaseName(propertyName(each)))
      );
    case 'CallExpression':
      return (
        !file.locks().isTraced(consumer) &&
        !isHarmlessCall(consumer) &&
        (unwrap(consumer.callee) === handle ||
          isReleaseName(calleeName(consumer)) ||
          !!targetOf(consumer.callee))
      );
    default:
      return false;
  }
}

/** The expressions that hold the handle after a node has taken it. */
function listCopies(consumer: Node): Node[] {
  switch (consumer.type) {
    case 'VariableDeclarator':
      return readsOfName(consumer.id);
    case 'AssignmentExpression':
      return [consumer, ...readsOfName(consumer.left)];
    case 'MemberExpression':
      if (propertyName(consumer) === 'then') return [consumer.parent, ...readsInCallback(consumer.parent, 0)];
      return isPromiseMethod(propertyName(consumer)) ? [consumer.parent] : [];
    case 'CallExpression':
      return qualifiedNameOf(consumer.callee)?.startsWith('Promise.') ? [consumer] : [];
    default:
      return WRAPPING.includes(consumer.type) ? [consumer] : [];
  }
}

const WRAPPING: readonly `${Node['type']}`[] = [
  'ArrayExpression',
  'ConditionalExpression',
  'LogicalExpression',
  'ObjectExpression',
  'Property',
];

function readsInCallback(call: Node, position: number): Node[] {
  const given: readonly Node[] = call.type === 'CallExpression' ? call.arguments : [];
  return readsOfName(given.find(isFunction)?.params[position]);
}
