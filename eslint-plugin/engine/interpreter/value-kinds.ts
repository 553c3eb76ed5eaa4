/**
 * The kinds of symbolic value: concrete, freshly generated, or unknown. Values with the same `id` are the same. Ids derive from source
 * positions, so values can be compared across runs. With a global counter, one extra step would make the rest of two traces differ.
 */
import type { ClassNode, FunctionNode, Node } from '../syntax.ts';
import type { Activation, Scope } from './scope.ts';

export type Primitive = string | number | bigint | boolean | null | undefined;

/** A is the analysed request, and B its competitor. */
export type Request = 'A' | 'B';

export interface Constant extends Symbolic {
  readonly kind: 'constant';
  readonly value: Primitive;
}

/**
 * What a run has made up. An unknown input is no guess, because each of its values can occur.
 * - `call`: code that was not read returns normally, with any result
 * - `result`: a function that does not throw, such as a logger or a conversion, has any result
 * - `relay`: code that was not read returns the result of the promise or callback that it was given
 * - `name`: a function that was not read returns what its name suggests
 * - `buffer`: no further call fills a shared buffer again
 * - `bound`: a comparison of unknown numbers selects this number
 * - `fallback`: the value that this one replaces is missing
 */
type GuessKind = 'call' | 'result' | 'relay' | 'name' | 'buffer' | 'bound' | 'fallback';

export interface Guess {
  readonly kind: GuessKind;
  readonly site: Node;
  readonly activation: Activation;
  /** The number of events before it. */
  readonly eventIndex: number;
  /** What the code that was not read has been given. */
  readonly inputs: readonly Value[];
  /** True if it was made while a module or a singleton was set up. */
  readonly loading: boolean;
  /** The functions among them that the run calls in its place, at once or when the request is idle. */
  called?: readonly Function[];
}

interface Symbolic {
  readonly id: string;
  /** The guess that has yielded this value. */
  readonly guess?: Guess | undefined;
}

/** A symbol for a parameter, an import or the result of an external call. */
export interface Unknown extends Symbolic {
  readonly kind: 'unknown';
  /** Its unqualified name in the source, or `''`. */
  readonly name: string;
  /** The names that lead to it from a global or an import: `['crypto', 'randomUUID']`. */
  readonly path: readonly string[];
  /** The module that it was imported from. */
  readonly module: string | null;
  readonly origin: 'parameter' | 'import' | 'global' | 'field' | 'member' | 'result' | 'computed' | 'state';
  /** The values that it derives from. */
  readonly from: readonly Value[];
  /** For a comparison, the fact that holds when it is true. */
  readonly predicate?: Predicate | undefined;
  /** For the result of `replace` on a constant, how many calls of its callback the one in `from` stands for. */
  readonly repetitions?: number;
}

/** `left` and `right` are the same, or `of` is falsy. */
type Predicate =
  | { readonly kind: 'same'; readonly left: Value; readonly right: Value }
  | { readonly kind: 'not'; readonly of: Value };

/** The generator of a fresh value. Only `unique` never collides across processes. */
export type FreshSource = 'unique' | 'random' | 'clock' | 'counter' | 'pid' | 'host';

export interface Fresh extends Symbolic {
  readonly kind: 'fresh';
  readonly source: FreshSource;
  /** `once` means at load time, so all requests share it. */
  readonly created: 'once' | 'perRequest';
  /** True if a module's top-level code led to it. No new object then brings another one. */
  readonly isOfModule?: boolean;
  readonly by: Request;
  /** The call that generated it. */
  readonly site?: Node;
  /** True if it does not read as a number. */
  readonly isText?: boolean;
  /** The number of values that its generator can return, if that is known. */
  readonly outcomes?: number | undefined;
}

/** A string with symbolic parts. */
interface Template extends Symbolic {
  readonly kind: 'template';
  readonly parts: readonly Value[];
}

/** A Redis reply that clients represent differently, such as 1 or true. */
export interface Reply extends Symbolic {
  readonly kind: 'reply';
  readonly variants: readonly Primitive[];
  /** True if the command succeeded. */
  readonly success: boolean;
}

export interface Instance extends Symbolic {
  readonly kind: 'object';
  readonly properties: Map<string, Value>;
  proto: Value | null;
  /** True if it may have further, unknown entries. */
  open: boolean;
  /** The unknown object in `{ ...order }`, which supplies missing properties. */
  spread?: Unknown;
  /** The value of each computed key, by property name. A name alone does not keep the parts of a template. */
  keys?: Map<string, Value>;
}

/** A getter and setter. It occurs only in property maps, never as the value of an expression. */
export interface Accessor extends Symbolic {
  readonly kind: 'accessor';
  readonly get: Function | Native | null;
  readonly set: Function | null;
  /** A plain field whose value is computed on the first read. A write replaces it. */
  readonly isLazyField?: boolean;
}

export interface List extends Symbolic {
  readonly kind: 'list';
  readonly items: Value[];
  /** True if the length is unknown and the items are representatives. */
  open: boolean;
  /** True if its last change added an item, so that it is not empty even if it is open. */
  isFilled?: boolean;
}

/** A Map or a Set. Entries are indexed by the id of their key. */
export interface Collection extends Symbolic {
  readonly kind: 'collection';
  readonly type: 'Map' | 'Set';
  readonly entries: Map<string, readonly [key: Value, value: Value]>;
  /** The ids of the keys that were deleted. They are known to be absent even if the collection is open. */
  deleted?: Set<string>;
  /** True if it may have further, unknown entries. */
  open: boolean;
}

export interface Function extends Symbolic {
  readonly kind: 'function';
  readonly node: FunctionNode;
  readonly scope: Scope;
  readonly properties: Map<string, Value>;
  /** The receiver and arguments from `bind`. */
  readonly bound?: { readonly self: Value; readonly args: readonly Value[]; readonly site: Node };
  /** Set by `promisify` and `callbackify`. */
  readonly adapter?: Adapter | undefined;
}

/** Converts the arguments of a call, makes it with `call`, and converts its result. */
export type Adapter = (
  call: (args: readonly Value[]) => Value,
  args: readonly Value[],
  site: Node,
  scope: Scope,
) => Value;

/** A function implemented by the interpreter or a model. */
export interface Native extends Symbolic {
  readonly kind: 'native';
  readonly call: (args: readonly Value[], site: Node, self: Value, scope: Scope) => Value;
}

export interface Class extends Symbolic {
  readonly kind: 'class';
  readonly node: ClassNode;
  readonly scope: Scope;
  readonly parent: Value | null;
  readonly statics: Map<string, Value>;
  readonly prototype: Instance;
}

export interface Promised extends Symbolic {
  readonly kind: 'promise';
  state: 'pending' | 'fulfilled' | 'rejected';
  value: Value;
  readonly waiting: (() => void)[];
  /** True for the reply of a `get` whose receiver need not be a client, and so may return its value at once. */
  mayBePlain?: boolean;
  /** The async call that returned it. */
  activation?: Activation | undefined;
}

export type Value =
  | Constant
  | Unknown
  | Fresh
  | Template
  | Reply
  | Instance
  | Accessor
  | List
  | Collection
  | Function
  | Native
  | Class
  | Promised;
