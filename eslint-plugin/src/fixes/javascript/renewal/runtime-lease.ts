/** Turns on the renewal of a lease that the runtime already acquires. */
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import { calleeName, functionOf, objectProperty } from '../../../semantic/ast.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import { holderOf } from '../../../semantic/reply-uses.js';
import { isReassigned } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { append, lines, statementsIn } from '../text/edits.js';
import { acquireOf, isAcquiredAt } from './outcome.js';
import { closeSection, type RenewedSection } from './section.js';
import type { TokenPlan } from '../lock/token.js';

export function turnOnRenewal(plan: TokenPlan, lock: FileLock, { call, keys }: RedisCommand): RenewedSection {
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
  const releases = lock.releases
    .map((one) => one.call)
    .filter((one) => one.range[0] >= call.range[1] && contains(functionOf(call) ?? one, one));
  const acquire = acquireOf(call, !mayBeRefused);
  const holder = {
    acquire,
    name: variable.name,
    isHeldAt: (place: Node) => isAcquiredAt(place, acquire),
    reachesCallbacks: !isReassigned(variable),
  };
  if (isScoped)
    return { ...holder, acquire: call, work: statementsIn(declaration.parent) ?? [], releases, wrapped: [] };
  const isOwn = (anchor: Node): boolean =>
    lock.releases.some((one) => one.call === anchor && !one.isSentElsewhere);
  return closeSection(
    plan,
    holder,
    releases.map((anchor) => ({ anchor, isCertain: isOwn(anchor), isByToken: false })),
  );
}
