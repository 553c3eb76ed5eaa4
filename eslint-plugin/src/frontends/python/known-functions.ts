/** Models of Python's standard library and of common packages. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, closest, field, fieldText, type Syntax } from '../syntax.ts';
import { isQuery } from './database.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { argumentValue, isClient, lastValueOf, type PythonFile } from './file.ts';
import { holdsLock, toMilliseconds } from './locks.ts';
import { isSetReply } from './replies.ts';

/** Conversions and awaiting wrappers, lowered to their argument. */
const CONVERSION =
  /^(?:str|int|float|bytes|repr|list|tuple|sorted|force_str|smart_str|force_bytes|(?:asyncio\.)?(?:wait_for|shield)|uuid\.UUID|UUID)$/;

/** Conversions, lowered to their receiver. */
const RECEIVER_CONVERSION = /^(?:decode|encode|strip|lstrip|rstrip|total_seconds|timestamp|isoformat)$/;

/** JavaScript calls that return the same kind of value. */
const JS_EQUIVALENTS: readonly (readonly [RegExp, of: string, name: string])[] = [
  [
    /^(?:time\.)?(?:time|time_ns|monotonic|perf_counter)$|(?:^|\.)(?:now|utcnow)$|\bloop(?:\(\))?\.time$/,
    'Date',
    'now',
  ],
  [/^random\.(?:rand\w*|random|choices?|uniform|sample|getrandbits)$|^randint$/, 'Math', 'random'],
  [
    /^(?:\w+\.)?uuid\d$|^secrets\.(?:rand\w+|choice)$|^(?:secrets\.)?token_(?:hex|urlsafe|bytes)$|^os\.urandom$|(?:^|\.)get_random_string$/,
    'crypto',
    'randomUUID',
  ],
  [/^(?:socket\.)?gethostname$|^platform\.node$/, 'os', 'hostname'],
];

const THREAD = /^(?:threading\.)?(?:get_ident|get_native_id)$|^id$/;
const THREAD_CLASS = /^(?:threading\.)?(?:Thread|Timer)$/;
const SLEEPS = /^(?:time|asyncio|gevent|eventlet|trio|anyio)\.sleep$|^sleep$/;
/** Functions that start a background task. */
const STARTS =
  /(?:^|\.)(?:create_task|ensure_future|run_coroutine_threadsafe|start_soon|create_background_task)$/;

/** Functions that do no I/O. A lease can expire during any other call. */
export const PURE_CALL =
  /^(?:_?log(?:ger)?|LOG(?:GER)?|logging|self\.(?:_?log(?:ger)?)|print|math|re|os\.path)\b|^(?:max|min|abs|sum|round|any|all|range|enumerate|zip|type|super|map|filter|hash|timedelta|dict|set)$/;

/** Collections that are lowered to an unknown value. */
const COLLECTION = /^(?:collections\.)?(?:set|frozenset|defaultdict|OrderedDict|deque|Counter)$/;

/** Functions that never return. */
const NEVER_RETURNS = /^(?:flask\.)?abort$|^(?:sys\.)?exit$|^quit$|^self\.retry$/;

export const neverReturns = (call: Syntax): boolean =>
  call.type === 'call' && NEVER_RETURNS.test(fieldText(call, 'function'));

/** Methods with a JavaScript equivalent. */
const METHODS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    append: 'push',
    startswith: 'startsWith',
    endswith: 'endsWith',
    lower: 'toLowerCase',
    upper: 'toUpperCase',
    replace: 'replace',
    split: 'split',
  }),
);

/** Dictionary views, such as `locks.items()`. */
const OF_OBJECT: ReadonlyMap<string, string> = new Map(
  Object.entries({ items: 'entries', keys: 'keys', values: 'values' }),
);

/** Other string, list and dictionary methods; their results are unknown. */
const PLAIN =
  /^(?:extend|insert|pop|popitem|setdefault|update|copy|count|index|find|rfind|join|title|zfill|format_map|isdigit|isalnum|splitlines|rsplit|partition|rpartition|discard|remove|sort|reverse|hexdigest|digest|get)$/;

/** Null if the function has no model. */
export function lowerKnownCall(at: Syntax, file: PythonFile): Node | null {
  const { tree } = file;
  const called = field(at, 'function') ?? at;
  const path = called.text;
  const args = argumentsOf(at);
  const [first, second] = args;
  const alike = JS_EQUIVALENTS.find(([pattern]) => pattern.test(path));
  if (alike) return tree.callGlobal(at, alike[1], alike[2]);
  if (THREAD.test(path)) return tree.member(at, tree.name(at, 'process'), 'threadId');
  if (path === 'os.getpid') return tree.member(at, tree.name(at, 'process'), 'pid');
  if (SLEEPS.test(path)) return tree.sleep(at, first ? [toMilliseconds(first, file)] : []);
  if (path === 'os._exit') return tree.callGlobal(at, 'process', 'exit');
  if (first) {
    if (CONVERSION.test(path)) return lowerExpression(first, file);
    if (STARTS.test(path)) return lowerTask(first, file);
    if (isSubmittedAndDropped(at)) return lowerCallOf(at, first, args.slice(1), file);
    if (path === 'bool') return tree.not(at, tree.not(at, lowerExpression(first, file)));
    if (path === 'len') return tree.member(at, lowerExpression(first, file), 'length');
    if (path === 'cast' || path === 'typing.cast') return lowerExpression(second ?? first, file);
    if (path === 'getattr' && second?.type === 'string')
      return tree.read(at, lowerExpression(first, file), lowerExpression(second, file));
    if (path === 'isinstance') return instanceTest(at, first, second?.text ?? '', file);
    if (path === 'hasattr' || path === 'callable') return tree.literal(at, true);
    if (/^os\.(?:getenv|environ\.get)$/.test(path))
      return tree.member(at, tree.member(at, tree.name(at, 'process'), 'env'), lowerExpression(first, file));
    if (path === 'json.dumps')
      return tree.callGlobal(at, 'JSON', 'stringify', [lowerExpression(first, file)]);
    if (path === 'json.loads') return tree.callGlobal(at, 'JSON', 'parse', [lowerExpression(first, file)]);
  }
  if (THREAD_CLASS.test(path)) return lowerThread(at, args, file);
  if (path === 'dict') return lowerDict(at, args, file);
  // A local set may collect the keys that a `finally` releases.
  if (path === 'set' && !first && isOnlyCollected(at)) return tree.construct(at, tree.name(at, 'Set'), []);
  if (COLLECTION.test(path)) return tree.name(at, `${path}@${tree.idOf(at)}`);
  const on = field(called, 'object');
  return on ? lowerKnownMethod(at, on, fieldText(called, 'attribute'), file) : null;
}

/**
 * `str` and `bytes` are not distinguished, and SET replies `True`. Any other type is an unknown set of values without `None`, so the
 * unknown result still derives from the value.
 */
function instanceTest(at: Syntax, value: Syntax, type: string, file: PythonFile): Node {
  const { tree } = file;
  const compare = (operator: string, other = tree.literal(at, null)): Node =>
    tree.binary(at, lowerExpression(value, file), operator, other);
  if (/^(?:type\(None\)|(?:types\.)?NoneType)$/.test(type)) return compare('==');
  if (/\b(?:str|bytes)\b/.test(type) || (/\b(?:bool|int)\b/.test(type) && isSetReply(value)))
    return compare('!=');
  const isMember = compare('in', tree.name(at, `instances of ${type}`));
  // Any other operand is evaluated only once.
  return /^(?:identifier|attribute)$/.test(value.type)
    ? tree.binary(at, compare('!='), '&&', isMember)
    : isMember;
}

/** `dict(owner=token)`; null for a copy of another one. */
function lowerDict(at: Syntax, args: readonly Syntax[], file: PythonFile): Node | null {
  if (args.some(({ type }) => type !== 'keyword_argument')) return null;
  return file.tree.object(
    at,
    args.map((arg) => [fieldText(arg, 'name'), lowerExpression(argumentValue(arg), file)]),
  );
}

/** True if a value goes into a local variable that is only added to and iterated over. */
function isOnlyCollected({ parent }: Syntax): boolean {
  const name = parent?.type === 'assignment' ? field(parent, 'left') : null;
  const fn = name?.type === 'identifier' ? closest(name, ['function_definition']) : null;
  if (!name || !fn) return false;
  const collects = ({ parent: user }: Syntax): boolean =>
    /^(?:for_statement|list_splat)$/.test(user?.type ?? '') || user?.text === `${name.text}.add`;
  const uses = fn.descendantsOfType('identifier').filter(({ text }) => text === name.text);
  return uses.every((use) => use.id === name.id || collects(use));
}

function lowerKnownMethod(at: Syntax, on: Syntax, name: string, file: PythonFile): Node | null {
  const { tree, outline } = file;
  const args = argumentsOf(at);
  const [first] = args;
  const value = (): Node => lowerExpression(on, file);
  if (name === 'format') {
    const values = args.map((arg) =>
      lowerExpression((field(arg, 'name') && field(arg, 'value')) ?? arg, file),
    );
    return tree.format(at, '{}', [value(), ...values]);
  }
  if (RECEIVER_CONVERSION.test(name)) return value();
  // A thread is lowered to the promise of its target, which starts at once.
  if (name === 'start' && isThread(on)) return value();
  if (name === 'join' && !first && isThread(on) && on.type === 'identifier') return tree.wait(at, value());
  if (isClient(on, file) || isQuery(on) || (outline.params.has(name) && isProjectMethod(on, file)))
    return null;
  if (name === 'join' && field(at, 'arguments')?.type === 'generator_expression') return tree.unknown(at);
  if (name === 'join' && first) return tree.callMethod(at, lowerExpression(first, file), 'join', [value()]);
  if (name === 'extend' && first && lastValueOf(on)?.type === 'list')
    return tree.callMethod(at, value(), 'push', [tree.spread(first, lowerExpression(first, file))]);
  if (name === 'extend' && holdsLock(on, file)) return null;
  const method = METHODS.get(name);
  if (method !== undefined) return tree.callMethod(at, value(), method, lowerAll(args, file));
  const whole = OF_OBJECT.get(name);
  if (whole !== undefined && !first) return tree.callGlobal(at, 'Object', whole, [value()]);
  if (name === 'get' && first) return tree.read(at, value(), lowerExpression(first, file));
  return PLAIN.test(name) ? tree.unknown(at) : null;
}

/** An object of this file, or a module of the project. */
const isProjectMethod = ({ text }: Syntax, { typeOf, modules }: PythonFile): boolean =>
  /^(?:self|cls|super\(\))$/.test(text) || typeOf.has(text) || modules.has(text);

/** Constructs that observe the end of a task. */
const WATCHES_TASKS = /\b(?:TaskGroup|FIRST_COMPLETED|FIRST_EXCEPTION|add_done_callback)\b/;

/** Lowers a background task to a call that is not awaited. */
function lowerTask(coroutine: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const made = lowerExpression(coroutine, file);
  if (made.type !== 'AwaitExpression') return made;
  if (!WATCHES_TASKS.test(closest(coroutine, ['function_definition'])?.text ?? '')) return made.argument;
  const notify = (how: string): Node => {
    const notification = tree.call(coroutine, tree.name(coroutine, 'task ended'), [
      tree.literal(coroutine, how),
    ]);
    return tree.arrow(coroutine, [], tree.block(coroutine, [tree.run(coroutine, notification)]));
  };
  return tree.callMethod(coroutine, made.argument, 'then', ['well', 'badly'].map(notify));
}

/** `threading.Thread(target=self._renew, args=(key,))` runs concurrently. */
function lowerThread(at: Syntax, args: readonly Syntax[], file: PythonFile): Node | null {
  const valueOf = (name: string): Syntax | undefined =>
    args.filter((arg) => field(arg, 'name')?.text === name).map((arg) => field(arg, 'value') ?? arg)[0];
  const target = valueOf('target');
  return target ? lowerCallOf(at, target, valueOf('args')?.namedChildren ?? [], file) : null;
}

const isThread = (value: Syntax): boolean =>
  THREAD_CLASS.test(field(lastValueOf(value) ?? value, 'function')?.text ?? '');

/** A call that is not awaited. */
const lowerCallOf = (at: Syntax, target: Syntax, args: readonly Syntax[], file: PythonFile): Node => {
  const passed = lowerAll(args.map(argumentValue), file);
  return file.tree.call(at, lowerExpression(target, file), passed);
};

/** `executor.submit(task)` without a use of its future. An executor in a `with` block waits for its tasks. */
const isSubmittedAndDropped = (call: Syntax): boolean =>
  call.parent?.type === 'expression_statement' &&
  /(?:executor|pool)\.submit$/i.test(fieldText(call, 'function')) &&
  !/Executor\(|\.shutdown\(/.test(closest(call, ['function_definition'])?.text ?? '');
