/** Calls of Redis clients, as the command that they send. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import {
  ANSWERS_TRUTH,
  BINDS_KEY,
  BOUND,
  CLIENT,
  COMMANDS,
  FILLS_SCRIPT,
  KIND_OF_REPLY,
  LEADS_TO_COMMANDS,
  LIBRARY_CLIENT,
  OPTION_WORDS,
  OPTIONS,
  OTHER_DATA,
  REACTIVE,
  RUNS_SCRIPT,
  SURELY_REDIS,
  TAKES_OPTIONS,
  type Command,
  type Part,
} from './clients.js';
import { expression } from './expressions.js';
import { firstValueOf, isOfProject, plainType, typeNamed, type JavaFile } from './file.js';
import { isDuration, milliseconds, unitIn } from './times.js';
import { receiverOf, transaction } from './transactions.js';
import { treeOf } from '../tree.js';
import { argumentsOf, field } from '../syntax.js';

const LENGTH_OF_TIME = /^\d{2,}L?$|^[\w.]*(?:ttl|timeout|seconds|expire(?:_?time)?)$/i;

/** Null for what sends nothing. */
export function sending(call: Syntax, file: JavaFile): Node | null {
  const name = field(call, 'name')?.text ?? '';
  const on = field(call, 'object');
  if (!on) return null;
  const args = argumentsOf(call);
  if (FILLS_SCRIPT.has(name)) return filled(call, on, args, file);
  if (OTHER_DATA.test(field(on, 'name')?.text ?? typeNamed(on, file)))
    return file.tree.send(
      call,
      expression(on, file),
      `data ${name}`,
      args.map((arg) => expression(arg, file)),
    );
  const first = BOUND.test(typeNamed(on, file)) ? firstValueOf(on) : null;
  const { client, key } = clientOf(first && clientOf(first).client !== first ? first : on);
  // The code of a helper says what it does, and in which order it takes its arguments.
  if (!isClient(client, file) || isOfProject(on, name, file)) return null;
  if (REACTIVE.test(typeNamed(client, file))) return file.tree.unread(call);
  // The client and the key may be written where the variable was filled.
  const here = client.startIndex < call.startIndex ? { ...file, tree: treeOf(file.tree.text, call) } : file;
  if (RUNS_SCRIPT.has(name)) return runScript(call, client, args, here);
  const command = COMMANDS.get(name.toLowerCase());
  const given = key ? [key, ...args] : args;
  if (!command || given.length === 0) return transaction(call, client, name, here);
  const sent = sendCommand(call, client, command, given, here);
  const isTruth = ANSWERS_TRUTH.has(name) || (command.parts.includes('NX') && isKeptAsTruth(call));
  return sent && isTruth ? file.tree.not(call, file.tree.not(call, sent)) : sent;
}

/** `Boolean ok = helper.setNx(…)` */
const isKeptAsTruth = (call: Syntax): boolean =>
  call.parent?.type === 'variable_declarator' &&
  field(call.parent.parent ?? call, 'type')?.text === 'Boolean';

function sendCommand(
  call: Syntax,
  client: Syntax,
  command: Command,
  given: readonly Syntax[],
  file: JavaFile,
): Node | null {
  const type = typeNamed(client, file);
  const send = (sent: string, words: readonly Node[]): Node =>
    file.tree.send(call, receiverOf(call, client, file), sent, words);
  if (field(call, 'name')?.text === 'set' && TAKES_OPTIONS.test(type))
    return send(
      'set',
      given.map((arg) => expression(arg, file)),
    );
  const words = command.parts.flatMap((part) => wordsOf(part, given, file));
  // `helper.setNx(key, 30)` stores a value that it alone knows.
  if (
    command.parts.includes('NX') &&
    given.length === 2 &&
    LENGTH_OF_TIME.test(given[1]?.text ?? '') &&
    !LIBRARY_CLIENT.test(type)
  )
    return send('setnx', words.slice(0, 2).toSpliced(1, 0, file.tree.unread(call)));
  // SETNX without a time to live answers a number.
  if (command.parts.at(-1) === 'NX' && given.length < 3) return send('setnx', words.slice(0, 2));
  if (command.name === 'delete' && (SURELY_REDIS.test(type) || hasCommands(client, file)))
    return send('del', words);
  if (command.name !== 'expire') return send(command.name, words);
  const [bound, unit, amount] = words;
  if (!bound || !unit || !amount) return null;
  return send(unit.type === 'Literal' && unit.value === 'PX' ? 'pexpire' : 'expire', [bound, amount]);
}

/** What commands are sent to, and the key that is bound to it: `template.boundValueOps(key)`. */
export function clientOf(on: Syntax): { client: Syntax; key: Syntax | null } {
  const name = on.type === 'method_invocation' ? (field(on, 'name')?.text ?? '') : '';
  const inner = field(on, 'object');
  if (!inner || !(LEADS_TO_COMMANDS.has(name) || BINDS_KEY.has(name))) return { client: on, key: null };
  return { client: clientOf(inner).client, key: BINDS_KEY.has(name) ? (argumentsOf(on)[0] ?? null) : null };
}

/** By its type; by its name where another file declares it. */
function isClient(on: Syntax, file: JavaFile): boolean {
  const name = on.text.replace(/\(.*$/s, '').split('.').at(-1) ?? '';
  const type = file.typeOf.get(name);
  // `T jedis` and `var jedis` say no more than their names.
  if (type !== undefined && !/^(?:var|[A-Z])$/.test(type)) return CLIENT.test(type);
  return CLIENT.test(on.text) || hasCommands(on, file);
}

/** An inherited field has no type in this file, but only a template is asked for `opsForValue()`. */
const hasCommands = (on: Syntax, { tree }: JavaFile): boolean =>
  on.type === 'identifier' && tree.text.includes(`${on.text}.opsForValue()`);

/** `script.setScriptText(text)` */
function filled(call: Syntax, on: Syntax, [text]: readonly Syntax[], file: JavaFile): Node | null {
  if (!text) return null;
  const left = expression(on, file);
  return file.tree.make(call, 'AssignmentExpression', { operator: '=', left, right: expression(text, file) });
}

/** `template.execute(script, keys, token)`, `jedis.eval(text, keys, args)`, `jedis.eval(text, 1, key, token)` */
function runScript(call: Syntax, client: Syntax, args: readonly Syntax[], file: JavaFile): Node | null {
  const { tree } = file;
  const [script, keys, ...rest] = args.filter(({ text }) => !KIND_OF_REPLY.test(text));
  if (!script) return null;
  // `template.execute((RedisCallback<Boolean>) connection -> …)`
  if (!keys)
    return /->|::|\bnew\s/.test(script.text)
      ? tree.wait(call, tree.call(call, expression(script, file), [expression(client, file)]))
      : null;
  const words = rest.map((arg) => expression(arg, file));
  const isSpring = field(call, 'name')?.text === 'execute';
  const given = isSpring ? [tree.list(call, words)] : words;
  return tree.send(call, expression(client, file), 'eval', [
    expression(script, file),
    expression(keys, file),
    ...given,
  ]);
}

function wordsOf(part: Part, args: readonly Syntax[], file: JavaFile): Node[] {
  const [first] = args;
  if (typeof part === 'string') return first ? [file.tree.literal(first, part)] : [];
  if (typeof part === 'object') return timeToLive(args.slice(part.ttl), file);
  const arg = args[part];
  return arg ? [expression(arg, file)] : [];
}

/** `8, TimeUnit.SECONDS`, `Duration.ofSeconds(8)`, `"NX", "PX", 8000`, `SetParams.setParams().nx().px(8000)` */
function timeToLive(args: readonly Syntax[], file: JavaFile): Node[] {
  const { tree } = file;
  const [amount, unit] = args;
  if (!amount) return [];
  const isWord =
    args.length > 2 ||
    amount.type === 'string_literal' ||
    /^(?:String|SetParams|SetArgs|Expiration)$/.test(typeNamed(amount, file));
  if (isWord || optionWords(amount, file)) return args.map((arg) => expression(arg, file));
  if (unit) return [tree.literal(unit, 'PX'), milliseconds(amount, unitIn(unit.text) ?? 1, file)];
  // A plain number is seconds.
  return [tree.literal(amount, isDuration(amount, file) ? 'PX' : 'EX'), expression(amount, file)];
}

/** `SetParams.setParams().nx().px(8000)`, `Expiration.seconds(8)`, as a list of words; null for what is no such chain. */
export function optionWords(call: Syntax, file: JavaFile): Node | null {
  const { tree } = file;
  const words: Node[] = [];
  let next: Syntax | null = call;
  while (next?.type === 'method_invocation') {
    const name = field(next, 'name')?.text ?? '';
    const [amount, unit] = argumentsOf(next);
    const factor = /\bExpiration$/.test(field(next, 'object')?.text ?? '')
      ? unitIn(unit?.text ?? name)
      : null;
    const word = OPTION_WORDS.get(name);
    if (amount && factor !== null)
      words.unshift(tree.literal(next, 'PX'), milliseconds(amount, factor, file));
    else if (word !== undefined)
      words.unshift(tree.literal(next, word), ...(amount ? [expression(amount, file)] : []));
    next = field(next, 'object');
  }
  // `params.nx()` changes what it is called on.
  if (next && words.length > 0 && OPTIONS.test(typeNamed(next, file))) {
    const right = tree.list(call, [expression(next, file), ...words]);
    return tree.make(call, 'AssignmentExpression', { operator: '=', left: expression(next, file), right });
  }
  if (!next && /^(?:setParams|nx)\(\)/.test(call.text)) return tree.list(call, words);
  const start = next?.type === 'object_creation_expression' ? plainType(field(next, 'type')) : next?.text;
  return /^(?:Expiration|(?:RedisStringCommands\.)?SetOption)$/.test(start ?? '') ||
    OPTIONS.test((start ?? '').replace(/\.Builder$/, ''))
    ? tree.list(call, words)
    : null;
}
