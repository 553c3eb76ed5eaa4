/** Functions of Go's standard library and of a few packages that everybody uses, in the words of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { behind } from './origins.js';
import { placeIn } from '../tree.js';
import { NIL } from './clients.js';
import { expression } from './expressions.js';
import { type GoFile } from './file.js';
import { DURATIONS, filled, made, signalled, zero } from './values.js';
import { field } from '../syntax.js';

/** They bring what they are given, as another type. */
const CONVERTS =
  /^(?:string|u?int(?:8|16|32|64)?|float(?:32|64)|byte|any|interface\{\}|time\.Duration|strconv\.(?:Itoa|FormatInt|FormatUint|Quote)|strings\.(?:TrimSpace|ToLower|ToUpper)|cast\.To\w+|gconv\.\w+)$/;

/** An error that is made is there. */
const MAKES_ERROR = /^(?:\w*err\w*|status|fmt|gerror)\.(?:New|Newf|Wrap\w*|With\w*|Errorf?|Errorf)$/i;

/** `redis.NewIntResult(count, err)` is a command that has its answer: nothing, where there is an error. */
const MAKES_ANSWER = /\.New\w+Result$/;

/** The calls of JavaScript that bring the same kind of value. */
const ALIKE: readonly (readonly [RegExp, of: string, name: string])[] = [
  [/^time\.Now$/, 'Date', 'now'],
  // 63 bits and more: nobody else has the same.
  [/^rand\.(?:Int|Int63|Int64|Uint64)$/, 'crypto', 'randomUUID'],
  [/^(?:rand|r)\.(?:Int\w*|Uint\w*|Float\w*|Perm)$/, 'Math', 'random'],
  [/^rand\.Text$/, 'crypto', 'randomUUID'],
  [/^os\.Hostname$/, 'os', 'hostname'],
];

/** Packages and functions that only reckon. A lock can run out while any other call is under way. */
const RECKONS =
  /^(?:(?:bytes|base64|context|errors|fmt|hex|json|log|math|rand|sort|strconv|strings|sync|uuid)\.|time\.(?!Sleep)|(?:cap|copy|make|max|min|print(?:ln)?)$)/;

/** Does nothing happen elsewhere meanwhile? */
export const takesNoTime = (path: string): boolean => RECKONS.test(path);

/** What a call with at least one argument means. */
type Meaning = (at: Syntax, first: Syntax, rest: readonly Syntax[], file: GoFile) => Node | null;

const isSame: Meaning = (at, first, [second], file) =>
  second ? file.tree.binary(at, expression(first, file), '===', expression(second, file)) : null;

const isNothing: Meaning = (at, first, _, file) =>
  file.tree.binary(at, expression(first, file), '===', file.tree.literal(at, NIL));

const withoutError = (at: Syntax, value: Node, { tree }: GoFile): Node =>
  tree.list(at, [value, tree.literal(at, null)]);

const parsed: Meaning = (at, first, _, file) => withoutError(at, expression(first, file), file);

const json = (at: Syntax, name: string, of: Syntax, file: GoFile): Node =>
  file.tree.call(at, file.tree.member(at, file.tree.name(at, 'JSON'), name), [expression(of, file)]);

const FUNCTIONS: Readonly<Record<string, Meaning>> = {
  'errors.Is': isSame,
  'gerror.Is': isSame,
  'bytes.Equal': isSame,
  'rueidis.IsRedisNil': isNothing,
  'valkey.IsValkeyNil': isNothing,
  'strconv.Atoi': parsed,
  'strconv.ParseInt': parsed,
  'json.Marshal': (at, first, _, file) => withoutError(at, json(at, 'stringify', first, file), file),
  'json.Unmarshal': (at, first, [second], file) => {
    if (!second || !/^&?\w+$/.test(second.text)) return null;
    const { tree } = file;
    const change = { operator: '=', left: expression(second, file), right: json(at, 'parse', first, file) };
    return tree.make(at, 'SequenceExpression', {
      expressions: [tree.make(at, 'AssignmentExpression', change), tree.literal(at, null)],
    });
  },
  'fmt.Sprint': (at, first, rest, file) => {
    const values = [first, ...rest].map((arg) => expression(arg, file));
    return file.tree.template(at, ['', ...values.map(() => '')], values);
  },
  'fmt.Sprintf': (at, first, rest, file) =>
    file.tree.format(
      at,
      '%',
      [first, ...rest].map((arg) => expression(arg, file)),
    ),
  'strings.Join': (at, first, [second], file) =>
    second
      ? file.tree.call(at, file.tree.member(at, expression(first, file), 'join'), [expression(second, file)])
      : null,
  // It fills what it is given, and does not fail.
  'rand.Read': (at, first, _, file) => {
    const { tree } = file;
    const right = tree.call(at, tree.member(at, tree.name(at, 'crypto'), 'randomUUID'), []);
    const change = { operator: '=', left: placeIn(expression(first, file)), right };
    return tree.list(at, [tree.make(at, 'AssignmentExpression', change), tree.literal(at, null)]);
  },
  'binary.Read': (at, first, [, into], file) => {
    const read =
      into && first.text.endsWith('rand.Reader') ? FUNCTIONS['rand.Read']?.(at, into, [], file) : null;
    return read ? file.tree.member(at, read, file.tree.literal(at, 1)) : null;
  },
  append: (at, first, rest, file) =>
    file.tree.list(at, [
      file.tree.make(first, 'SpreadElement', { argument: expression(first, file) }),
      ...rest.map((arg) => expression(arg, file)),
    ]),
  close: (at, first, _, file) => signalled(at, first.text, file.tree.literal(at, true), file.tree),
  delete: (at, first, [second], file) => {
    if (!second) return null;
    const argument = file.tree.member(at, expression(first, file), expression(second, file));
    return file.tree.make(at, 'UnaryExpression', { operator: 'delete', argument, prefix: true });
  },
  len: (at, first, _, file) => {
    const { tree } = file;
    const value = expression(first, file);
    // SET answers "OK" or nothing.
    if (!/"NX"/i.test(behind(first, file).text)) return tree.read(at, value, 'length');
    return tree.make(at, 'ConditionalExpression', {
      test: value,
      consequent: tree.literal(at, 'OK'.length),
      alternate: tree.literal(at, 0),
    });
  },
  make: (at, first, [length], { tree }) => {
    if (/^\[\](?:byte|rune)$/.test(first.text) && length?.text !== '0') return filled(at, 'bytes', tree);
    return /^(?:\[|map)/.test(first.text) ? zero(at, first.text, tree) : null;
  },
  new: (at, first, _, file) => made(at, first.text, [], file),
};

/** `type Lock struct { sync.Mutex; … }`: its `Lock()` is that of the mutex, unless it has one itself. */
function isMutex(called: Syntax, args: readonly Syntax[], { types, methods, typeOf }: GoFile): boolean {
  const name = field(called, 'field')?.text ?? '';
  const type = typeOf.get(field(called, 'operand')?.text ?? '') ?? '';
  const isGuard = args.length === 0 && /^(?:R?(?:Unl|L)ock)$/.test(name) && !methods.get(type)?.has(name);
  return isGuard && /^\s*\*?sync\.(?:RW)?Mutex$/m.test(types.get(type)?.at.text ?? '');
}

/** An error around another one still is that one, and `errors.Wrap(nil, …)` is none. */
function madeError(at: Syntax, path: string, args: readonly Syntax[], file: GoFile): Node {
  const [first] = args;
  if (first && /^g?errors?\.(?:Wrapf?|WithStack|WithMessagef?)$/.test(path)) return expression(first, file);
  const place = first?.text.match(/%[^a-z%]*[a-z]/gi)?.indexOf('%w') ?? -1;
  const inner = place < 0 ? undefined : args[place + 1];
  const right = file.tree.literal(at, at.text);
  return inner
    ? file.tree.make(at, 'LogicalExpression', { left: expression(inner, file), operator: '??', right })
    : right;
}

/** `ttl.Seconds()`; null for anything else. */
function lengthOfTime(at: Syntax, called: Syntax, file: GoFile): Node | null {
  const name = field(called, 'field')?.text ?? '';
  const unit = name.endsWith('s') ? DURATIONS[`time.${name.slice(0, -1)}`] : undefined;
  const of = field(called, 'operand');
  if (!unit || !of) return null;
  // What is left of a key's time is above zero in any unit.
  if (unit === 1 || /\.P?TTL\(/.test(behind(of, file).text)) return expression(of, file);
  return file.tree.binary(at, expression(of, file), '/', file.tree.literal(at, unit));
}

/** Null for a function that says nothing by its name. */
export function knownCall(at: Syntax, called: Syntax, args: readonly Syntax[], file: GoFile): Node | null {
  const { tree, typeOf } = file;
  const path = called.text;
  const [first, ...rest] = args;
  // Goroutines of one process wait for each other there, and share maps: nothing of that leaves the process.
  const owner = path.split('.').at(-2) ?? '';
  if (called.text.includes('.') && isMutex(called, args, file)) return tree.name(at, `within ${owner}`);
  if (typeOf.get(owner)?.startsWith('sync.') && !args.some(({ type }) => type === 'func_literal'))
    return tree.name(at, `within ${owner}`);
  if (MAKES_ERROR.test(path)) return madeError(at, path, args, file);
  const length = first ? null : lengthOfTime(at, called, file);
  if (length) return length;
  if (path === 'os.Getpid') return tree.member(at, tree.name(at, 'process'), 'pid');
  if (first && rest.length < 2 && CONVERTS.test(path)) return expression(first, file);
  // The text of an error or of an id is as good as that itself.
  const of = !first && /\.(?:Error|Hex)$/.test(path) ? field(called, 'operand') : null;
  if (of) return expression(of, file);
  const [error] = rest;
  if (first && error && MAKES_ANSWER.test(path)) {
    const fails = tree.binary(at, expression(error, file), '!=', tree.literal(at, null));
    return tree.make(at, 'ConditionalExpression', {
      test: fails,
      consequent: tree.literal(at, null),
      alternate: expression(first, file),
    });
  }
  const alike = ALIKE.find(([pattern]) => pattern.test(path));
  if (alike) return tree.call(at, tree.member(at, tree.name(at, alike[1]), alike[2]), []);
  return first && Object.hasOwn(FUNCTIONS, path) ? (FUNCTIONS[path]?.(at, first, rest, file) ?? null) : null;
}
