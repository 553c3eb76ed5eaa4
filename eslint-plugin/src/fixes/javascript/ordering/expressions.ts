/** The fixes of ordering defects that edit one expression. All of them change behaviour, so they are suggestions. */
import { functionOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { isFunction, isPromiseMethod, propertyName } from 'lockproof-engine/syntax';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { Node } from '../../../support/types.ts';
import { tag, type Candidate } from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import { isTypeScript, textOf } from '../../../semantic/sources.ts';
import { mayLackPromise } from '../command/channel.ts';
import { append, block, operandText, prepend, replace } from '../text/edits.ts';
import { writeOwnWarning } from '../text/logger.ts';

/** Iterations, timers and Node-style calls return no promise of their callbacks, so awaiting them waits for nothing. */
function mayDropCallback(node: Node): boolean {
  if (node.type !== 'CallExpression') return false;
  const method = propertyName(node.callee) ?? '';
  if (isPromiseMethod(method) || /^\$?transaction$/.test(method)) return false;
  return (
    /^(?:forEach|map)$/.test(method) ||
    mayLackPromise(node) ||
    node.arguments.some((argument) => isFunction(resolve(argument)))
  );
}

export const canAwait = ({ node }: FixRequest): boolean =>
  functionOf(node)?.async === true &&
  !mayDropCallback(node) &&
  /^(?:Expression|Return)Statement$/.test(node.parent?.type ?? '');

/** A bare `await` would let a failed release replace the result of finished work. */
export function awaitRelease(request: FixRequest): Candidate {
  const { node } = request;
  if (!canAwait(request)) return null;
  return {
    title: 'awaitRelease',
    edits: tag('other', [prepend(node, 'await '), append(node, '.catch(console.warn)')]),
    caveats: [{ change: 'awaitsRelease' }],
  };
}

/** Only for the library's own call: its result is a promise, and nothing reads it. */
export function catchRejection({ node, finding }: FixRequest): Candidate {
  const call = node.parent?.type === 'ChainExpression' ? node.parent : node;
  const isDropped =
    call.parent?.type === 'AwaitExpression' && call.parent.parent.type === 'ExpressionStatement';
  if (!isDropped || finding?.related?.site !== node) return null;
  const warning = writeOwnWarning(node, '`Could not release the lock: ${String(error)}`');
  const handler = warning
    ? block(`(error${isTypeScript(node) ? ': unknown' : ''}) =>`, `${warning};`)
    : 'console.warn';
  return {
    title: 'awaitRelease',
    edits: tag('other', [append(node, `.catch(${handler})`)]),
    caveats: [{ change: 'logsFailedRelease' }],
  };
}

export function correctUnit({ node, finding }: FixRequest): Candidate {
  const ttl = unwrap(node);
  if (ttl.type === 'CallExpression') return null;
  const { msPerUnit = 1, meantMsPerUnit = 1 } = finding?.details ?? {};
  const factor = meantMsPerUnit / msPerUnit;
  const amount = ttl.type === 'Literal' ? ttl.value : null;
  if (typeof amount === 'string') return null;
  const isScaled =
    ttl.type === 'BinaryExpression' &&
    ttl.operator === '*' &&
    ttl.right.type === 'Literal' &&
    ttl.right.value === 1000;
  const inSeconds = isScaled ? textOf(ttl.left) : `Math.ceil(${operandText(node)} / 1000)`;
  const converted = factor > 1 ? `${operandText(node)} * ${factor}` : inSeconds;
  const code = typeof amount === 'number' ? String((amount * meantMsPerUnit) / msPerUnit) : converted;
  return { title: 'rightUnit', edits: tag('other', [replace(node, code)]), caveats: [{ change: 'newTtl' }] };
}
