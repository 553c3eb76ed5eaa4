/**
 * Code that splits the lock's value and takes its first parts does not notice one more.
 *
 *     const stamp = `${who}/${Date.now()}`;          const stamp = `${who}/${Date.now()}/${randomUUID()}`;
 *     const [who, since] = stored.split('/');
 */
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import type { LockUse } from '../../../project/records/index.ts';
import { readsOfReply, testsPresence } from '../../../semantic/flow/reply-uses.ts';
import { constantTextOf, evaluateString } from '../../../semantic/strings/evaluate.ts';
import { calleeName, wrapped } from '../../../semantic/syntax/ast.ts';
import { chainedCall } from '../../../semantic/syntax/functions.ts';
import type { Node } from '../../../support/types.ts';

/** The separator at which a reader splits this value. Null if it does anything else with it, or may look behind its last part. */
export function findSeparator(reader: JavaScriptUse | LockUse, value: Node): string | null {
  if (reader.role !== 'readValue' || !('call' in reader) || reader.wrappers.length > 0) return null;
  const [separator = null, ...others] = readsOfReply(reader.call)
    .filter((read) => !testsPresence(read))
    .map((read) => {
      const split = chainedCall(read);
      const text =
        split?.arguments[0] && calleeName(split) === 'split' ? constantTextOf(split.arguments[0]) : null;
      // The separator has to stand in a template as it is.
      if (!split || text?.length !== 1 || !/[\w :/|@#.,;-]/.test(text)) return null;
      const fixed = evaluateString(value).map((part) => ('text' in part ? part.text : ''));
      return countTakenParts(split) <= fixed.join('').split(text).length ? text : null;
    });
  return others.every((other) => other === separator) ? separator : null;
}

function countTakenParts(split: Node): number {
  const { parent } = wrapped(split);
  if (parent?.type === 'MemberExpression' && parent.property.type === 'Literal')
    return Number(parent.property.value) + 1;
  const pattern = parent?.type === 'VariableDeclarator' ? parent.id : null;
  return pattern?.type === 'ArrayPattern' && pattern.elements.at(-1)?.type !== 'RestElement'
    ? pattern.elements.length
    : Infinity;
}
