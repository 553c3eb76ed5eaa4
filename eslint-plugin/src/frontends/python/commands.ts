/** Calls of Redis clients, as the command that they send. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { around, field, partsOf } from '../syntax.js';
import {
  AWAITED,
  CACHE_SECONDS,
  COMMANDS,
  MAKES_SCRIPT,
  RUNS_SCRIPT,
  SENDS_ANY,
  SURELY_REDIS,
  type Command,
  type Part,
} from './clients.js';
import { expression } from './expressions.js';
import { calledBy, handedBy, isClient, lastName, lastValueOf, type PythonFile } from './file.js';
import { transaction } from './transactions.js';

const BY_NAME = /^(?:keyword_argument|dictionary_splat)$/;

/** Null for what sends nothing. */
export function sending(call: Syntax, file: PythonFile): Node | null {
  const called = calledBy(call);
  const args = handedBy(call);
  const isMadeHere = called.type === 'call' && MAKES_SCRIPT.has(lastName(called.text));
  if (isMadeHere || file.scripts.has(lastName(called.text))) return runScript(call, called, args, file);
  const on = field(called, 'object');
  const name = field(called, 'attribute')?.text.replace(AWAITED, '') ?? '';
  if (!on || !isClient(on, file, name)) return null;
  // It may be a helper of the project, whose methods would not understand the words of Redis.
  const mayBeHelper =
    (file.helpers.has(name) || file.typeOf.has(on.text)) &&
    COMMANDS.has(name) &&
    SURELY_REDIS.test(on.text) &&
    !/pipe/i.test(on.text);
  const send = (command: string, words: readonly Node[]): Node =>
    file.tree.send(
      call,
      mayBeHelper ? file.tree.name(on, 'redis client') : expression(on, file),
      command,
      words,
    );
  const all = (): Node[] => args.map((arg) => expression(arg, file));
  if (name === SENDS_ANY) return send('call', all());
  // aioredis 1: `eval(text, keys=[key], args=[token])`
  if (RUNS_SCRIPT.has(name) && args[0] && givenFor('keys', [], args))
    return runScript(call, args[0], args.slice(1), file);
  if (RUNS_SCRIPT.has(name)) return send(name, all());
  if (MAKES_SCRIPT.has(name) && args[0]) return expression(args[0], file);
  const inOne = transaction(call, on, name, args, file);
  if (inOne) return inOne;
  const command = COMMANDS.get(name);
  if (!command || args.length === 0) return null;
  // A set has `add`, too.
  if (name === 'add' && args.length < 2) return null;
  if (command.name === 'del' && args.every(({ type }) => !BY_NAME.test(type))) return send('del', all());
  const words = command.parts.flatMap((part) => wordsOf(part, command, args, file));
  if (command.name !== 'set') return send(command.name, words);
  const { tree } = file;
  const isCache = name === 'add' || (on.text === 'cache' && file.fromClients.has(on.text));
  const usual = isCache && !givenFor('ex', command.params, args) ? ['EX', CACHE_SECONDS] : [];
  const sent = send('set', [
    ...words,
    ...usual.map((word) => tree.literal(call, word)),
    ...args.flatMap((arg) => otherOptions(arg, command, file)),
  ]);
  // A cache refuses with `False`, not with `None`.
  return name === 'add' ? tree.not(call, tree.not(call, sent)) : sent;
}

/** `**options`, and what only a house's own client knows: `seconds=8`. Either may hold a time to live. */
function otherOptions(arg: Syntax, { params }: Command, file: PythonFile): Node[] {
  if (arg.type === 'dictionary_splat') return partsOf(arg).map((options) => expression(options, file));
  const name = arg.type === 'keyword_argument' ? field(arg, 'name')?.text : undefined;
  const isKnown = name === undefined || params.some((each) => each.split('|').includes(name));
  return isKnown ? [] : [file.tree.name(arg, `option ${name}`)];
}

/** What is given for a parameter, by its place or by one of its names. */
export function givenFor(param: string, params: readonly string[], args: readonly Syntax[]): Syntax | null {
  const names = params.find((each) => each.split('|').includes(param))?.split('|') ?? [param];
  const named = args.find(
    (arg) => arg.type === 'keyword_argument' && names.includes(field(arg, 'name')?.text ?? ''),
  );
  if (named) return field(named, 'value');
  const place = params.findIndex((each) => each.split('|').includes(param));
  const arg = args[place];
  return arg && !BY_NAME.test(arg.type) ? arg : null;
}

function wordsOf(part: Part, { params }: Command, args: readonly Syntax[], file: PythonFile): Node[] {
  if (typeof part === 'string') {
    const given = givenFor(part.split('|')[0] ?? part, params, args);
    return given ? [expression(given, file)] : [];
  }
  const [first] = args;
  if (!first) return [];
  if ('word' in part) return [file.tree.literal(first, part.word)];
  const given = givenFor(part.option, params, args);
  if (!given || /^(?:None|False)$/.test(given.text)) return [];
  const word = file.tree.literal(given, part.option.toUpperCase());
  if (part.takes === 'value') {
    const { tree } = file;
    const words = [word, expression(given, file)];
    return mayBeNone(given)
      ? [tree.call(given, tree.member(given, tree.name(given, 'Array'), 'option'), words)]
      : words;
  }
  // aioredis 1 has one argument for both conditions.
  if (given.text.includes('SET_IF_EXIST')) return [file.tree.literal(given, 'XX')];
  if (given.type !== 'identifier') return [word];
  // A helper passes on what it was told: `nx=nx`.
  return [
    file.tree.make(given, 'ConditionalExpression', {
      test: expression(given, file),
      consequent: word,
      alternate: file.tree.list(given, []),
    }),
  ];
}

/** `def lock(key, ttl=None)`: the client then leaves the option out. What a module or a class holds, others may have set. */
function mayBeNone(given: Syntax): boolean {
  const name = given.type === 'attribute' ? lastValueOf(given) : given;
  if (name?.type !== 'identifier') return false;
  const own = around(name, ['function_definition'])?.text ?? '';
  return new RegExp(`\\b${name.text}(?::[^=\\n]+)? *= *None\\b`).test(own);
}

/** `unlock(keys=[key], args=[token])`, `self.unlock(keys=[key], args=[token], client=self.redis)` */
function runScript(call: Syntax, script: Syntax, args: readonly Syntax[], file: PythonFile): Node {
  const { tree } = file;
  const lists = ['keys', 'args'].map((param) => {
    const given = givenFor(param, ['keys', 'args'], args);
    return given ? expression(given, file) : tree.list(call, []);
  });
  return tree.send(call, tree.name(call, 'redis'), 'eval', [expression(script, file), ...lists]);
}
