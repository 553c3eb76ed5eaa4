/** Models of Go's standard library and of common packages. */
import { canonicalName } from './aliases.ts';
import { isErrorName } from './replies.ts';
import type { Node } from '../../support/types.ts';
import { resolveValue } from './definitions.ts';
import { asTarget } from '../tree.ts';
import { NIL } from './clients.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { type GoFile } from './file.ts';
import { DURATIONS, externalValue, lowerStruct, sendOnChannel, zeroValue } from './values.ts';
import { field, fieldText, type Syntax } from '../syntax.ts';

/** Conversions, lowered to their argument. */
const CONVERSION =
  /^(?:string|u?int(?:8|16|32|64)?|float(?:32|64)|byte|any|interface\{\}|time\.Duration|strconv\.(?:Itoa|FormatInt|FormatUint|Quote)|strings\.(?:TrimSpace|ToLower|ToUpper)|cast\.To\w+|gconv\.\w+)$/;

/** Error constructors and wrappers. */
const ERROR_CONSTRUCTOR = /^(?:\w*err\w*|status|fmt|gerror)\.(?:New|Newf|Wrap\w*|With\w*|Errorf?|Errorf)$/i;

/** `redis.NewIntResult(count, err)` builds a finished command; its value is nil if it has an error. */
const RESULT_CONSTRUCTOR = /\.New\w+Result$/;

/** JavaScript calls that return the same kind of value. */
const JS_EQUIVALENTS: readonly (readonly [RegExp, of: string, name: string])[] = [
  [/^time\.Now$/, 'Date', 'now'],
  // 63 random bits or more count as unique.
  [/^rand\.(?:Int|Int63|Int64|Uint64)$/, 'crypto', 'randomUUID'],
  [/^(?:rand|r)\.(?:Int\w*|Uint\w*|Float\w*|Perm)$/, 'Math', 'random'],
  [/^rand\.Text$/, 'crypto', 'randomUUID'],
  [/^os\.Hostname$/, 'os', 'hostname'],
];

/** Functions that do no I/O. A lease can expire during any other call. */
export const PURE_CALL =
  /^(?:(?:bytes|base64|context|errors|fmt|hex|json|log|math|rand|sort|strconv|strings|sync|uuid)\.|time\.(?!Sleep)|(?:cap|copy|make|max|min|print(?:ln)?)$)/;

/** Lowers a call with at least one argument. */
type CallModel = (at: Syntax, first: Syntax, rest: readonly Syntax[], file: GoFile) => Node | null;

const lowerEquality: CallModel = (at, first, [second], file) =>
  second ? file.tree.binary(at, lowerExpression(first, file), '===', lowerExpression(second, file)) : null;

const lowerNilTest: CallModel = (at, first, _, file) =>
  file.tree.binary(at, lowerExpression(first, file), '===', file.tree.literal(at, NIL));

const withoutError = (at: Syntax, value: Node, { tree }: GoFile): Node =>
  tree.list(at, [value, tree.literal(at, null)]);

const parsed: CallModel = (at, first, _, file) => withoutError(at, lowerExpression(first, file), file);

const json = (at: Syntax, name: string, of: Syntax, file: GoFile): Node =>
  file.tree.callGlobal(at, 'JSON', name, [lowerExpression(of, file)]);

const FUNCTIONS: Readonly<Record<string, CallModel>> = {
  'errors.Is': lowerEquality,
  'gerror.Is': lowerEquality,
  'bytes.Equal': lowerEquality,
  'rueidis.IsRedisNil': lowerNilTest,
  'valkey.IsValkeyNil': lowerNilTest,
  'time.Sleep': (at, first, _, file) => file.tree.sleep(at, [lowerExpression(first, file)]),
  'strconv.Atoi': parsed,
  'strconv.ParseInt': parsed,
  'json.Marshal': (at, first, _, file) => withoutError(at, json(at, 'stringify', first, file), file),
  'json.Unmarshal': (at, first, [second], file) => {
    if (!second || !/^&?\w+$/.test(second.text)) return null;
    const { tree } = file;
    const fill = tree.assign(at, lowerExpression(second, file), json(at, 'parse', first, file));
    return tree.sequence(at, [fill, tree.literal(at, null)]);
  },
  'fmt.Sprint': (at, first, rest, file) => {
    const values = lowerAll([first, ...rest], file);
    return file.tree.template(at, ['', ...values.map(() => '')], values);
  },
  'fmt.Sprintf': (at, first, rest, file) => file.tree.format(at, '%', lowerAll([first, ...rest], file)),
  'strings.Join': (at, first, [second], file) =>
    second
      ? file.tree.callMethod(at, lowerExpression(first, file), 'join', [lowerExpression(second, file)])
      : null,
  // Fills its argument and never fails.
  'rand.Read': (at, first, _, file) => {
    const { tree } = file;
    const right = tree.callGlobal(at, 'crypto', 'randomUUID');
    const fill = tree.assign(at, asTarget(lowerExpression(first, file)), right);
    return tree.list(at, [fill, tree.literal(at, null)]);
  },
  'binary.Read': (at, first, [, into], file) => {
    const read =
      into && first.text.endsWith('rand.Reader') ? FUNCTIONS['rand.Read']?.(at, into, [], file) : null;
    return read ? file.tree.member(at, read, file.tree.literal(at, 1)) : null;
  },
  append: (at, first, rest, file) =>
    file.tree.list(at, [file.tree.spread(first, lowerExpression(first, file)), ...lowerAll(rest, file)]),
  close: (at, first, _, file) => sendOnChannel(at, first.text, file.tree.literal(at, true), file.tree),
  delete: (at, first, [second], file) => {
    if (!second) return null;
    const argument = file.tree.member(at, lowerExpression(first, file), lowerExpression(second, file));
    return file.tree.unary(at, 'delete', argument);
  },
  len: (at, first, _, file) => {
    const { tree } = file;
    const value = lowerExpression(first, file);
    // SET replies "OK" or nil.
    if (!/"NX"/i.test(resolveValue(first, file).text)) return tree.read(at, value, 'length');
    return tree.choose(at, value, tree.literal(at, 'OK'.length), tree.literal(at, 0));
  },
  make: (at, first, [length], { tree }) => {
    if (/^\[\](?:byte|rune)$/.test(first.text) && length?.text !== '0')
      return externalValue(at, 'bytes', tree);
    return /^(?:\[|map)/.test(first.text) ? zeroValue(at, first.text, tree) : null;
  },
  new: (at, first, _, file) => lowerStruct(at, first.text, [], file),
};

/** True for `Lock()` promoted from an embedded `sync.Mutex`. */
function isMutex(called: Syntax, args: readonly Syntax[], { types, methods, typeOf }: GoFile): boolean {
  const name = fieldText(called, 'field');
  const type = typeOf.get(fieldText(called, 'operand')) ?? '';
  const isGuard = args.length === 0 && /^(?:R?(?:Unl|L)ock)$/.test(name) && !methods.get(type)?.has(name);
  return isGuard && /^\s*\*?sync\.(?:RW)?Mutex$/m.test(types.get(type)?.at.text ?? '');
}

const isErrorValue = ({ type, text }: Syntax): boolean => type === 'call_expression' || isErrorName(text);

/** A wrapped error keeps its identity, and `errors.Wrap(nil, …)` is nil. */
function lowerError(at: Syntax, path: string, args: readonly Syntax[], file: GoFile): Node {
  const [first] = args;
  if (first && /\.(?:Wrap|With)\w*$/.test(path) && (/^g?errors?\./.test(path) || isErrorValue(first)))
    return lowerExpression(first, file);
  const place = first?.text.match(/%[^a-z%]*[a-z]/gi)?.indexOf('%w') ?? -1;
  const inner = place < 0 ? args.find(({ text }) => text.endsWith(').Err()')) : args[place + 1];
  const right = file.tree.literal(at, at.text);
  return inner ? file.tree.binary(at, lowerExpression(inner, file), '??', right) : right;
}

/** `ttl.Seconds()`; null for anything else. */
function lowerDuration(at: Syntax, called: Syntax, file: GoFile): Node | null {
  const name = fieldText(called, 'field');
  const unit = name.endsWith('s') ? DURATIONS[`time.${name.slice(0, -1)}`] : undefined;
  const of = field(called, 'operand');
  if (!unit || !of) return null;
  // A remaining TTL is positive in any unit.
  if (unit === 1 || /\.P?TTL\(/.test(resolveValue(of, file).text)) return lowerExpression(of, file);
  return file.tree.binary(at, lowerExpression(of, file), '/', file.tree.literal(at, unit));
}

/** Null if the function has no model. */
export function lowerKnownCall(at: Syntax, args: readonly Syntax[], file: GoFile): Node | null {
  const { tree, typeOf } = file;
  const called = field(at, 'function') ?? at;
  const path = canonicalName(called, file.imports);
  const [first, ...rest] = args;
  // The `sync` package has no effect outside the process.
  const owner = path.split('.').at(-2) ?? '';
  if (called.text.includes('.') && isMutex(called, args, file)) return tree.name(at, `within ${owner}`);
  if (typeOf.get(owner)?.startsWith('sync.') && !args.some(({ type }) => type === 'func_literal'))
    return tree.name(at, `within ${owner}`);
  if (ERROR_CONSTRUCTOR.test(path)) return lowerError(at, path, args, file);
  const length = first ? null : lowerDuration(at, called, file);
  if (length) return length;
  if (path === 'os.Getpid') return tree.member(at, tree.name(at, 'process'), 'pid');
  if (first && rest.length < 2 && CONVERSION.test(path)) return lowerExpression(first, file);
  // An error or an id is interchangeable with its string form.
  const of = !first && /\.(?:Error|Hex)$/.test(path) ? field(called, 'operand') : null;
  if (of) return lowerExpression(of, file);
  const [error] = rest;
  if (first && error && RESULT_CONSTRUCTOR.test(path)) {
    const fails = tree.compareNull(at, lowerExpression(error, file), '!=');
    return tree.choose(at, fails, tree.literal(at, null), lowerExpression(first, file));
  }
  const alike = JS_EQUIVALENTS.find(([pattern]) => pattern.test(path));
  if (alike) return tree.callGlobal(at, alike[1], alike[2]);
  return first && Object.hasOwn(FUNCTIONS, path) ? (FUNCTIONS[path]?.(at, first, rest, file) ?? null) : null;
}
