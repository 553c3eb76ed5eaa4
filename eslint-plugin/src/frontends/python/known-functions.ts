/** Functions and methods of Python's standard library and of a few that everybody uses, in the words of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, around, field } from '../syntax.js';
import { expression } from './expressions.js';
import { isClient, lastValueOf, type PythonFile } from './file.js';
import { holdsLock } from './locks.js';

/** They bring what they are given, as another type or once it is there. */
const CONVERTS =
  /^(?:str|int|float|bytes|repr|list|tuple|sorted|force_str|smart_str|force_bytes|(?:asyncio\.)?(?:wait_for|shield)|uuid\.UUID|UUID)$/;

/** The same, of what they are called on. */
const CONVERTS_ITSELF = /^(?:decode|encode|strip|lstrip|rstrip|total_seconds|timestamp|isoformat)$/;

/** The calls of JavaScript that bring the same kind of value. */
const ALIKE: readonly (readonly [RegExp, of: string, name: string])[] = [
  [
    /^(?:time\.)?(?:time|time_ns|monotonic|perf_counter)$|(?:^|\.)(?:now|utcnow|today)$|\bloop(?:\(\))?\.time$/,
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
const SLEEPS = /^(?:time|asyncio|gevent|eventlet|trio|anyio)\.sleep$|^sleep$/;
/** They run a function or a coroutine while the caller goes on. */
const STARTS =
  /(?:^|\.)(?:create_task|ensure_future|run_coroutine_threadsafe|start_soon|create_background_task)$/;

/** Functions and methods that only reckon. A lock can run out while any other call is under way. */
const RECKONS =
  /^(?:_?log(?:ger)?|LOG(?:GER)?|logging|self\.(?:_?log(?:ger)?)|print|math|re|os\.path)\b|^(?:max|min|abs|sum|round|any|all|range|enumerate|zip|type|super|map|filter|hash|timedelta|dict|set)$/;

/** What they bring has methods of its own. */
const COLLECTS = /^(?:collections\.)?(?:set|frozenset|defaultdict|OrderedDict|deque|Counter)$/;

/** Functions that never come back. */
const LEAVES = /^(?:flask\.)?abort$|^(?:sys\.)?exit$|^os\._exit$|^quit$|^self\.retry$/;

export const neverReturns = (call: Syntax): boolean =>
  call.type === 'call' && LEAVES.test(field(call, 'function')?.text ?? '');

/** The same methods under their names in JavaScript. */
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

/** What an object brings as a whole: `locks.items()`. */
const OF_OBJECT: ReadonlyMap<string, string> = new Map(
  Object.entries({ items: 'entries', keys: 'keys', values: 'values' }),
);

/** Other methods of texts, lists and dictionaries: nothing comes of them that a lock would notice. */
const PLAIN =
  /^(?:extend|insert|pop|popitem|setdefault|update|copy|count|index|find|rfind|join|title|zfill|format_map|isdigit|isalnum|splitlines|rsplit|partition|rpartition|discard|remove|sort|reverse|hexdigest|digest|get)$/;

/** Does nothing happen elsewhere meanwhile? */
export const takesNoTime = (path: string): boolean => RECKONS.test(path);

/** Null for a function that says nothing by its name. */
export function knownCall(at: Syntax, file: PythonFile): Node | null {
  const { tree } = file;
  const called = field(at, 'function') ?? at;
  const path = called.text;
  const args = argumentsOf(at);
  const [first, second] = args;
  const all = (): Node[] => args.map((arg) => expression(field(arg, 'value') ?? arg, file));
  const alike = ALIKE.find(([pattern]) => pattern.test(path));
  if (alike) return tree.call(at, tree.member(at, tree.name(at, alike[1]), alike[2]), []);
  if (THREAD.test(path)) return tree.member(at, tree.name(at, 'process'), 'threadId');
  if (path === 'os.getpid') return tree.member(at, tree.name(at, 'process'), 'pid');
  if (SLEEPS.test(path)) return tree.wait(at, tree.call(at, tree.name(at, 'sleep'), all()));
  if (first) {
    if (CONVERTS.test(path)) return expression(first, file);
    if (STARTS.test(path)) return started(first, file);
    if (path === 'bool') return tree.not(at, tree.not(at, expression(first, file)));
    if (path === 'len') return tree.member(at, expression(first, file), 'length');
    if (path === 'cast' || path === 'typing.cast') return expression(second ?? first, file);
    if (path === 'getattr' && second?.type === 'string')
      return tree.read(at, expression(first, file), expression(second, file));
    if (path === 'isinstance') return instanceTest(at, first, second?.text ?? '', file);
    if (path === 'hasattr' || path === 'callable') return tree.literal(at, true);
    if (/^os\.(?:getenv|environ\.get)$/.test(path))
      return tree.member(at, tree.member(at, tree.name(at, 'process'), 'env'), expression(first, file));
    if (path === 'json.dumps')
      return tree.call(at, tree.member(at, tree.name(at, 'JSON'), 'stringify'), [expression(first, file)]);
    if (path === 'json.loads')
      return tree.call(at, tree.member(at, tree.name(at, 'JSON'), 'parse'), [expression(first, file)]);
  }
  if (/^(?:threading\.)?(?:Thread|Timer)$/.test(path)) return thread(at, args, file);
  if (path === 'dict') return dictionary(at, args, file);
  if (COLLECTS.test(path)) return tree.name(at, `${path}@${at.startIndex}`);
  const on = field(called, 'object');
  return on ? knownMethod(at, on, field(called, 'attribute')?.text ?? '', args, file) : null;
}

/** Texts and bytes are one here. Of other types only this is known: `None` is of none. */
function instanceTest(at: Syntax, value: Syntax, type: string, file: PythonFile): Node {
  const { tree } = file;
  const isThere = tree.binary(at, expression(value, file), '!=', tree.literal(at, null));
  return /\b(?:str|bytes)\b/.test(type)
    ? isThere
    : tree.binary(at, isThere, '&&', tree.name(at, `${value.text} is ${type}`));
}

/** `dict(owner=token)`; null for a copy of another one. */
function dictionary(at: Syntax, args: readonly Syntax[], file: PythonFile): Node | null {
  if (args.some(({ type }) => type !== 'keyword_argument')) return null;
  return file.tree.object(
    at,
    args.map((arg) => [field(arg, 'name')?.text ?? '', expression(field(arg, 'value') ?? arg, file)]),
  );
}

function knownMethod(
  at: Syntax,
  on: Syntax,
  name: string,
  args: readonly Syntax[],
  file: PythonFile,
): Node | null {
  const { tree, outline } = file;
  const [first] = args;
  const value = (): Node => expression(on, file);
  if (name === 'format') {
    const values = args.map((arg) => expression(field(arg, 'value') ?? arg, file));
    return tree.format(at, '{}', [value(), ...values]);
  }
  if (CONVERTS_ITSELF.test(name)) return value();
  if (isClient(on, file) || (outline.params.has(name) && isOfProject(on, file))) return null;
  if (name === 'join' && field(at, 'arguments')?.type === 'generator_expression') return tree.unread(at);
  if (name === 'join' && first)
    return tree.call(at, tree.member(at, expression(first, file), 'join'), [value()]);
  if (name === 'extend' && first && lastValueOf(on)?.type === 'list')
    return tree.call(at, tree.member(at, value(), 'push'), [
      tree.make(first, 'SpreadElement', { argument: expression(first, file) }),
    ]);
  if (name === 'extend' && holdsLock(on, file)) return null;
  const method = METHODS.get(name);
  if (method !== undefined)
    return tree.call(
      at,
      tree.member(at, value(), method),
      args.map((arg) => expression(arg, file)),
    );
  const whole = OF_OBJECT.get(name);
  if (whole !== undefined && !first)
    return tree.call(at, tree.member(at, tree.name(at, 'Object'), whole), [value()]);
  if (name === 'get' && first) return tree.read(at, value(), expression(first, file));
  return PLAIN.test(name) ? tree.unread(at) : null;
}

/** An object of this file, or a module of the project. */
const isOfProject = ({ text }: Syntax, { typeOf, modules }: PythonFile): boolean =>
  /^(?:self|cls|super\(\))$/.test(text) || typeOf.has(text) || modules.has(text);

/** With these, somebody hears that a task has ended. */
const WATCHES_TASKS = /\b(?:TaskGroup|FIRST_COMPLETED|FIRST_EXCEPTION|add_done_callback)\b/;

/** A coroutine that nobody waits for. */
function started(coroutine: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const made = expression(coroutine, file);
  if (made.type !== 'AwaitExpression') return made;
  if (!WATCHES_TASKS.test(around(coroutine, ['function_definition'])?.text ?? '')) return made.argument;
  const tell = (how: string): Node => {
    const told = tree.call(coroutine, tree.name(coroutine, 'task ended'), [tree.literal(coroutine, how)]);
    return tree.fn(
      coroutine,
      'ArrowFunctionExpression',
      null,
      [],
      tree.block(coroutine, [tree.run(coroutine, told)]),
    );
  };
  return tree.call(coroutine, tree.member(coroutine, made.argument, 'then'), ['well', 'badly'].map(tell));
}

/** `threading.Thread(target=self._renew, args=(key,))` runs beside the rest. */
function thread(at: Syntax, args: readonly Syntax[], file: PythonFile): Node | null {
  const { tree } = file;
  const valueOf = (name: string): Syntax | undefined =>
    args.filter((arg) => field(arg, 'name')?.text === name).map((arg) => field(arg, 'value') ?? arg)[0];
  const target = valueOf('target');
  if (!target) return null;
  const given = valueOf('args');
  const handed = (given?.namedChildren ?? []).map((arg) => expression(arg, file));
  return tree.call(at, expression(target, file), handed);
}
