/** Decides how the user's own release script gets an owner check. Whatever else the script does stays. */
import type { BlindDelete } from 'lockproof-engine/lua';
import { calleeName, objectProperty } from '../../../../semantic/ast.js';
import type { RedisCommand } from '../../../../semantic/commands.js';
import { valuesOf } from '../../../../semantic/definitions.js';
import { referencesTo } from '../../../../semantic/references.js';
import { fileOf, spanOf, textOf } from '../../../../semantic/sources.js';
import type { CallExpression, Node, Range, TSESTree } from '../../../../support/types.js';
import { isPublished } from '../../../../workspace/manifests.js';
import { decline, type Caveat } from '../../../plan/draft.js';
import { identifyClient } from '../client.js';
import { mayBeList } from '../operands.js';
import { scriptTextOf } from '../../../../project/description/uses/roles.js';
import type { TokenRef } from '../../token/plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';

export interface OwnScript {
  readonly kind: 'ownScript';
  readonly literal: Node;
  /** The script's DEL within the file, and the Lua that replaces it. */
  readonly range: Range;
  readonly guarded: string;
  /** The call, the array or the object without `arguments` that gets the token; null if the call passes it already. */
  readonly argv: CallExpression | TSESTree.ArrayExpression | TSESTree.ObjectExpression | null;
  readonly doubts: readonly Caveat[];
}

export function matchOwnScript(
  use: JavaScriptUse,
  token: TokenRef,
  { range, lastArgument, writeGuarded }: BlindDelete,
): OwnScript {
  const { call, command, guard, wrappers } = use;
  const [literal, argv] = [findScriptLiteral(command), findArgv(call)];
  const passed = token.isString ? command.args.findIndex((one) => textOf(one) === token.text) : -1;
  const takesToken = (passed >= 0 || argv) && !token.isNullable && lastArgument <= command.args.length;
  if (!literal || !takesToken || guard || wrappers.length > 0) decline('unreadScript', call);
  const { path } = fileOf(literal);
  const other = referencesTo(literal).find((one) => one !== call.arguments[0]);
  if (other) decline('sharedScript', other);
  const doubts = identifyClient({ ...command, keys: [use.key] }).doubts.filter(
    ({ change }) => change !== 'unknownClient',
  );
  if (path !== use.path && isPublished(path)) doubts.push({ change: 'newSignature', at: spanOf(literal) });
  return {
    kind: 'ownScript',
    literal,
    range: [offsetIn(literal, range[0]), offsetIn(literal, range[1])],
    guarded: writeGuarded(passed + 1 || command.args.length + 1),
    argv: passed < 0 ? argv : null,
    doubts,
  };
}

/** Null for a script with escapes or interpolations, which would shift the offsets. */
function findScriptLiteral(command: RedisCommand): Node | null {
  const [argument] = calleeName(command.call)?.toLowerCase() === 'eval' ? command.call.arguments : [];
  const [definition, another] = argument ? valuesOf(argument) : [];
  const literal = another ? null : definition?.node;
  return literal && textOf(literal).slice(1, -1).replaceAll('\r\n', '\n') === scriptTextOf(command)
    ? literal
    : null;
}

/** The text of a template has no carriage returns, even if its file has. */
function offsetIn(literal: Node, offset: number): number {
  const characters = [
    ...textOf(literal)
      .slice(1)
      .matchAll(/\r\n|[^]/g),
  ];
  return literal.range[0] + 1 + (characters[offset]?.index ?? 0);
}

function findArgv(call: CallExpression): OwnScript['argv'] {
  const [, second, third] = call.arguments;
  const asList = (list: Node): OwnScript['argv'] =>
    list.type === 'ArrayExpression' && list.elements.every((one) => one && one.type !== 'SpreadElement')
      ? list
      : null;
  if (second?.type === 'ArrayExpression' && third) return asList(third);
  if (second?.type === 'ObjectExpression' && second.properties.every(({ type }) => type === 'Property')) {
    const list = objectProperty(second, 'arguments');
    return list ? asList(list.value) : second;
  }
  // ioredis flattens an array among its arguments, which would shift the token.
  return second?.type === 'Literal' && !call.arguments.slice(2).some(mayBeList) ? call : null;
}
