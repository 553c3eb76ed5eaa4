/** What the key of a command may be, and what its value has in common with it. */
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { calledOn, calleeName } from '../../../semantic/syntax/ast.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import type { JavaScriptUse } from './index.ts';

export const mayBeList = (key: Node): boolean =>
  valuesOf(key).some(
    ({ node }) => node?.type === 'ArrayExpression' || (node?.type === 'CallExpression' && returnsList(node)),
  );

function returnsList(call: CallExpression): boolean {
  const [name, receiver] = [calleeName(call) ?? '', calledOn(call)];
  // Strings have these two methods too.
  if (name === 'slice' || name === 'concat') return !!receiver && mayHaveType(receiver, 'object');
  return (
    /^(?:map|flatMap|flat|keys|values|filter|split|sort|toSorted)$/.test(name) ||
    qualifiedNameOf(call.callee) === 'Array.from'
  );
}

/** Clients take other keys than strings too. */
export const suitsRuntime = (key: Node): boolean => !mayHaveType(key, 'bytes', 'number', 'object');

/** True if the value consists of constants and parts of the key, so that all competitors for the key store the same. */
export function followsFromKey({ key, value }: Pick<JavaScriptUse, 'key' | 'value'>): boolean {
  const inKey = identityOf(evaluateString(key));
  return !!value && evaluateString(value).every((part) => 'text' in part || inKey.includes(`‹${part.hole}›`));
}
