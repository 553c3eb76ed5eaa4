/** The texts that the records of `eslint-plugin-lockproof/project` quote. They are released, although repairs read the places in `operands`. */
import { argumentsOf, type Command } from 'lockproof-engine';
import { functionOf, isCallback, propertyValue, stringValue } from '../../semantic/syntax/ast.ts';
import { defaultOf, inputOf } from '../../semantic/syntax/inputs.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import { findFile, locate } from '../../semantic/sources.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import type { Location, QuotedCommand, StoredValue } from './index.ts';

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

interface CommandNodes {
  readonly call: CallExpression;
  /** The lock's own call, which differs for a wrapper. */
  readonly blamed: Node;
  /** The command's name, if that is an argument. */
  readonly word: Node | undefined;
  readonly client: Node | null | undefined;
  readonly key: Node | null | undefined;
}

/** @param expiry the command that sets the TTL */
export function quoteCommand(command: Command, expiry: Command, nodes: CommandNodes): QuotedCommand {
  const { call, blamed, word } = nodes;
  const isAwaited = call.parent.type === 'AwaitExpression';
  const scope = functionOf(blamed);
  const last = call.arguments.at(-1);
  const passed = argumentsOf(command, blamed).value;
  return {
    within: placeOf(call).names[0] ?? null,
    scope: scope && locate(scope),
    caller: locateCaller(command.callStack, blamed),
    client: quoteCode(nodes.client),
    key: quoteCode(nodes.key),
    value: quoteCode(argumentsOf(command, call).value),
    ttl: describeTtl(expiry, call),
    words: word ? quoteAround(word, call, command) : null,
    takesValue: !!passed && !!inputOf(passed) && !defaultOf(passed),
    isAwaited,
    isDeferred: isDeferred(call),
    isDropped: (isAwaited ? call.parent : call).parent?.type === 'ExpressionStatement',
    hasCallback: !!last && call.arguments.length > 1 && isCallback(last),
  };
}

/** The Go frontend has lowered the keyword away. */
function isDeferred(call: Node): boolean {
  const file = findFile(call);
  return !!file?.traits.language && file.sourceCode.text.endsWith('defer ', call.range[0]);
}

function locateCaller(callStack: readonly Node[], blamed: Node): Location | null {
  const caller = callStack[callStack.indexOf(blamed) + 1];
  // A callback has no call of its own.
  const isPassed = functionOf(blamed)?.parent.type === 'CallExpression';
  return caller?.type === 'CallExpression' && !isPassed ? locate(caller) : null;
}

function quoteAround(word: Node, call: CallExpression, { name }: Command): QuotedCommand['words'] {
  const text = findFile(call)?.sourceCode.getText(call) ?? '';
  const hasList = word.parent === call && call.arguments.at(-1)?.type === 'ArrayExpression';
  return {
    before: text.slice(0, word.range[0] - call.range[0]).replaceAll(/\s+/g, ' '),
    between: hasList ? ', [' : ', ',
    after: hasList || word.parent !== call ? '])' : ')',
    isLowerCase: stringValue(word) === name,
  };
}

function describeTtl(command: Command, call: Node): QuotedCommand['ttl'] {
  const ttl = command.effects.find((effect) => effect.ttl)?.ttl;
  if (ttl?.unit !== 'EX' && ttl?.unit !== 'PX') return null;
  const number = ttl.value.kind === 'constant' ? String(ttl.value.value) : null;
  // A frontend converts durations, so only a number means the same in its source.
  const isLowered = !!findFile(call)?.traits.language;
  const node = argumentsOf(command, command.callStack.includes(call) ? call : command.site).ttl;
  const text = isLowered ? number : (quoteCode(node) ?? number);
  return text === null ? null : { text, unit: ttl.unit === 'EX' ? 's' : 'ms' };
}

export function quoteStored(
  command: Command,
  call: Node,
  { isRecord, ownerField }: Pick<StoredValue, 'isRecord' | 'ownerField'>,
): Pick<StoredValue, 'acquire' | 'isEncoded' | 'text'> {
  const passed = argumentsOf(command, call).value;
  const node = passed ?? (call.type === 'CallExpression' && call !== command.site ? call.arguments[1] : null);
  const parts = node ? quoteCode(call, node)?.split(VALUE_SLOT) : null;
  const [literal] = node?.type === 'CallExpression' ? node.arguments : [node];
  const owner = ownerField ? propertyValue(literal, ownerField) : null;
  return {
    text: quoteCode(isRecord ? owner : node),
    acquire: parts?.length === 2 ? parts : null,
    isEncoded: !passed && !isRecord && !!node,
  };
}
