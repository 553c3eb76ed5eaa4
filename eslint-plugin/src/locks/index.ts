/** What the engine found in a file, as places in its text: what messages name and repairs change. */
import {
  blameSite,
  comparesToken,
  fileWithPattern,
  isConstructedWithKey,
  isAcquiredElsewhere,
  analyze,
  keyPositionAt,
  localSite,
  keyNamesOf,
  tokenOf,
  type Command,
  type Defect,
  type Finding,
  type KeyState,
  type Host,
  type KeyNames,
  type TimeToLive,
  type Token,
  type AnalysisResult,
} from 'lockproof-engine';
import type { FileFacts } from '../syntax/file.js';
import type { RedisCommand } from '../syntax/commands.js';
import { contains, isFunction, objectProperty, propertyName, unwrap } from '../syntax/ast.js';
import { importedType, isTyped } from '../syntax/annotations.js';
import type { Client } from '../syntax/clients.js';
import type { Library } from '../syntax/libraries.js';
import { clientOfType, libraryBehind, moduleOf, onlyLibrary } from '../project/client-modules.js';
import type { CallExpression, Node, Program } from '../types.js';

/** One call that does something to a lock. */
export interface Act extends KeyNames {
  readonly call: CallExpression;
  /** How it is written; null for a lock library and for a function of another file, which send the command themselves. */
  readonly command: RedisCommand | null;
  /** Null where the call does not name it. */
  readonly keyNode: Node | null;
  /** The key as the user wrote it. */
  readonly key: string;
  /** Does it look at the owner in the same step? */
  readonly compares: boolean;
  /** Does a function that it calls send the command? */
  readonly isSentElsewhere: boolean;
  /** The module that its client is imported from; null where a run does not show it. */
  readonly client: string | null;
  /** The library of that client, also behind other files; false for none, null where it can't be seen. */
  readonly library: Client;
}

/** A command of some trace, with one of its keys. */
export interface TracedCommand {
  readonly command: Command;
  readonly key: KeyState['key'];
}

export interface Lock {
  readonly confidence: 'confirmed' | 'likely' | 'undecided';
  readonly commands: readonly TracedCommand[];
  /** Null where another file takes it. */
  readonly acquire: Act | null;
  readonly token: Token;
  /** How long it is held at most; null where the text does not say it as a number. */
  readonly ttl: TimeToLive | null;
  /** Does anything extend it while it is held? */
  readonly isRenewed: boolean;
  /** In the order of the text. */
  readonly releases: readonly Act[];
  readonly renewals: readonly Act[];
  /** Reads of its key, as for a comparison in the client. */
  readonly reads: readonly Act[];
  /** The other file that takes it, or releases it, where that is known. */
  readonly elsewhere: string | null;
}

/** A defect with the places that it is about. */
interface Told<D extends Defect = Defect> {
  readonly defect: D;
  /** Where it is reported. */
  readonly act: Act;
  readonly lock: Lock;
  /** The other half of the defect. */
  readonly other: Act | null;
  /** Where a reader looks for it: at the call of a helper that sends it. */
  readonly otherAt: Node | null;
  readonly finding: Finding;
}

/** Keys that are only taken here, or only deleted: together with another file they may be a lock. */
interface Halves {
  readonly taken: readonly {
    readonly act: Act;
    readonly ttl: TimeToLive | null;
  }[];
  readonly ended: readonly Act[];
}

export interface Locks {
  readonly verdict: AnalysisResult;
  readonly commands: readonly TracedCommand[];
  readonly isTraced: (call: Node) => boolean;
  readonly halves: Halves;
  readonly locks: readonly Lock[];
  /** Of some kinds, in the order of the text. */
  readonly told: <D extends Defect>(...defects: readonly D[]) => readonly Told<D>[];
  /** The library of the client that sends a command, also where another file makes it; null where that is not sure. */
  readonly libraryAt: (call: Node) => Library | null;
  /** The library that an expression comes from, also behind other files. */
  readonly libraryOf: (expression: Node) => Library | null;
  /** The lock that a node is a part of. */
  readonly at: (node: Node) => Lock | null;
}

interface Found extends Pick<Lock, 'acquire' | 'token' | 'ttl' | 'elsewhere' | 'confidence'> {
  readonly commands: TracedCommand[];
  isRenewed: boolean;
  readonly releases: Set<Act>;
  readonly renewals: Set<Act>;
  readonly reads: Set<Act>;
}

export function findLocks(file: FileFacts, host: Host): Locks {
  const program = file.sourceCode.ast as Program;
  const analysis = analyze(program, host);
  const commands = analysis.traces.flatMap(({ commands }) => commands);
  const acts = new Map<Node, Written>();

  const libraries = new Map<string, Library | null>();
  const libraryFrom = (module: string, method: string | null = null): Library | null => {
    const id = `${module} ${method ?? ''}`;
    const known = libraries.get(id);
    if (known !== undefined) return known;
    const library = libraryBehind(host, module, method);
    libraries.set(id, library);
    return library;
  };
  const actAt = (site: Node): Written => {
    let act = acts.get(site);
    if (!act) acts.set(site, (act = read(file, site, analysis.traces, commands, { libraryFrom, host })));
    return act;
  };
  // One call may send several commands; the first tells what it is about.
  const actOf = (command: Command, place = localSite(command)): Act => {
    const act = actAt(place);
    if (act.names.length === 0) Object.assign(act, keyNamesOf(command));
    act.compares ||= comparesToken(command);
    act.isSentElsewhere = command.site !== act.call;
    act.client ??= command.client;
    return act;
  };

  // One entry for each place that takes a lock; for what is taken elsewhere, for the first place that acts on it.
  const found = new Map<Node, Found>();
  const { taken, released } = host.crossFile ?? {};
  const startOf = (keyState: KeyState, done: readonly { readonly command: Command }[]): Node =>
    isAcquiredElsewhere(keyState) ? (done[0]?.command.site ?? program) : localSite(keyState.acquire);
  const lockOf = new Map<KeyState, Node>();
  for (const { keyState, uses: done, ttl, renewed } of analysis.locks) {
    const start = startOf(keyState, done);
    lockOf.set(keyState, start);
    const lock: Found = found.get(start) ?? {
      confidence: 'confirmed',
      commands: [],
      acquire: isAcquiredElsewhere(keyState) ? null : actOf(keyState.acquire),
      token: tokenOf(keyState),
      ttl,
      isRenewed: false,
      elsewhere: fileWithPattern(isAcquiredElsewhere(keyState) ? taken : released, keyState.pattern),
      releases: new Set(),
      renewals: new Set(),
      reads: new Set(),
    };
    found.set(start, lock);
    lock.isRenewed ||= renewed;
    const sent = [...(lock.acquire ? [keyState.acquire] : []), ...done.map(({ command }) => command)];
    lock.commands.push(...sent.map((command) => ({ command, key: keyState.key })));
    for (const { command, effect } of done) {
      if (keyState.expiry === command) continue;
      const act = actOf(command);
      if (effect.kind === 'delete' || effect.kind === 'miss') lock.releases.add(act);
      else if (effect.kind === 'extend') lock.renewals.add(act);
      else if (effect.kind === 'read' && !effect.range) lock.reads.add(act);
    }
  }
  // Some releases run only once something has failed.
  for (const { defect, site, keyState, baselineTrace, faultTrace } of analysis.findings) {
    const sent =
      defect === 'blindDelete' ? [baselineTrace, faultTrace].flatMap((trace) => trace?.commands ?? []) : [];
    const command = sent.find((one) => localSite(one) === site);
    if (command) found.get(lockOf.get(keyState) ?? program)?.releases.add(actOf(command));
  }
  const locks = new Map<Node, Lock>(
    [...found].map(([start, { releases, renewals, reads, ...lock }]) => [
      start,
      { ...lock, releases: inOrder(releases), renewals: inOrder(renewals), reads: inOrder(reads) },
    ]),
  );
  const told = analysis.findings.flatMap((finding): Told[] => {
    const lock = locks.get(lockOf.get(finding.keyState) ?? program);
    if (!lock) return [];
    const { defect, site, keyState, related } = finding;
    return [
      {
        defect,
        act: actAt(site),
        lock,
        other: related && actOf(related),
        otherAt: related && blameSite(related, keyState.key),
        finding,
      },
    ];
  });
  const traced = [
    ...[...found.values()].flatMap((lock) => lock.commands),
    ...commands.flatMap((command) => command.effects.map(({ key }) => ({ command, key }))),
  ];
  const tracedCalls = new Set(traced.flatMap(({ command }) => [command.site, localSite(command)]));
  return {
    verdict: analysis,
    commands: traced,
    isTraced: (call) => tracedCalls.has(call),
    halves: {
      taken: analysis.summary.acquiredOnly.map(({ keyState, ttl }) => ({
        act: actOf(keyState.acquire, blameSite(keyState.acquire, keyState.key)),
        ttl,
      })),
      ended: analysis.summary.deletedOnly.map((command) => actOf(command)),
    },
    locks: [...locks.values()],
    told: <D extends Defect>(...defects: readonly D[]) =>
      told.filter((one): one is Told<D> => (defects as readonly Defect[]).includes(one.defect)),
    libraryAt: (call) => {
      const client = commands.find(({ site, client }) => site === call && client !== null)?.client;
      const receiver = file.commandOf.get(call)?.receiver;
      const module = client ?? (receiver ? moduleOf(file.sourceCode, receiver) : null);
      const method = call.type === 'CallExpression' ? propertyName(call.callee) : null;
      return module === null ? null : libraryFrom(module, method);
    },
    libraryOf(expression) {
      const module = moduleOf(file.sourceCode, expression);
      return module === null ? null : libraryFrom(module);
    },
    at: (node) =>
      [...locks.values()].find(({ acquire, releases, renewals }) =>
        [...(acquire ? [acquire] : []), ...releases, ...renewals].some(
          ({ call }) => contains(call, node) || contains(node, call),
        ),
      ) ?? null,
  };
}

/** Where a command has its key, if it names none by itself: `eval(script, keys.length, ...keys)`. */
const keyIndex = (command: RedisCommand | null): number | null =>
  command && (command.op === 'script' ? 2 : 0);

/** `...keys`, `{ key, value }` */
function namedIn(argument: Node | undefined): Node | null {
  if (argument?.type === 'SpreadElement') return argument.argument;
  const named = argument?.type === 'ObjectExpression' ? objectProperty(argument, 'key')?.value : null;
  return named ?? argument ?? null;
}

const receiverOf = ({ callee }: CallExpression): Node | null =>
  callee.type === 'MemberExpression' ? callee.object : null;

/** An act that is still being put together. */
type Written = { -readonly [Part in keyof Act]: Act[Part] };

const inOrder = (acts: ReadonlySet<Act>): Act[] =>
  [...acts].sort((a, b) => a.call.range[0] - b.call.range[0]);

function read(
  { sourceCode, commandOf }: FileFacts,
  site: Node,
  traces: AnalysisResult['traces'],
  sent: readonly Command[],
  { libraryFrom, host }: { libraryFrom: (module: string) => Library | null; host: Host },
): Written {
  const command = commandOf.get(site) ?? null;
  // `withClient((client) => client.eval(script, 1, key, token))`
  const keyInCallback = (given: readonly Node[]): Node | undefined =>
    given.some(isFunction)
      ? sent.flatMap((one) => (contains(site, one.site) ? (commandOf.get(one.site)?.keys[0] ?? []) : []))[0]
      : undefined;
  const args = site.type === 'CallExpression' ? site.arguments : [];
  const isKeyless =
    args.length === 0 || sent.some((each) => each.site === site && isConstructedWithKey(each.library));
  const keyNode = isKeyless
    ? null
    : (command?.keys[0] ??
      keyInCallback(args) ??
      namedIn(args[keyIndex(command) ?? keyPositionAt(site, traces)]));
  // `mutex.unlock()` names no key: the lock is called as its object is.
  const holder = isKeyless && site.type === 'CallExpression' ? receiverOf(site) : null;
  const text = sourceCode.getText(unwrap(keyNode ?? holder ?? site)).replaceAll(/\s+/g, ' ');
  const call = site as CallExpression;
  return {
    call,
    command,
    keyNode,
    key: text,
    compares: false,
    isSentElsewhere: false,
    client: null,
    pattern: null,
    names: [],
    words: '',
    // Only repairs ask.
    get library() {
      const receiver = command?.receiver;
      const type = receiver && importedType(sourceCode, receiver);
      const typed = type ? clientOfType(host, type) : null;
      if (typed !== null) return typed;
      const module = this.client ?? (receiver ? moduleOf(sourceCode, receiver) : null);
      if (module !== null) return libraryFrom(module);
      return receiver && !isTyped(sourceCode, receiver) ? onlyLibrary(sourceCode.ast) : null;
    },
  };
}
