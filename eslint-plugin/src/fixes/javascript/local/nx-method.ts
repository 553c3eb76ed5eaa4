/**
 * Finds the method for SET NX that a project's wrapper already has beside its plain SET.
 *
 *     await cache.set(key, '1', 30);       await cache.setIfAbsent(key, '1', 30);
 */
import { propertyName } from 'lockproof-engine/syntax';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import { calledOn, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { listMethods, ownerOf } from '../../../semantic/types/contracts.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { asParameter } from '../../../semantic/syntax/functions.ts';
import { commandAt, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { isPrivate } from '../../../project/description/private-members.ts';
import { findDeclaringType, listDeclaredTypes } from '../wrapper/family.ts';
import { operandText, writeCall } from '../text/edits.ts';

interface Sent {
  readonly command: RedisCommand;
  /** The calls that lead to it, innermost first. */
  readonly wrappers: readonly CallExpression[];
}

const MAX_WRAPPERS = 2;

/** Null unless a method beside the callee takes the same arguments, and sends only their SET with NX through the same client. */
export function writeCallOfNxMethod(call: CallExpression): string | null {
  const { functions, gap } = targetsOf(call);
  const [fn, other] = functions;
  const [owner, receiver] = [fn && ownerOf(fn), calledOn(call)];
  if (!fn || !owner || !receiver || other || gap || isOptionalChain(call)) return null;
  const [plain, another] = listSent(fn).filter(({ command }) => command.options.ttl);
  const shape = plain && !another && describeShape(plain);
  if (!shape) return null;
  const method = listMethods(owner).find((candidate) => {
    const [sent, more] = listSent(candidate);
    if (!sent?.command.options.nx || more || describeShape(sent) !== shape) return false;
    // The two methods may convert other values differently.
    const value = call.arguments[positionOf(sent.command.value, sent) ?? -1];
    return (
      !!value &&
      hasType(value, 'string') &&
      candidate.params.length === call.arguments.length &&
      !isPrivate(candidate.parent) &&
      listDeclaredTypes(call).every(
        (type) => findDeclaringType(type, propertyName(candidate.parent)) === owner,
      )
    );
  });
  const name = method && propertyName(method.parent);
  return name ? writeCall(`${operandText(receiver)}.${name}`, call.arguments.map(textOf)) : null;
}

function listSent(fn: FunctionNode, wrappers: readonly CallExpression[] = []): Sent[] {
  return nodesOfType(fn.body, 'CallExpression').flatMap((call) => {
    const target = wrappers.length < MAX_WRAPPERS && targetOf(call.callee);
    if (target) return listSent(target, [call, ...wrappers]);
    const command = commandAt(call);
    return command ? { command, wrappers } : [];
  });
}

/** The index of the outermost function's parameter that becomes this operand unchanged. */
function positionOf(operand: Node | null | undefined, { wrappers }: Sent): number | undefined {
  const lifted = liftOperand(operand, wrappers);
  return lifted ? asParameter(lifted)?.index : undefined;
}

/** Equal for two SETs that take their key and TTL from the same parameters, and go to the same client in the same unit. */
function describeShape(sent: Sent): string | null {
  const { keys, options, receiver } = sent.command;
  const positions = [keys[0], options.ttl?.node].map((operand) => positionOf(operand, sent));
  const path = [receiver, ...sent.wrappers.map(calledOn)].map((node) => node && textOf(node));
  return positions.includes(undefined) ? null : [...positions, options.ttl?.unit, ...path].join();
}
