/** Answers that nobody heard: that the lock was lost, that somebody else has it. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../fixes/repair.js';
import { closest, field, childrenOf } from '../syntax.js';
import type { FixEmitter } from './hand.js';
import { indentAt, put } from './places.js';

/** Has somebody hear of a no; null where more hangs on the answer. */
export function hear(call: Syntax, hand: FixEmitter, then: string): Edit[] | null {
  const answer = call.parent?.type === 'await' ? call.parent : call;
  const holder = answer.parent;
  const branch = (text: string): string | null => {
    const condition = hand.refuses(call, text);
    return condition && hand.when(condition, then, indentAt(answer));
  };
  if (holder?.type === 'expression_statement') {
    const text = branch(answer.text);
    return text === null ? null : [put(holder, text)];
  }
  // `Long released = redis.execute(…);`
  const name = holder && (field(holder, 'left') ?? field(holder, 'name'));
  const statement = /^(?:assignment|variable_declarator)$/.test(holder?.type ?? '') ? holder?.parent : null;
  const text = name?.type === 'identifier' ? branch(name.text) : null;
  if (!statement || text === null || childrenOf(statement).at(-1)?.id !== holder?.id) return null;
  return [{ range: [statement.endIndex, statement.endIndex], text: `\n${indentAt(statement)}${text}` }];
}

/** `if (!lock.tryLock()) log.warn(…);` goes on to work: it has to end there. */
export function endWhenRefused(call: Syntax, hand: FixEmitter): Edit[] | null {
  const answer = call.parent?.type === 'await' ? call.parent : call;
  const branch = closest(call, ['if_statement']);
  const condition = branch && field(branch, 'condition')?.text.replace(/^\(|\)$/g, '');
  const then = branch && field(branch, 'consequence');
  const last = childrenOf(then).at(-1);
  if (!then || !last || !hand.blocks.includes(then.type)) return null;
  if (condition !== `!${answer.text}` && condition !== `not ${answer.text}`) return null;
  return [{ range: [last.endIndex, last.endIndex], text: `\n${indentAt(last)}${hand.refuse}` }];
}

/** Gives a lock back only where it was taken; null for a call that is a part of something else. */
export function releaseWhenHeld(call: Syntax, hand: FixEmitter): Edit[] | null {
  const statement = call.parent?.type === 'await' ? call.parent.parent : call.parent;
  const condition = hand.holds(call);
  if (statement?.type !== 'expression_statement' || condition === null) return null;
  return [put(statement, hand.when(condition, statement.text, indentAt(statement)))];
}
