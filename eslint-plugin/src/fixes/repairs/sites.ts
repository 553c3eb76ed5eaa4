/** Finds a lock's recorded commands in the syntax tree, and how another command can be sent in their place. */
import { dialectOf, type ClientLibrary } from 'lockproof-engine/clients';
import type { CodeStyle, Location, WrittenCommand } from '../../project/records/index.ts';
import { findWord } from '../../project/records/written.ts';
import {
  calleeName,
  isOptionalChain,
  propertyValue,
  stringValue,
  unwrap,
} from '../../semantic/syntax/ast.ts';
import { argumentOfJson } from '../../semantic/effects/built-ins.ts';
import { batchOf, takenMethod } from '../../semantic/redis/commands.ts';
import { valuesOf } from '../../semantic/resolution/definitions.ts';
import { commandAt, nodesOfType, sourceOf } from '../../semantic/sources.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { bindingOf, variableNamesIn, writesOf } from '../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { listEvalArguments, methodFor } from '../javascript/command/channel.ts';
import { isBoundToPromiseClient } from '../javascript/command/client.ts';
import { writeCall } from '../javascript/text/edits.ts';
import { giveUp, type Change } from './step.ts';
import { copyOf, HOLE, homeOf, isInScopeAt, quoteAt, replace, rewriteRange } from './syntax.ts';
import type { StepWriter } from './writer.ts';

export interface Site {
  readonly record: WrittenCommand;
  /** The call that sends the command. */
  readonly call: CallExpression;
  /** The lock's own call: `call`, or that of the general wrapper around it. */
  readonly own: CallExpression;
  readonly key: Node | null;
  readonly value: Node | null;
  /** The value in `own`. */
  readonly passed: Node | null;
}

export function findSite(writer: StepWriter, record: WrittenCommand): Site {
  const find = (place: Location | null): Node | null => place && writer.nodeAt(place);
  const [call, own] = [writer.callAt(record), writer.callAt(record.wrapperCall ?? record)];
  const { key, value, passed } = record.operands;
  return { record, call, own, key: find(key), value: find(value), passed: find(passed) };
}

/** The expression by which an acquire names its owner. */
export function findStoredOwner({ record, passed }: Site): Node | null {
  const { isRecord, ownerField } = record.stored ?? {};
  if (!isRecord || !passed) return passed;
  const object = resolve(argumentOfJson(resolve(passed), 'stringify') ?? passed);
  return ownerField ? (propertyValue(object, ownerField) ?? null) : null;
}

export interface Ttl {
  readonly text: string;
  /** A `date` is the moment at which the key expires. */
  readonly unit: 'date' | 'ms' | 's';
}

/** The TTL may come from a separate EXPIRE, whose names need not be in scope at the acquire. */
function quoteTtl(writer: StepWriter, { record, call }: Site): Ttl {
  const { hasScripts } = writer.subject.style;
  const ttl = record.operands.ttl && writer.nodeAt(record.operands.ttl);
  const options = resolve(call.arguments[2] ?? call);
  // On a platform without scripts, SET takes the date at which its key expires.
  const date = !hasScripts && propertyValue(options, 'expiration');
  if (date) return { text: quoteAt(date, call) ?? giveUp('no date'), unit: 'date' };
  const variables = record.expiry && ttl ? variableNamesIn(ttl).flatMap((name) => bindingOf(name) ?? []) : [];
  const isSetLater = variables
    .flatMap(writesOf)
    .some(({ identifier }) => homeOf(identifier) === homeOf(call) && identifier.range[0] > call.range[0]);
  // A run takes any option named like a TTL for seconds. Only the reader of SET's options knows which are.
  const isDuration = ttl?.parent?.type !== 'Property' || !!commandAt(call)?.options.ttl;
  const text = isSetLater || !isDuration ? null : quoteAt(ttl, call);
  const unit = record.operands.ttl?.unit;
  return text && unit ? { text, unit } : { text: HOLE, unit: 'ms' };
}

export function inMilliseconds({ text, unit }: Ttl): string {
  if (unit === 'date') giveUp('a date for a duration');
  return unit === 'ms' ? text : /^[\w.$]+$/.test(text) ? `${text} * 1000` : `(${text}) * 1000`;
}

/** Sends other commands with the key and the TTL of a site. */
export interface Channel {
  readonly key: string;
  readonly ttl: Ttl;
  /** The client, if the runtime can take it. */
  readonly client: string | null;
  /** True if the new call answers only a callback. */
  readonly needsCallback?: boolean;
  readonly set: (value: string) => string;
  readonly evaluate: (script: string, values: readonly string[]) => string;
}

export const asWord = (text: string): string => `String(${text})`;
export const unitOf = ({ unit }: Ttl): string => (unit === 's' ? 'EX' : 'PX');

/** For `send('DEL', key)` and `sendCommand(['DEL', key])`. A function may call `client[name]`, so the name keeps its case. */
function sendAsWords({ call }: Site, word: Node, key: string, ttl: Ttl): Channel {
  const before = rewriteRange(call, [call.range[0], word.range[0]], []).text.replaceAll(/\s+/g, ' ');
  const hasList = word.parent === call && call.arguments.at(-1)?.type === 'ArrayExpression';
  const isLowerCase = stringValue(word) === stringValue(word)?.toLowerCase();
  const send = (name: string, ...words: string[]): string =>
    `${before}'${isLowerCase ? name.toLowerCase() : name}', ${hasList ? '[' : ''}${words.join(', ')}${hasList || word.parent !== call ? '])' : ')'}`;
  return {
    key,
    ttl,
    client: null,
    set: (value) => send('SET', key, value, `'${unitOf(ttl)}'`, asWord(ttl.text), "'NX'"),
    evaluate: (script, values) => send('EVAL', script, "'1'", key, ...values),
  };
}

interface Callee extends Pick<Channel, 'client' | 'needsCallback'> {
  readonly of: (method: string) => string;
  /** True if the client takes callbacks. All such clients spell their commands as ioredis does. */
  readonly isPromisified?: boolean;
}

/** For `promisify(client.del).bind(client)`, wherever that is written. The new command is taken in the same way, unless the client is known to return promises. */
function findTakenCallee({ call }: Site): Callee | null {
  const made = [...valuesOf(call.callee).map(({ node }) => node), resolve(call.callee)]
    .filter((node) => node?.type === 'CallExpression')
    .find(takenMethod);
  const taken = made && takenMethod(made);
  if (!made || !taken?.receiver) return null;
  if (!isInScopeAt(made, call)) giveUp('the client of a bound method');
  const client = isBoundToPromiseClient(call, taken.receiver) ? copyOf(taken.receiver) : null;
  const names = nodesOfType(made, 'Identifier');
  const rename = (method: string): Change[] =>
    names.flatMap((node) => (node.name === taken.method ? replace(node, method) : []));
  return {
    client,
    isPromisified: names.some(({ name }) => name === 'promisify'),
    of: (method) => (client ? `${client}.${method}` : copyOf(made, ...rename(method))),
  };
}

function findCallee({ call, record }: Site, { hasPromises }: CodeStyle): Callee {
  const callee = unwrap(call.callee);
  if (callee.type !== 'MemberExpression' || callee.computed) giveUp('no client');
  if (batchOf(callee.object)) giveUp('a pipeline');
  const name = calleeName(call) ?? '';
  if (name.toLowerCase().replace(/async$/, '') !== record.name && !record.isScript)
    giveUp('a method that is no command');
  // Bluebird's `promisifyAll` gives every command a second method.
  const suffix = name.endsWith('Async') ? 'Async' : '';
  const receiver = sourceOf(call)
    .text.slice(call.range[0], callee.property.range[0])
    .replaceAll(/\s*\n\s*/g, '');
  return {
    client: suffix || isOptionalChain(call) || callee.object.type === 'Super' ? null : copyOf(callee.object),
    needsCallback: !hasPromises && !suffix,
    of: (method) => receiver + method + suffix,
  };
}

export function findChannel(writer: StepWriter, site: Site): Channel {
  const { style } = writer.subject;
  const [key, ttl] = [copyOf(site.key ?? giveUp('no key')), quoteTtl(writer, site)];
  const word = findWord(site.call, site.record.name);
  if (word) return sendAsWords(site, word, key, ttl);
  const { of, isPromisified, ...channel } = findTakenCallee(site) ?? findCallee(site, style);
  const library = style.hasPromises && !isPromisified ? (style.library as ClientLibrary | null) : 'ioredis';
  const { script: form, spellings: [spelling] = [] } = dialectOf(library);
  const writeOptions = (): string => {
    if (!style.hasScripts)
      return `{ nx: true, expiration: ${ttl.unit === 'date' ? ttl.text : `new Date(Date.now() + ${inMilliseconds(ttl)})`} }`;
    if (spelling === 'upper') return `{ NX: true, ${unitOf(ttl)}: ${ttl.text} }`;
    if (spelling === 'lower') return `{ nx: true, ${unitOf(ttl).toLowerCase()}: ${ttl.text} }`;
    return spelling === 'positional' ? `'${unitOf(ttl)}', ${ttl.text}, 'NX'` : giveUp('the options of SET');
  };
  return {
    ...channel,
    key,
    ttl,
    set: (value) => `${of('set')}(${key}, ${value}, ${writeOptions()})`,
    evaluate: (script, values) =>
      form
        ? writeCall(of(methodFor(form).name), listEvalArguments(form, site.call, script, key, values))
        : giveUp('one of several clients'),
  };
}
