/** Records how a lock's commands are written, so that a repair can quote the user's own client, key and value without a syntax tree. */
import { argumentsOf, blameSite, comparesToken, roleOf, tokenOf, type Command } from 'lockproof-engine';
import { isFunction } from 'lockproof-engine/syntax';
import type { TracedCommand } from '../locks/index.js';
import { calledOn, functionOf, isCallback, objectProperty, stringValue } from '../semantic/ast.js';
import { defaultOf, inputOf } from '../semantic/inputs.js';
import { placeOf } from '../semantic/place.js';
import { findFile, locate } from '../semantic/sources.js';
import { distinct } from '../support/groups.js';
import type { CallExpression, Node } from '../support/types.js';
import type { Location, StoredValue, WrittenCommand } from './records.js';

const MAX_QUOTED_LINES = 6;
/** Marks the stored value while the text of an acquire is dedented. */
const VALUE_SLOT = '\0';

/** The text of a node, without the indentation of its statement. Null for a long one, and for one that a frontend has made up. */
export function quoteCode(node: Node | null | undefined, slot?: Node): string | null {
  // The whole text of a file would make the result depend on all of its functions.
  const source = node && findFile(node)?.sourceCode.getText(node);
  if (!source) return null;
  const [start] = node.range;
  const text = slot
    ? source.slice(0, slot.range[0] - start) + VALUE_SLOT + source.slice(slot.range[1] - start)
    : source;
  const [first = '', ...rest] = text.split(/\r?\n/);
  if (rest.length >= MAX_QUOTED_LINES) return null;
  const indent = Math.min(...rest.map((line) => line.search(/\S|$/)));
  return [first, ...rest.map((line) => line.slice(indent))].join('\n');
}

/** The acquires, renewals and releases among some commands, each once. */
export const listWritten = (commands: readonly TracedCommand[]): WrittenCommand[] =>
  distinct(commands, ({ command }) => command.callStack.map(({ range }) => range[1]).join()).flatMap(
    (traced) => describeWritten(traced) ?? [],
  );

export function describeWritten({ command, effect }: TracedCommand): WrittenCommand | null {
  const { site, callStack } = command;
  const [role, location] = [roleOf(command, effect), locate(site)];
  const changesKey = role === 'acquire' || role === 'overwrite' || role === 'release' || role === 'renew';
  if (!changesKey || !location || site.type !== 'CallExpression') return null;
  const isAcquire = effect.keyState?.acquire === command;
  // The EXPIRE that completes an acquire is part of that.
  if (role === 'acquire' && !isAcquire && effect.kind === 'extend') return null;
  const blamed = blameSite(command, effect.key);
  const words = findWords(blamed, command);
  const call = words ? (blamed as CallExpression) : site;
  const { key, value } = argumentsOf(command, call);
  // A lock library's object is no client, and it may lock a list of keys at once.
  const isOfLibrary = command.library !== null;
  const receiver = isOfLibrary ? null : calledOn(call);
  const keys = isOfLibrary && key?.parent?.type === 'ArrayExpression' ? key.parent : key;
  const isAwaited = call.parent.type === 'AwaitExpression';
  const scope = functionOf(blamed);
  const last = call.arguments.at(-1);
  const passed = argumentsOf(command, blamed).value;
  return {
    ...(locate(call) ?? location),
    role: role === 'overwrite' ? 'renew' : role,
    within: placeOf(call).names[0] ?? null,
    wrapperCall: blamed === call ? null : nameCall(blamed),
    scope: scope && locate(scope),
    caller: locateCaller(callStack, blamed),
    client: quoteCode(receiver),
    key: quoteCode(keys),
    value: quoteCode(value),
    ttl: describeTtl(isAcquire ? (effect.keyState.expiry ?? command) : command, call),
    stored: isAcquire ? describeStored(command, effect.keyState, blamed) : null,
    words,
    isCompared: comparesToken(command),
    takesValue: !!passed && !!inputOf(passed) && !defaultOf(passed),
    isScript: effect.range !== null,
    isAwaited,
    isDeferred: isDeferred(call),
    isDropped: (isAwaited ? call.parent : call).parent?.type === 'ExpressionStatement',
    hasCallback: !!last && call.arguments.length > 1 && (isFunction(last) || isCallback(last)),
  };
}

/** The Go frontend has lowered the keyword away. */
function isDeferred(call: Node): boolean {
  const file = findFile(call);
  return !!file?.traits.language && file.sourceCode.text.endsWith('defer ', call.range[0]);
}

function nameCall(call: Node): WrittenCommand['wrapperCall'] {
  const location = locate(call);
  return location && { ...location, within: placeOf(call).names[0] ?? null };
}

function locateCaller(callStack: readonly Node[], blamed: Node): Location | null {
  const caller = callStack[callStack.indexOf(blamed) + 1];
  // A callback has no call of its own.
  const isPassed = functionOf(blamed)?.parent.type === 'CallExpression';
  return caller?.type === 'CallExpression' && !isPassed ? locate(caller) : null;
}

/** For `send('DEL', key)` and `sendCommand(['DEL', key])`: the call's text around its words. */
function findWords(call: Node, { name }: Command): WrittenCommand['words'] {
  const file = findFile(call);
  if (call.type !== 'CallExpression' || !file || file.traits.language) return null;
  const word = call.arguments
    .flatMap((argument) => (argument.type === 'ArrayExpression' ? argument.elements.slice(0, 1) : argument))
    .find((argument) => stringValue(argument)?.toLowerCase() === name);
  if (!word) return null;
  const before = file.sourceCode
    .getText(call)
    .slice(0, word.range[0] - call.range[0])
    .replaceAll(/\s+/g, ' ');
  const hasList = word.parent === call && call.arguments.at(-1)?.type === 'ArrayExpression';
  return {
    before,
    between: hasList ? ', [' : ', ',
    after: hasList || word.parent !== call ? '])' : ')',
    isLowerCase: stringValue(word) === name,
  };
}

function describeTtl(command: Command, call: Node): WrittenCommand['ttl'] {
  const ttl = command.effects.find((effect) => effect.ttl)?.ttl;
  if (ttl?.unit !== 'EX' && ttl?.unit !== 'PX') return null;
  const number = ttl.value.kind === 'constant' ? String(ttl.value.value) : null;
  // A frontend converts durations, so only a number means the same in its source.
  const isLowered = !!findFile(call)?.traits.language;
  const node = argumentsOf(command, command.callStack.includes(call) ? call : command.site).ttl;
  const text = isLowered ? number : (quoteCode(node) ?? number);
  return text === null ? null : { text, unit: ttl.unit === 'EX' ? 's' : 'ms' };
}

/** Heuristic, best first: the names of a record's field that says who owns the lock. */
const OWNER_FIELDS = [/token/i, /lock_?id|owner|holder/i, /id$/i];

function describeStored(command: Command, keyState: Parameters<typeof tokenOf>[0], call: Node): StoredValue {
  const { followsFromKey, isUnique, isOwn } = tokenOf(keyState);
  const { value } = keyState;
  const record = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from[0] : value;
  const fields = record?.kind === 'object' ? [...record.properties.keys()] : null;
  const passed = argumentsOf(command, call).value;
  const node = passed ?? (call.type === 'CallExpression' && call !== command.site ? call.arguments[1] : null);
  const parts = node ? quoteCode(call, node)?.split(VALUE_SLOT) : null;
  const [ownerField = null] = OWNER_FIELDS.flatMap((name) => fields?.find((field) => name.test(field)) ?? []);
  const [literal] = node?.type === 'CallExpression' ? node.arguments : [node];
  const owner =
    ownerField && literal?.type === 'ObjectExpression' ? objectProperty(literal, ownerField) : null;
  return {
    kind: followsFromKey ? 'constant' : isUnique ? 'random' : isOwn ? 'given' : 'id',
    text: quoteCode(fields ? owner?.value : node),
    acquire: parts?.length === 2 ? parts : null,
    isEncoded: !passed && !fields && !!node,
    isRecord: !!fields,
    ownerField,
  };
}
