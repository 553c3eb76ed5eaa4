/**
 * Finds settings under which a client converts replies, or treats a script otherwise than the command that it replaces. They are
 * searched for in the whole project, because they may reach the client through any options object, or apply to all clients.
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { calleeName, stringValue } from '../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { nodesIn, searchPrograms, textOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { sentNameOf } from './operands.ts';

/** By a word that its file contains. */
type Settings = Readonly<Record<string, (node: Node) => boolean>>;

const SCRIPT_SETTINGS: Settings = {
  // With these two, a script that fails replies '0', which is truthy.
  stringNumbers: (node) =>
    node.type === 'Property' &&
    propertyName(node) === 'stringNumbers' &&
    textOf(node.value) !== 'false' &&
    !isFunction(node.value),
  RESP_TYPES: (node) => node.type === 'Property' && node.computed && propertyName(node.key) === 'NUMBER',
  // SET encodes the token, and EVAL does not.
  setArgumentTransformer: (node) =>
    node.type === 'CallExpression' &&
    calleeName(node) === 'setArgumentTransformer' &&
    /^(?:p?set(?:nx|ex)?)?$/.test(stringValue(node.arguments[0]) ?? ''),
};

/** With these, a GET may reply with bytes, or with whatever a transformer makes of the text. */
const REPLY_SETTINGS: Settings = {
  BLOB_STRING: (node) =>
    node.type === 'Property' && node.computed && propertyName(node.key) === 'BLOB_STRING',
  setReplyTransformer: (node) =>
    node.type === 'CallExpression' &&
    calleeName(node) === 'setReplyTransformer' &&
    /^(?:get)?$/.test(stringValue(node.arguments[0]) ?? ''),
};

const listSettings = (settings: Settings, from: Node): Node[] =>
  Object.entries(settings).flatMap(([word, isSetting]) =>
    searchPrograms(from, word).flatMap(nodesIn).filter(isSetting),
  );

export const listCustomSettings = (from: Node): Node[] => listSettings(SCRIPT_SETTINGS, from);

/** True for the settings that only turn a number in a reply into text. Both are options of a client. */
export const repliesNumbersAsText = (setting: Node): boolean => setting.type === 'Property';

/** True for an option in a `new` that, as far as it can be followed, does not make this client. */
export function isOfOtherClient(setting: Node, client: Node): boolean {
  const made = setting.parent?.parent;
  return (
    made?.type === 'NewExpression' &&
    valuesOf(client).every(({ node }) => node?.type === 'NewExpression' && node !== made)
  );
}

export const mayConvertText = (from: Node): boolean => listSettings(REPLY_SETTINGS, from).length > 0;

/** False for the list of an MGET, the bytes of `getBuffer`, a raw command, whose reply has no known type, and a client that may convert it. */
export const repliesWithText = ({ op, call, callback }: RedisCommand): boolean =>
  op === 'get' &&
  call.arguments.length === (callback ? 2 : 1) &&
  /^get(?:Async)?$/i.test(sentNameOf(call)) &&
  !mayConvertText(call);
