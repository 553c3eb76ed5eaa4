/** The symbol tables of a Python file. */
import type { SourceContext } from '../files.ts';
import type { Tree } from '../tree.ts';
import { argumentsOf, closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { CLIENT, SCRIPT_ASSIGNMENT, REDIS_ONLY_CALL } from './clients.ts';
import { findUnrelatedFunctions } from './unrelated.ts';
import type { Imports } from './imports.ts';
import { outlineOf, type Outline } from './outline.ts';

export interface PythonFile {
  readonly tree: Tree;
  /** Definitions of this file and of its project imports. */
  readonly outline: Outline;
  /** Local names of imported project modules. */
  readonly modules: ReadonlySet<string>;
  /** Source text of the expressions that are clients. */
  readonly clients: ReadonlySet<string>;
  readonly fromClients: Imports['fromClients'];
  /** Method names of the classes in imported files. */
  readonly helpers: ReadonlySet<string>;
  /** Start offsets of functions unrelated to locks. */
  readonly unrelated: ReadonlySet<number>;
  readonly isTest: SourceContext['isTest'];
  /** Variables and attributes that hold scripts. */
  readonly scripts: ReadonlySet<string>;
  /** The class of each variable, where known. */
  readonly typeOf: ReadonlyMap<string, string>;
  /** The enclosing class. */
  readonly owner: PythonClass | null;
  /** Names declared `global` or `nonlocal`. */
  readonly outer: ReadonlySet<string>;
  /** The label for `break` and `continue` when lowering puts another loop in between. */
  readonly loop: { readonly name: string; isNamed: boolean } | null;
  /** True inside a `@contextmanager` function. */
  readonly isManager: boolean;
  /** The exception variable that a bare `raise` rethrows. */
  readonly caught: string | null;
}

export interface PythonClass {
  readonly name: string;
  /** Constants and static methods. */
  readonly staticMembers: ReadonlySet<string>;
  /** The name of the base class. */
  readonly superclass: string | null;
}

/** The last segment of a dotted name: `set` in `self.redis.set`. */
export const lastName = (text: string): string => text.replace(/\(.*$/s, '').split('.').at(-1) ?? '';

/** Helpers that run a function in another thread and return its result, with the position of that function. */
const THREAD_ADAPTERS: ReadonlyMap<string, number> = new Map(
  Object.entries({ to_thread: 0, run_sync: 0, run_in_threadpool: 0, run_in_executor: 1 }),
);

const adaptedCalleeIndex = (call: Syntax): number =>
  THREAD_ADAPTERS.get(field(call, 'function')?.text.split('.').at(-1) ?? '') ?? -1;

/** The arguments that reach the effective callee. */
export const effectiveArguments = (call: Syntax): Syntax[] =>
  argumentsOf(call).slice(adaptedCalleeIndex(call) + 1);

/** The last value assigned to a local variable, or to a `self` attribute in its class. */
export function lastValueOf(name: Syntax): Syntax | null {
  const isLocal = name.type === 'identifier';
  if (!isLocal && !/^self\.\w+$/.test(name.text)) return null;
  const given = closest(name, [isLocal ? 'function_definition' : 'class_definition'])
    ?.descendantsOfType('assignment')
    .findLast(
      (each) => (!isLocal || each.endIndex <= name.startIndex) && field(each, 'left')?.text === name.text,
    );
  return given ? field(given, 'right') : null;
}

/** The effective callee, looking through thread adapters: `sync_to_async(r.get)(key)`. */
export function calleeOf(call: Syntax): Syntax {
  const called = argumentsOf(call)[adaptedCalleeIndex(call)] ?? field(call, 'function') ?? call;
  const [inner] = called.type === 'call' ? childrenOf(field(called, 'arguments')) : [];
  return inner &&
    /^(?:\w+\.)*(?:sync_to_async|database_sync_to_async|async_to_sync|partial)$/.test(
      fieldText(called, 'function'),
    )
    ? inner
    : called;
}

/** `lock = RedisLock(key)`, `self.redis: Redis = await get_redis()` */
const CALL_ASSIGNMENT =
  /^[ \t]*([\w.]+)(?:[ \t]*:[^=\n]+)?[ \t]*=[ \t]*(?:await[ \t]+)?([\w.]+)\((?![^\n]*\)\.)/gm;

/** Uses regular expressions, because walking the syntax tree would cost more than the analysis. */
export function indexFile(root: Syntax, tree: Tree, imports: Imports, { isTest }: SourceContext): PythonFile {
  const { text } = root;
  const clients = new Set([...text.matchAll(REDIS_ONLY_CALL)].map(([, on = '', other = '']) => on || other));
  const scripts = new Set([...text.matchAll(SCRIPT_ASSIGNMENT)].map(([, name = '']) => name));
  const outline = join([outlineOf(text), ...imports.outlines]);
  const typeOf = new Map(outline.objects);
  for (const [, holder = '', called = ''] of text.matchAll(CALL_ASSIGNMENT)) {
    const name = lastName(called);
    if (outline.classes.has(name)) typeOf.set(holder, name);
    else if (CLIENT.test(name)) clients.add(holder);
  }
  return {
    tree,
    outline,
    modules: imports.modules,
    fromClients: imports.fromClients,
    helpers: new Set(imports.outlines.flatMap(({ methods }) => [...methods])),
    unrelated: findUnrelatedFunctions(root),
    isTest,
    clients,
    scripts,
    typeOf,
    owner: null,
    outer: new Set(),
    loop: null,
    isManager: false,
    caught: null,
  };
}

/** The file's own definitions come first. */
const join = (outlines: readonly Outline[]): Outline => ({
  params: new Map(outlines.toReversed().flatMap(({ params }) => [...params])),
  signatures: outlines.flatMap(({ signatures }) => signatures),
  classes: new Set(outlines.flatMap(({ classes }) => [...classes])),
  functions: new Set(outlines.flatMap(({ functions }) => [...functions])),
  methods: new Set(outlines.flatMap(({ methods }) => [...methods])),
  objects: new Map(outlines.flatMap(({ objects }) => [...objects])),
  records: new Set(outlines.flatMap(({ records }) => [...records])),
  managers: new Set(outlines.flatMap(({ managers }) => [...managers])),
  contexts: new Set(outlines.flatMap(({ contexts }) => [...contexts])),
});

/** @param method the called method, which a project class may inherit from a client or forward to one */
export function isClient(
  { text }: Syntax,
  { clients, typeOf, outline }: PythonFile,
  method?: string,
): boolean {
  const isOwn = typeOf.has(text) || /^(?:self|cls)$/.test(text) || outline.classes.has(text);
  if (isOwn && (method === undefined || outline.methods.has(method))) return false;
  return clients.has(text) || CLIENT.test(text);
}

/** The value of an argument, with or without a keyword. */
export const argumentValue = (arg: Syntax): Syntax =>
  (arg.type === 'keyword_argument' ? field(arg, 'value') : null) ?? arg;
