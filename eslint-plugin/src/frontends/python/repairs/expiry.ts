/** A time to live, set by the command that takes the lock. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { argumentsOf, field, childrenOf } from '../../syntax.js';
import { put, withoutLine } from '../../repairs/places.js';
import { calleeOf } from '../file.js';

/** How long a lock lasts at most that nobody gave a time. */
const LIMIT_SECONDS = 600;

/** What the times of EXPIRE and PEXPIRE are called in SET. */
const OPTIONS: Readonly<Record<string, string>> = { expire: 'ex', pexpire: 'px' };

/** @param late the call that sets the time of the lock after it was taken */
export function expire(taking: Syntax, late: Syntax | null): Edit[] | null {
  const name = methodOf(taking);
  if (name === 'acquire') return late ? null : limited(lockBehind(taking), 'timeout');
  if (name === 'lock') return late ? null : limited(taking, 'timeout');
  const [option, time] = late
    ? [OPTIONS[methodOf(late)], argumentsOf(late)[1]?.text]
    : ['ex', String(LIMIT_SECONDS)];
  const rest = late && withoutStatement(late);
  if (option === undefined || time === undefined || (late && !rest)) return null;
  const words = [...(name === 'setnx' ? ['nx=True'] : []), `${option}=${time}`].join(', ');
  const method = field(calleeOf(taking), 'attribute');
  const edits = added(taking, words);
  return method && /^set(?:nx)?$/.test(name) && edits
    ? [put(method, 'set'), ...edits, ...(rest ?? [])]
    : null;
}

const methodOf = (call: Syntax): string => field(calleeOf(call), 'attribute')?.text ?? '';

const limited = (call: Syntax | null, option: string): Edit[] | null =>
  call && added(call, `${option}=${LIMIT_SECONDS}`);

/** `lock.acquire()`: what `lock` was made by. */
function lockBehind(taking: Syntax): Syntax | null {
  const lock = field(calleeOf(taking), 'object');
  if (lock?.type === 'call') return lock;
  const makers = taking.tree.rootNode
    .descendantsOfType('assignment')
    .filter((one) => field(one, 'left')?.text === lock?.text && one.startIndex < taking.startIndex)
    .flatMap((one) => field(one, 'right') ?? []);
  const [maker] = makers.slice(-1);
  return maker?.type === 'call' && /lock$/i.test(calleeOf(maker).text) ? maker : null;
}

function added(call: Syntax, words: string): Edit[] | null {
  // `ex=ttl` stands there already, and is `None`.
  if (argumentsOf(call).some((arg) => /^(?:ex|px|timeout)$/.test(field(arg, 'name')?.text ?? '')))
    return null;
  const last = argumentsOf(call).at(-1);
  return last ? [{ range: [last.endIndex, last.endIndex], text: `, ${words}` }] : null;
}

/** Null where more hangs on the answer. */
function withoutStatement(call: Syntax): Edit[] | null {
  const answer = call.parent?.type === 'await' ? call.parent : call;
  const statement = answer.parent;
  if (statement?.type !== 'expression_statement') return null;
  return [childrenOf(statement.parent).length === 1 ? put(statement, 'pass') : withoutLine(statement)];
}
