/** Turns on the renewal of a lease that the runtime already acquires. */
import type { Lock } from '../../../locks/index.js';
import { calleeName, objectProperty } from '../../../semantic/ast.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import { holderOf } from '../../../semantic/reply-uses.js';
import { isReassigned } from '../../../semantic/variables.js';
import { decline } from '../../plan/draft.js';
import { append, lines, statementsIn } from '../text/edits.js';
import { assertInFinally, findRelease, isAcquiredAt, type RenewingLease } from './section.js';
import type { TokenPlan } from '../lock/token.js';

export function turnOnRenewal(plan: TokenPlan, lock: Lock, { call, keys }: RedisCommand): RenewingLease {
  const reply = replyNode(call);
  const variable = holderOf(reply) ?? decline('outOfScope', call);
  const declaration = reply.parent?.parent;
  const isScoped = declaration?.type === 'VariableDeclaration' && declaration.kind === 'await using';
  const last = call.arguments.at(-1) ?? call;
  const property =
    last.type === 'ObjectExpression' && !objectProperty(last, 'renew') ? last.properties.at(-1) : null;
  if (!property && last !== keys[0]) decline('outOfScope', last);
  const separator = property && property.loc.start.line > last.loc.start.line ? lines(',', '') : ', ';
  const mayBeRefused = calleeName(call)?.startsWith('try') ?? true;
  plan.edits.push(property ? append(property, `${separator}renew: true`) : append(last, ', { renew: true }'));
  return {
    acquire: call,
    name: variable.name,
    work: isScoped
      ? (statementsIn(declaration.parent) ?? [])
      : [assertInFinally(call, findRelease(lock, call)).block],
    isHeldAt: (place) => !mayBeRefused || isAcquiredAt(place, call),
    reachesCallbacks: !isReassigned(variable),
  };
}
