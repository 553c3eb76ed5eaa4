/**
 * Lets a later request compare the owner that a hold or a leadership stores, where it has that value.
 *
 *     await redis.set(`seat:${seatId}`, userId, 'EX', 600, 'NX');
 *     …
 *     await redis.del(`seat:${hold.seatId}`);        await releaseLease(redis, `seat:${hold.seatId}`, String(hold.userId));
 *
 * No run connects the two requests, so the value is chosen by its name, and the fix is unsafe.
 */
import { propertyName } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import { mayConvertValue, serialisedOperandOf } from '../../../project/description/uses/generic-wrappers.js';
import { findUses, type JavaScriptUse } from '../../../project/description/uses/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { functionOf, rootOf, unwrap } from '../../../semantic/ast.js';
import { isErrorHandled } from '../../../semantic/functions.js';
import { isPure } from '../../../semantic/purity.js';
import { nodesIn, spanOf, textOf } from '../../../semantic/sources.js';
import { evaluateString } from '../../../semantic/strings.js';
import { hasType, mayHaveType } from '../../../semantic/types.js';
import { bindingOf, variableNamed } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import type { Draft } from '../../plan/draft.js';
import { listCaveats } from './caveats.js';
import { makeAtomic } from './make-atomic.js';
import { followsFromKey, stringRef, TokenPlan } from './token.js';

export function compareStoredOwner(file: OpenFile, lock: FileLock, command: Node): Draft | null {
  if (lock.acquire && lock.lifetime === 'section') return null;
  const { uses } = findUses(file, lock);
  const use = uses.find(({ call }) => call === command);
  const [name, another] = new Set(uses.filter(({ role }) => role === 'acquire').map(nameOfOwner));
  if (!use || use.guard || use.isAtomic || !name || another !== undefined) return null;
  if ((use.role !== 'release' && use.role !== 'renew') || uses.some(({ role }) => role === 'overwrite'))
    return null;
  const owner = findInRecordOfKey(use, name);
  if (!owner) return null;
  const plan = new TokenPlan();
  const token = stringRef(hasType(owner, 'string') ? textOf(owner) : `String(${textOf(owner)})`);
  const edits = makeAtomic(plan, use, token, { all: [], keepsRedisErrors: isErrorHandled(use.call) });
  const { edits: imports, importsRuntime } = plan.names.finish();
  return {
    title: use.role === 'release' ? 'releaseByToken' : 'renewByToken',
    edits: [...imports, ...edits],
    caveats: [{ change: 'ownerAssumed', at: spanOf(owner) }, ...listCaveats(plan, [], [use])],
    importsRuntime,
  };
}

/** The last name of a stored value that is one variable or field, such as the `userId` of `String(body.userId)`. */
function nameOfOwner(acquire: JavaScriptUse): string | null {
  const { value } = acquire;
  if (!value || serialisedOperandOf(acquire) || mayConvertValue(acquire) || followsFromKey(acquire))
    return null;
  const [part, another] = evaluateString(value).filter((one) => !('text' in one) || one.text !== '');
  const isPlain = part && !another && 'hole' in part && !mayHaveType(value, 'bytes', 'object');
  const written = nodesIn(value).filter(
    (node) => node.type === 'Identifier' && node.name !== 'String' && node.name !== 'toString',
  );
  const name = isPlain && isPure(value) ? propertyName(written.at(-1) ?? value) : null;
  // Any record has an `id`, which is seldom that of the owner.
  return name === 'id' || name === '_id' ? null : name;
}

/** A field that the function reads of a record from which it also takes the key. */
function findInRecordOfKey({ call, key }: JavaScriptUse, name: string): Node | undefined {
  const records = evaluateString(key).flatMap(({ node }) =>
    node.type === 'MemberExpression' ? textOf(node.object) : [],
  );
  return nodesIn(functionOf(call) ?? call).find((node) => {
    if (node.type !== 'MemberExpression' || propertyName(node) !== name || node.optional) return false;
    const variable = bindingOf(rootOf(node));
    return (
      records.includes(textOf(unwrap(node.object))) &&
      !!variable &&
      variableNamed(call, variable.name) === variable
    );
  });
}
