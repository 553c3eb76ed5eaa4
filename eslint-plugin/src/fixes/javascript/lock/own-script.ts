/** Adds the owner check to the user's own release script, and the token to its arguments. Whatever else the script does stays. */
import type { BlindDelete } from 'lockproof-engine/lua';
import { calleeName, objectProperty } from '../../../semantic/ast.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { referencesTo } from '../../../semantic/references.js';
import { fileOf, sourceOf, textOf } from '../../../semantic/sources.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { isPublished } from '../../manifest.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { insertArgument, insertIntoList, replace } from '../text/edits.js';
import { newlineOf } from '../import/text.js';
import { mayBeList } from './atomic-call.js';
import { identifyClient } from './client.js';
import { scriptTextOf } from './roles.js';
import type { TokenRef } from './token.js';
import type { JavaScriptUse } from './uses.js';

export function guardOwnScript(
  use: JavaScriptUse,
  token: TokenRef,
  { range, lastArgument, writeGuarded }: BlindDelete,
): DraftEdit[] {
  const { call, command, guard, wrappers } = use;
  const [argument] = call.arguments;
  const [definition, another] = argument ? valuesOf(argument) : [];
  const literal = definition?.node;
  if (
    !literal ||
    another ||
    calleeName(call)?.toLowerCase() !== 'eval' ||
    // Escapes and interpolations would shift the offsets.
    textOf(literal).slice(1, -1).replaceAll('\r\n', '\n') !== scriptTextOf(command) ||
    guard ||
    wrappers.length > 0 ||
    token.isNullable ||
    lastArgument > command.args.length
  )
    decline('otherCommand', call);
  const { path } = fileOf(literal);
  const other = referencesTo(literal).find((one) => one !== argument);
  if (other || (path !== use.path && isPublished(path))) decline('sharedScript', other ?? literal);
  identifyClient({ ...command, keys: [use.key] });
  const passed = token.isString ? command.args.findIndex((one) => textOf(one) === token.text) : -1;
  return [
    {
      path,
      range: [offsetIn(literal, range[0]), offsetIn(literal, range[1])],
      text: writeGuarded(passed + 1 || command.args.length + 1).replaceAll(
        '\n',
        newlineOf(sourceOf(literal)),
      ),
    },
    ...(passed < 0 ? [appendArgument(call, token.isString ? token.text : `String(${token.text})`)] : []),
  ];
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

/** Adds a value to ARGV, in the form in which the call passes its keys. */
function appendArgument(call: CallExpression, value: string): DraftEdit {
  const [, second, third] = call.arguments;
  const appendTo = (list: Node): DraftEdit => {
    const items = list.type === 'ArrayExpression' ? list.elements : decline('otherCommand', call);
    const present = items.flatMap((one) => (one && one.type !== 'SpreadElement' ? one : []));
    if (present.length < items.length) decline('spreadArguments', call);
    return present.length > 0 ? insertIntoList(present, Infinity, value) : replace(list, `[${value}]`);
  };
  if (second?.type === 'ArrayExpression' && third) return appendTo(third);
  if (second?.type === 'ObjectExpression' && second.properties.every(({ type }) => type === 'Property')) {
    const list = objectProperty(second, 'arguments');
    return list ? appendTo(list.value) : insertIntoList(second.properties, Infinity, `arguments: [${value}]`);
  }
  // ioredis flattens an array among its arguments, which would shift the token.
  const isFlat = second?.type === 'Literal' && !call.arguments.slice(2).some(mayBeList);
  return isFlat ? insertArgument(call, Infinity, value) : decline('otherCommand', call);
}
