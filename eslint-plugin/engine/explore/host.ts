/** What the engine may ask of the project around the analysed file. */
import type { Files, MayExport, Resolve, SourceFile } from '../interpreter/files.ts';
import type { Defect } from '../knowledge/defects.ts';
import type { ProjectSettings } from '../models/index.ts';
import type { FunctionNode, Node, Program } from '../syntax.ts';

export interface ProjectView extends ProjectSettings {
  readonly path: string;
  /** Resolves imports. The exports of an unresolved module are unknown values. */
  readonly resolve: Resolve;
  /** True if a specifier should name a file of the project, but none was found or it could not be parsed. */
  readonly isUnresolved?: (from: string, source: string) => boolean;
  /** The lock helpers that an imported module exports; see `listExportedHelpers`. */
  readonly helpersOf?: (from: string, source: string) => readonly Helper[];
  /** False if an imported module surely lacks an export. It is then not parsed in the search for that name. */
  readonly mayExport?: MayExport;
  /** The lock helpers that a file may call without importing them. */
  readonly helpersReceivedBy?: (program: Program) => readonly Helper[];
  readonly receivers?: ReceiverHost;
  /** The project's Lua scripts that no JavaScript import leads to. */
  readonly scripts?: Files['scripts'];
  /** The expressions in the project that call a function or pass it on; null if they are not all known. */
  readonly referencesTo?: (fn: FunctionNode) => readonly Node[] | null;
  /** What the project does with a function, outside its tests. */
  readonly usageOf?: (fn: FunctionNode) => Usage;
  /** True if code outside its file can call the function. */
  readonly isExported?: (fn: FunctionNode) => boolean;
  /** True for a defect that no enabled rule reports. Its checker and replays are left out, unless other results rest on them. */
  readonly isUnreported?: (defect: Defect) => boolean;
  /** The other application files that may use a module, and mention this name. */
  readonly usersOf?: (path: string, name: string) => readonly SourceFile[];
  readonly crossFile?: CrossFileFacts;
  /** The patterns that this file only deletes or renews, and that the project sets as data and never acquires. */
  readonly dataKeys?: ReadonlySet<string>;
  /** False for a language that returns errors instead of throwing them. */
  readonly throws?: boolean;
  /** True for a language whose requests run in threads. What they share is then not known. */
  readonly hasThreads?: boolean;
  /** Returns the `lockproof:` comment that applies to a call, in any file. */
  readonly annotationAt?: (node: Node) => 'lock' | 'not-a-lock' | null;
  /** True if a caller in another file uses this acquire or release as part of a lock. */
  readonly isConfirmedByCaller?: (site: Node) => boolean;
  /** The offsets of this file's acquires whose callers in other files all keep the tokens of two requests apart. */
  readonly separatedByCallers?: ReadonlySet<number>;
  /** By the offset of a `return` that keeps a lock: for each run of another file that takes it, whether that run releases the lock. */
  readonly releasesByCallers?: ReadonlyMap<number, readonly boolean[]>;
  /** The calls of this file at which a section in another file loses the reply of its release. */
  readonly uncheckedInSections?: ReadonlySet<Node>;
}

/** For each key pattern of this file, another file that acquires or releases it. */
export interface CrossFileFacts {
  readonly taken: ReadonlyMap<string, string>;
  /** Includes releases that compare no token. */
  readonly released: ReadonlyMap<string, string>;
  /** The patterns in `taken` whose holders all release the lock themselves, without the help of this file. */
  readonly selfReleased?: ReadonlySet<string>;
  /** The patterns in `taken` whose key outlives the request that acquires it. */
  readonly lifetimes?: ReadonlyMap<string, 'hold' | 'leadership'>;
}

export interface Usage {
  /** True if some code may call the function, or passes it on. */
  readonly isUsed: boolean;
  /** True if that code is in another file that is analysed too. Its runs know more of the key than the function's names do. */
  readonly isRunElsewhere: boolean;
}

/** `release` includes renewals and existence tests. */
export type CallRole = 'acquire' | 'release' | 'receivesKey' | null;

/** A function that acquires or releases on behalf of its caller. */
export interface Helper {
  /** The name that it is called by. */
  readonly name: string;
  readonly role: CallRole;
  /** The export that leads to it: the function itself, or a class, object or factory. `*` stands for any export. */
  readonly holder: string;
}

/** A top-level class, or without a name the file's object literal with the method. It holds no node, so it also fits an edited file. */
export interface Owner {
  /** A specifier, relative to the file of the call; null for that file. */
  readonly source: string | null;
  readonly name: string | null;
}

/** A class followed by its superclasses, or an object literal alone. */
export type Lineage = readonly Owner[];

/** The pattern of a key, or the parameter through which callers pass it. */
export type KeySource = string | { readonly fn: FunctionNode; readonly index: number };

/** What the project knows about the targets of calls, and about what their callers pass. */
export interface ReceiverHost {
  readonly libraryOf: (receiver: Node, method: string) => string | null;
  /** What the receiver may be, by one source of evidence after another. */
  readonly candidatesOf: (receiver: Node, method: string) => Iterable<readonly Lineage[]>;
  /** For a receiver of no known class, the owners of the method in the files that import the receiver's; for `this`, also mixins. */
  readonly providersOf: (receiver: Node, method: string) => readonly Owner[];
  /** True if the receiver is a store of the project whose method only touches the memory of the process. */
  readonly isMemoryStore: (receiver: Node, method: string) => boolean;
  /** True if a call runs a function of the project that can fail. Null if its callee is no such function. */
  readonly mayReject: (call: Node) => boolean | null;
  /** True if a call runs a function of the project that handles all of its errors itself. */
  readonly catchesEveryError: (call: Node) => boolean;
  /** True if two keys are never the same, whichever caller passes them. */
  readonly areDifferentKeys: (one: KeySource, other: KeySource) => boolean;
  /** True if all callers are known, and each passes a key with one of the patterns. */
  readonly isGivenOnly: (parameter: Exclude<KeySource, string>, patterns: readonly string[]) => boolean;
  /** True if the callers of a command's function pass it keys, and none that an acquire gets. Each comes with the calls that lead to it. */
  readonly isSentForOtherKeys: (command: readonly Node[], acquire: readonly Node[]) => boolean;
  /** True if the file uses a callee as it would use a lock helper of the project, and nothing says that it is something else. */
  readonly resemblesHelper: (callee: Node) => boolean;
}
