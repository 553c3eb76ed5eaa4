/** Lowers client calls to the Redis commands that they send. */
import type { Node } from '../../support/types.ts';
import {
  RETURNS_BOOLEAN,
  BINDS_KEY,
  BOUND,
  CLIENT,
  COMMANDS,
  SCRIPT_SETTERS,
  REPLY_TYPE,
  COMMAND_ACCESSORS,
  LIBRARY_CLIENT,
  OPTION_WORDS,
  OPTIONS,
  OTHER_DATA,
  REACTIVE,
  RUNS_SCRIPT,
  REDIS_NAME,
  TAKES_OPTIONS,
  type Command,
  type Part,
} from './clients.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { initializerOf, isProjectMethod, plainType, declaredType, type JavaFile } from './file.ts';
import { isDuration, toMilliseconds, unitIn } from './durations.ts';
import { receiverOf, lowerTransaction } from './transactions.ts';
import { createTree } from '../tree.ts';
import { argumentsOf, field, fieldText, type Syntax } from '../syntax.ts';

const TTL_ARGUMENT = /^\d{2,}L?$|^[\w.]*(?:ttl|timeout|seconds|expire(?:_?time)?)$/i;

/** Null if the call sends no Redis command. */
export function lowerCommand(call: Syntax, file: JavaFile): Node | null {
  const name = fieldText(call, 'name');
  const on = field(call, 'object');
  if (!on) return null;
  const args = argumentsOf(call);
  if (SCRIPT_SETTERS.has(name)) return lowerScriptSetter(call, on, args, file);
  if (OTHER_DATA.test(field(on, 'name')?.text ?? declaredType(on, file)))
    return file.tree.send(call, lowerExpression(on, file), `data ${name}`, lowerAll(args, file));
  const first = BOUND.test(declaredType(on, file)) ? initializerOf(on) : null;
  const { client, key } = clientOf(first && clientOf(first).client !== first ? first : on);
  // A project helper is executed, not guessed from its name.
  if (!isClient(client, file) || isProjectMethod(on, name, file)) return null;
  if (REACTIVE.test(declaredType(client, file))) return file.tree.unknown(call);
  // The client and key may come from a variable's initialiser; report them at this call.
  const here =
    client.startIndex < call.startIndex ? { ...file, tree: createTree(file.tree.text, call) } : file;
  if (RUNS_SCRIPT.has(name)) return lowerScriptCall(call, client, args, here);
  const conditional = lowerConditionalDelete(call, client, here);
  if (conditional) return conditional;
  const command = COMMANDS.get(name.toLowerCase());
  const given = key ? [key, ...args] : args;
  if (!command || given.length === 0) return lowerTransaction(call, client, name, here);
  const sent = lowerNamedCommand(call, client, command, given, here);
  const isBoolean = RETURNS_BOOLEAN.has(name) || (command.parts.includes('NX') && isStoredAsBoolean(call));
  return sent && isBoolean ? file.tree.not(call, file.tree.not(call, sent)) : sent;
}

/** Spring's `delete(key, it -> it.ifEquals().value(token))` and `compareAndDelete`, and `delex` with `valueEq`. */
function lowerConditionalDelete(call: Syntax, client: Syntax, file: JavaFile): Node | null {
  const name = field(call, 'name')?.text;
  const [key, condition] = argumentsOf(call);
  const isConditional =
    name === 'delete'
      ? condition?.type === 'lambda_expression'
      : name === 'delex' || name === 'compareAndDelete';
  if (!key || !condition || !isConditional) return null;
  const test = field(condition, 'body') ?? condition;
  const isEquality = /\b(?:ifEquals\(\)\s*\.value|valueEq)\(/.test(test.text);
  const [token] = isEquality ? argumentsOf(test) : name === 'compareAndDelete' ? [condition] : [];
  if (!token) return file.tree.unknown(call);
  const args = [lowerExpression(key, file), file.tree.literal(call, 'IFEQ'), lowerExpression(token, file)];
  return file.tree.send(call, lowerExpression(client, file), 'delex', args);
}

/** `Boolean ok = helper.setNx(…)` */
const isStoredAsBoolean = (call: Syntax): boolean =>
  call.parent?.type === 'variable_declarator' &&
  field(call.parent.parent ?? call, 'type')?.text === 'Boolean';

function lowerNamedCommand(
  call: Syntax,
  client: Syntax,
  command: Command,
  given: readonly Syntax[],
  file: JavaFile,
): Node | null {
  const type = declaredType(client, file);
  const send = (sent: string, words: readonly Node[]): Node =>
    file.tree.send(call, receiverOf(call, client, file), sent, words);
  if (field(call, 'name')?.text === 'set' && TAKES_OPTIONS.test(type))
    return send('set', lowerAll(given, file));
  const words = command.parts.flatMap((part) => lowerPart(part, given, file));
  // `helper.setNx(key, 30)` stores an unknown value.
  if (
    command.parts.includes('NX') &&
    given.length === 2 &&
    TTL_ARGUMENT.test(given[1]?.text ?? '') &&
    !LIBRARY_CLIENT.test(type)
  )
    return send('setnx', words.slice(0, 2).toSpliced(1, 0, file.tree.unknown(call)));
  // SETNX without a TTL returns a number.
  if (command.parts.at(-1) === 'NX' && given.length < 3) return send('setnx', words.slice(0, 2));
  if (command.name === 'delete' && (REDIS_NAME.test(type) || hasCommands(client, file)))
    return send('del', words);
  if (command.name !== 'expire') return send(command.name, words);
  const [bound, unit, amount] = words;
  if (!bound || !unit || !amount) return null;
  return send(unit.type === 'Literal' && unit.value === 'PX' ? 'pexpire' : 'expire', [bound, amount]);
}

/** Splits a receiver such as `template.boundValueOps(key)` into the client and the bound key. */
export function clientOf(on: Syntax): { client: Syntax; key: Syntax | null } {
  const name = on.type === 'method_invocation' ? fieldText(on, 'name') : '';
  const inner = field(on, 'object');
  if (!inner || !(COMMAND_ACCESSORS.has(name) || BINDS_KEY.has(name))) return { client: on, key: null };
  return { client: clientOf(inner).client, key: BINDS_KEY.has(name) ? (argumentsOf(on)[0] ?? null) : null };
}

/** Decides by the declared type, or by a name heuristic if another file declares it. */
function isClient(on: Syntax, file: JavaFile): boolean {
  const name = on.text.replace(/\(.*$/s, '').split('.').at(-1) ?? '';
  const type = file.typeOf.get(name);
  // `T jedis` and `var jedis` have no useful type.
  if (type !== undefined && !/^(?:var|[A-Z])$/.test(type)) return CLIENT.test(type);
  return CLIENT.test(on.text) || hasCommands(on, file);
}

/** An inherited field has no declared type here, but only a template has `opsForValue()`. */
const hasCommands = (on: Syntax, { tree }: JavaFile): boolean =>
  on.type === 'identifier' && tree.text.includes(`${on.text}.opsForValue()`);

/** `script.setScriptText(text)` */
const lowerScriptSetter = (call: Syntax, on: Syntax, [text]: Syntax[], file: JavaFile): Node | null =>
  text ? file.tree.assign(call, lowerExpression(on, file), lowerExpression(text, file)) : null;

/** `template.execute(script, keys, token)`, `jedis.eval(text, keys, args)`, `jedis.eval(text, 1, key, token)` */
function lowerScriptCall(call: Syntax, client: Syntax, args: readonly Syntax[], file: JavaFile): Node | null {
  const { tree } = file;
  const [script, keys, ...rest] = args.filter(({ text }) => !REPLY_TYPE.test(text));
  if (!script) return null;
  // `template.execute((RedisCallback<Boolean>) connection -> …)`
  if (!keys)
    return /->|::|\bnew\s/.test(script.text)
      ? tree.invoke(call, lowerExpression(script, file), [lowerExpression(client, file)])
      : null;
  const words = lowerAll(rest, file);
  const isSpring = field(call, 'name')?.text === 'execute';
  const given = isSpring ? [tree.list(call, words)] : words;
  return tree.send(call, lowerExpression(client, file), 'eval', [
    ...lowerAll([script, keys], file),
    ...given,
  ]);
}

function lowerPart(part: Part, args: readonly Syntax[], file: JavaFile): Node[] {
  const [first] = args;
  if (typeof part === 'string') return first ? [file.tree.literal(first, part)] : [];
  if (typeof part === 'object') return lowerTtl(args.slice(part.ttl), file);
  const arg = args[part];
  return arg ? [lowerExpression(arg, file)] : [];
}

/** `8, TimeUnit.SECONDS`, `Duration.ofSeconds(8)`, `"NX", "PX", 8000`, `SetParams.setParams().nx().px(8000)` */
function lowerTtl(args: readonly Syntax[], file: JavaFile): Node[] {
  const { tree } = file;
  const [amount, unit] = args;
  if (!amount) return [];
  const isWord =
    args.length > 2 ||
    amount.type === 'string_literal' ||
    /^(?:String|SetParams|SetArgs|Expiration)$/.test(declaredType(amount, file));
  if (isWord || lowerOptions(amount, file)) return lowerAll(args, file);
  if (unit) return [tree.literal(unit, 'PX'), toMilliseconds(amount, unitIn(unit.text) ?? 1, file)];
  // A plain number is seconds.
  return [tree.literal(amount, isDuration(amount, file) ? 'PX' : 'EX'), lowerExpression(amount, file)];
}

/**
 * Lowers `SetParams.setParams().nx().px(8000)` or `Expiration.seconds(8)` to an argument list; null for
 * other calls.
 */
export function lowerOptions(call: Syntax, file: JavaFile): Node | null {
  const { tree } = file;
  const words: Node[] = [];
  let next: Syntax | null = call;
  while (next?.type === 'method_invocation') {
    const name = fieldText(next, 'name');
    const [amount, unit] = argumentsOf(next);
    const factor = /\bExpiration$/.test(fieldText(next, 'object')) ? unitIn(unit?.text ?? name) : null;
    const word = OPTION_WORDS.get(name);
    if (amount && factor !== null)
      words.unshift(tree.literal(next, 'PX'), toMilliseconds(amount, factor, file));
    else if (word !== undefined)
      words.unshift(tree.literal(next, word), ...(amount ? [lowerExpression(amount, file)] : []));
    next = field(next, 'object');
  }
  // `params.nx()` mutates its receiver.
  if (next && words.length > 0 && OPTIONS.test(declaredType(next, file))) {
    const right = tree.list(call, [lowerExpression(next, file), ...words]);
    return tree.assign(call, lowerExpression(next, file), right);
  }
  if (!next && /^(?:setParams|nx)\(\)/.test(call.text)) return tree.list(call, words);
  const start = next?.type === 'object_creation_expression' ? plainType(field(next, 'type')) : next?.text;
  return /^(?:Expiration|(?:RedisStringCommands\.)?SetOption)$/.test(start ?? '') ||
    OPTIONS.test((start ?? '').replace(/\.Builder$/, ''))
    ? tree.list(call, words)
    : null;
}
