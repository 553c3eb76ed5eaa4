/** What the whole of a Python file says about the names in it. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Around } from '../parser.js';
import type { Tree } from '../tree.js';
import { argumentsOf, around, field, partsOf } from '../syntax.js';
import { CLIENT, KEEPS_SCRIPT, SENT } from './clients.js';
import { idleIn } from './idle.js';
import type { Imports } from './imports.js';
import { outlineOf, type Outline } from './outline.js';

export interface PythonFile {
  readonly tree: Tree;
  /** What this file defines, and what it imports from the project. */
  readonly outline: Outline;
  /** The names of other files of the project. */
  readonly modules: ReadonlySet<string>;
  /** The clients of this file, as they are written. */
  readonly clients: ReadonlySet<string>;
  readonly fromClients: Imports['fromClients'];
  /** The methods of the classes in the files that it imports. */
  readonly helpers: ReadonlySet<string>;
  /** Where functions begin that have nothing to do with locks. */
  readonly idle: ReadonlySet<number>;
  readonly isTest: Around['isTest'];
  /** The names that hold scripts. */
  readonly scripts: ReadonlySet<string>;
  /** By name, the class of what it holds. */
  readonly typeOf: ReadonlyMap<string, string>;
  /** The class around the code that is read. */
  readonly owner: PythonClass | null;
  /** The names that belong to a function further out, or to the file. */
  readonly outer: ReadonlySet<string>;
  /** Where `break` and `continue` lead that stand in another loop of the tree. */
  readonly loop: { readonly name: string; isNamed: boolean } | null;
  /** Is the function around made for `with`? */
  readonly isManager: boolean;
  /** What `raise` throws again. */
  readonly caught: string | null;
}

export interface PythonClass {
  readonly name: string;
  /** The names that it has without an object: constants and static methods. */
  readonly common: ReadonlySet<string>;
  /** The name of the class that it inherits from. */
  readonly above: string | null;
}

/** The last name of `self.redis.set`. */
export const lastName = (text: string): string => text.replace(/\(.*$/s, '').split('.').at(-1) ?? '';

/** They run a function in another thread, and bring what it answers. By name, where that stands among their arguments. */
const MOVES: ReadonlyMap<string, number> = new Map(
  Object.entries({ to_thread: 0, run_sync: 0, run_in_threadpool: 0, run_in_executor: 1 }),
);

const placeOfMoved = (call: Syntax): number =>
  MOVES.get(field(call, 'function')?.text.split('.').at(-1) ?? '') ?? -1;

/** The arguments of what is called. */
export const handedBy = (call: Syntax): Syntax[] => argumentsOf(call).slice(placeOfMoved(call) + 1);

/** What a name was given last in the function around; for `self.lock`, in the class around. */
export function lastValueOf(name: Syntax): Syntax | null {
  const isLocal = name.type === 'identifier';
  if (!isLocal && !/^self\.\w+$/.test(name.text)) return null;
  const given = around(name, [isLocal ? 'function_definition' : 'class_definition'])
    ?.descendantsOfType('assignment')
    .findLast(
      (each) => (!isLocal || each.endIndex <= name.startIndex) && field(each, 'left')?.text === name.text,
    );
  return given ? field(given, 'right') : null;
}

/** What is called, also through a helper that only moves it to another thread: `sync_to_async(r.get)(key)`. */
export function calledBy(call: Syntax): Syntax {
  const called = argumentsOf(call)[placeOfMoved(call)] ?? field(call, 'function') ?? call;
  const [inner] = called.type === 'call' ? partsOf(field(called, 'arguments')) : [];
  return inner &&
    /^(?:\w+\.)*(?:sync_to_async|database_sync_to_async|async_to_sync|partial)$/.test(
      field(called, 'function')?.text ?? '',
    )
    ? inner
    : called;
}

/** `lock = RedisLock(key)`, `self.redis: Redis = await get_redis()` */
const GIVEN = /^[ \t]*([\w.]+)(?:[ \t]*:[^=\n]+)?[ \t]*=[ \t]*(?:await[ \t]+)?([\w.]+)\((?![^\n]*\)\.)/gm;

/** Told by the text: to ask each node of a tree costs more than all that follows. */
export function surveyOf(root: Syntax, tree: Tree, imports: Imports, isTest: Around['isTest']): PythonFile {
  const { text } = root;
  const clients = new Set([...text.matchAll(SENT)].map(([, on = '', other = '']) => on || other));
  const scripts = new Set([...text.matchAll(KEEPS_SCRIPT)].map(([, name = '']) => name));
  const outline = join([outlineOf(text), ...imports.outlines]);
  const typeOf = new Map(outline.objects);
  for (const [, holder = '', called = ''] of text.matchAll(GIVEN)) {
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
    idle: idleIn(root),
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
  classes: new Set(outlines.flatMap(({ classes }) => [...classes])),
  functions: new Set(outlines.flatMap(({ functions }) => [...functions])),
  methods: new Set(outlines.flatMap(({ methods }) => [...methods])),
  objects: new Map(outlines.flatMap(({ objects }) => [...objects])),
  records: new Set(outlines.flatMap(({ records }) => [...records])),
  managers: new Set(outlines.flatMap(({ managers }) => [...managers])),
  contexts: new Set(outlines.flatMap(({ contexts }) => [...contexts])),
});

/** @param method what it is asked for: an object of the project may inherit that from a client, or pass it on to one */
export function isClient(
  { text }: Syntax,
  { clients, typeOf, outline }: PythonFile,
  method?: string,
): boolean {
  const isOwn = typeOf.has(text) || /^(?:self|cls)$/.test(text) || outline.classes.has(text);
  if (isOwn && (method === undefined || outline.methods.has(method))) return false;
  return clients.has(text) || CLIENT.test(text);
}
