/** Turns the places that a key reaches into commands on the lock. */
import { tracked } from 'lockproof-engine/caches';
import { commandSpec } from 'lockproof-engine/commands';
import { contains } from 'lockproof-engine/syntax';
import { listActs, type FileLock, type LockCall, type TracedCommand } from '../../../locks/index.ts';
import { calleeName, functionOf } from '../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { isInvocation, senderOf } from '../../../semantic/syntax/functions.ts';
import { fallbackOf } from '../../../semantic/redis/optional-token.ts';
import { commandsIn, findFile, openProgram, SearchTooLarge, spanOf } from '../../../semantic/sources.ts';
import { isOneKey, type CallStack } from '../../../semantic/strings/evaluate.ts';
import type { Flow } from '../../../semantic/flow/trace.ts';
import type { CallExpression, Node, Span } from '../../../support/types.ts';
import { traceWiderKeys, type KeyFlow } from '../../key-search/flow.ts';
import { isOperandOfDelete } from '../../key-search/mentions.ts';
import { listPatterns } from '../../key-search/spellings.ts';
import { recordOf, type LockRecord } from '../../key-search/index.ts';
import { isWrapper, listKeys } from '../../key-search/keys.ts';
import type { OpenFile } from '../../interfaces.ts';
import type { LockUse, Use, UseFact } from '../../records/index.ts';
import { lifetimeOf } from '../../helpers/token-callers.ts';
import { haveOneKeyValue, wholeKeyOf } from './generic-wrappers.ts';
import { answersStrangers, findGuard, type Guard } from './guard.ts';
import { attachOptionalCheck } from './optional-check.ts';
import { describeReader } from './readers.ts';
import { refineRole } from './roles.ts';
import { readSink, readSinkInProject, type Unexplained } from './sinks.ts';
import { attachTokenChecks, type TokenCheck } from './token-check.ts';
import { findValueReaders, READS_STORE } from './value-readers.ts';
import { getOrInsert } from '../../../support/groups.ts';

export interface JavaScriptUse extends LockUse {
  /** The call to rewrite: the command itself, or the call of a generic wrapper such as `cache.del(key)`. */
  readonly call: CallExpression;
  readonly command: RedisCommand;
  /** The wrapper calls between `command` and `call`. */
  readonly wrappers: CallStack;
  readonly key: Node;
  /** The value that it stores, or expects to find. */
  readonly value: Node | null;
  /** True if Redis compares the owner within the command. */
  readonly isAtomic: boolean;
  /** The client-side check in front of a release or renewal. */
  readonly guard: Guard | null;
  /** True for a release or renewal of a leadership. */
  readonly isOfLeader?: boolean;
  /** The test by which a release helper chooses between a comparison and a blind DEL. */
  readonly tokenCheck?: TokenCheck;
  /** True if a release helper checks the owner only when it is given a token. */
  readonly hasOptionalCheck?: boolean;
}

export interface KeyUses {
  readonly uses: readonly JavaScriptUse[];
  /** Other code that may read the value. It blocks only a fix that changes the value, and takes a further search. */
  readonly findReaders: () => readonly LockUse[];
  readonly gaps: readonly LockUse[];
}

export function findUses(file: OpenFile, lock: FileLock): KeyUses {
  const record = recordOf(file, lock);
  return getOrInsert(described, record, () =>
    describeFlow({ file, lock: { ...lock, lifetime: lifetimeOf(file, lock) } }, record.flow(), record.uses),
  );
}

const described = new WeakMap<LockRecord, KeyUses>();

/** The uses that the cheap part of the search finds. They can rule a fix out, but not allow one. */
export function findEvidentUses(file: OpenFile, lock: FileLock): JavaScriptUse[] {
  const { sinks } = recordOf(file, lock).flow().evident;
  return refineRoles(listDistinctUses(sinks.map((sink) => readSinkInProject(sink, file, lock))));
}

/** The uses that need no search: the lock's own commands, and those of its helpers. Others may exist. */
export function findOwnUses(lock: FileLock): JavaScriptUse[] {
  const uses = listKeys(lock)
    .map((node) => readSink({ node, stack: [], isDistinctive: false }, lock, listActs(lock)))
    .filter(isUse)
    .sort(byPlace);
  return attachGuards(refineRoles(uses), lock);
}

const refineRoles = (uses: readonly JavaScriptUse[]): JavaScriptUse[] =>
  uses.map((use) => refineRole(use, uses));

const byPlace = (a: JavaScriptUse, b: JavaScriptUse): number =>
  a.path.localeCompare(b.path) || a.range[0] - b.range[0];

/** One for each call. A wrapper may choose between several commands; the conditional one makes it an acquire. */
function listDistinctUses(found: readonly (JavaScriptUse | Unexplained | null)[]): JavaScriptUse[] {
  const byCall = new Map<Node, JavaScriptUse>();
  for (const use of found.filter(isUse))
    if (!byCall.has(use.call) || use.command.options.nx) byCall.set(use.call, use);
  // A function that spells the lock's key itself is a helper for all its callers, even if it is named as a wrapper.
  return [...byCall.values()]
    .filter(({ command, wrappers }) => wrappers.length === 0 || !byCall.has(command.call))
    .sort(byPlace);
}

/** The uses behind the commands of a trace, and behind the other commands that their functions send on the same key. */
export function findTracedUses(
  lock: FileLock,
  traced: readonly Omit<TracedCommand, 'trace'>[],
): JavaScriptUse[] {
  const found = traced.flatMap(({ command: { site, callStack, effects }, effect }) => {
    const facts = findFile(site)?.facts();
    const keys = facts?.commandOf.get(site)?.keys ?? [];
    const key = keys[keys.length === effects.length ? effects.indexOf(effect) : 0];
    if (!facts || !key || !effect.keyState) return [];
    const sender = senderOf(key);
    // A pool calls back into the sender, so its calls lie between the command and the sender's caller.
    const own =
      sender && sender !== functionOf(site) ? callStack.findLastIndex((one) => contains(sender, one)) : 0;
    const stack = callStack.slice(Math.max(own, 0) + 1).filter(isInvocation);
    const fn = isWrapper(sender, key) ? site : (functionOf(site) ?? site);
    return facts.commands.flatMap(({ call, keys: named }) => {
      const same = contains(fn, call) && named.find((other) => isOneKey(other, key));
      const node = same && call.arguments.find((one) => contains(one, same));
      const sent = call === site ? effect.kind : undefined;
      return node ? [readSink({ node, stack, isDistinctive: true }, lock, [], sent)] : [];
    });
  });
  const stored = traced.find(({ effect }) => effect.kind === 'acquire')?.command.args[1]?.id;
  const writesSameValue = ({ role, command: { call, options } }: JavaScriptUse): boolean =>
    role === 'overwrite' &&
    !!options.ttl &&
    traced.some(
      ({ command: { site, name, args } }) =>
        site === call && args[commandSpec(name)?.valueAt ?? -1]?.id === stored,
    );
  const uses = listDistinctUses(found).map((use): JavaScriptUse =>
    writesSameValue(use) ? { ...use, role: 'renew' } : use,
  );
  return attachGuards(refineRoles(uses), lock);
}

/**
 * @param seen the uses that the runs of all files have shown
 * @param calls those that bind the acquire's key, if the flow is that of one caller
 */
export function describeFlow(
  { file, lock }: { readonly file: OpenFile; readonly lock: FileLock },
  flow: KeyFlow,
  seen: readonly Use[],
  calls: CallStack = [],
): KeyUses {
  const acts = listActs(lock);
  const { sinks, gaps } = flow.complete();
  const found = sinks.map((sink) => ({ node: sink.node, use: readSinkInProject(sink, file, lock) }));
  const unexplained = found.flatMap(({ node, use }) =>
    typeof use === 'string' ? asUse(use, spanOf(node)) : [],
  );
  const uses = listDistinctUses(found.map(({ use }) => use));
  const isExplained = ({ path, range }: Span): boolean =>
    uses.some((use) =>
      [use, spanOf(use.command.call)].some((span) => span.path === path && span.range[0] === range[0]),
    );
  // The record also has what execution saw and data flow did not, such as a command in another language.
  const recorded = seen.filter(({ callStack }) => !callStack.some(isExplained));
  const evidentReaders = unexplained.filter(({ role }) => role === 'readValue');
  const searchReaders = (): LockUse[] => {
    const byValue = uses.flatMap((use) =>
      use.role === 'acquire' && use.value
        ? findValueReaders(wholeKeyOf(use)[0], calls, fallbackOf(use.value))
        : [],
    );
    return [
      ...evidentReaders,
      ...recorded.flatMap((use) =>
        use.role === 'readValue' || use.role === 'compareOwner'
          ? asUse(describeSeenReader(use, acts), use)
          : [],
      ),
      ...flow.textReaders().map((read) => asUse('readValue', read)),
      ...flow
        .textMentions()
        .filter(({ path }) => seen.every((use) => use.path !== path))
        .map((mention) => asUse(isOperandOfDelete(file, mention) ? 'forceRelease' : 'spellsKey', mention)),
      ...[
        ...byValue.map(({ call, isEvident }) => asUse(isEvident ? 'readValue' : 'notFollowed', spanOf(call))),
        ...findValueUsersAmong([...flow.wider(), ...uses.flatMap((use) => tracePrefixed(use, calls))], lock),
      ].filter((read) => !isExplained(read)),
    ];
  };
  const findReaders = tracked(() => {
    try {
      return searchReaders();
    } catch (error) {
      const [first] = uses;
      if (!(error instanceof SearchTooLarge) || !first) throw error;
      return [...evidentReaders, asUse('notSearched', error.at ?? first)];
    }
  });
  return {
    uses: attachTokenChecks(attachGuards(refineRoles(uses), lock)),
    findReaders,
    gaps: [
      ...gaps.map((gap) => asUse('notFollowed', gap)),
      ...unexplained.filter(({ role }) => role === 'unknown'),
      ...recorded.flatMap((use) => (use.role === 'overwrite' ? asUse('unknown', use) : [])),
    ],
  };
}

/** The search starts from the key that a wrapper is given. A glob may instead match the prefix that the wrapper puts in front. */
function tracePrefixed(use: JavaScriptUse, calls: CallStack): Flow[] {
  const [key, wrappers] = wholeKeyOf(use);
  const patterns =
    use.role === 'acquire' && wrappers.length > 0 ? listPatterns(key, [...wrappers, ...calls]) : [];
  return patterns.filter((own) => /\p{L}/u.test(own)).flatMap((own) => traceWiderKeys(use.call, own));
}

/** A reader in another language cannot be followed. */
function describeSeenReader({ callStack: [sent] }: Use, [from]: readonly LockCall[]): UseFact {
  const program = sent && from && openProgram(from.call, sent.path);
  const command = program && commandsIn(program).find(({ call }) => call.range[0] === sent.range[0]);
  return command ? describeReader(command) : 'readValue';
}

export const asUse = (fact: UseFact, { path, range }: Span): LockUse => ({
  path,
  range,
  fact,
  role: fact === 'notFollowed' || fact === 'unknown' ? 'unknown' : 'readValue',
});

const isUse = (found: JavaScriptUse | Unexplained | null): found is JavaScriptUse =>
  typeof found === 'object' && found !== null;

/** Of the commands on keys that may be the lock's, those that overwrite the value, or read it for more than the check of their own lock. */
function findValueUsersAmong(flows: readonly Flow[], lock: FileLock): LockUse[] {
  const found = flows.map((flow) => ({ ...flow, use: readSink({ ...flow, isDistinctive: true }, lock, []) }));
  const uses = found.flatMap(({ use }) => (isUse(use) ? use : []));
  const isOtherLock = ({ path }: JavaScriptUse): boolean =>
    uses.some((use) => use.role === 'acquire' && use.path === path);
  const readers = uses.filter(
    (use) => refineRole(use, []).role === 'readValue' || (use.role === 'compareOwner' && !isOtherLock(use)),
  );
  const unknown = found.flatMap(({ use, node }) => {
    const mayRead = node.parent?.type === 'CallExpression' && READS_STORE.test(calleeName(node.parent) ?? '');
    if (use === 'notFollowed' || use === 'unknown') return mayRead ? asUse('handsValueOn', spanOf(node)) : [];
    return typeof use === 'string' ? asUse(use, spanOf(node)) : [];
  });
  // Only a run shows an NX that is imported.
  const acquires = lock.commands.flatMap(({ command, effect }) =>
    effect.kind === 'acquire' ? command.site : [],
  );
  const acquiring = found.flatMap(({ use, source }) =>
    isUse(use) && (use.role === 'acquire' || acquires.includes(use.command.call)) ? { use, source } : [],
  );
  // One function may build this key and others of its kind, as `lockKey('eu')` and `lockKey(region)`.
  const acquired = acquiring.map(({ source }) => source.node);
  const writers = found.flatMap(({ use, source, stack }) =>
    isUse(use) &&
    use.role === 'overwrite' &&
    // A wrapper may choose between a SET with NX and one without, by the options of the acquire's call.
    !acquiring.some((acquire) => acquire.use.call === use.call) &&
    !acquires.includes(use.command.call) &&
    (use.command.options.xx || acquired.includes(source.node))
      ? asUse('notFollowed', spanOf(stack.at(-1) ?? use.call))
      : [],
  );
  return [
    ...readers.map((use) => asUse(describeReader(use.command, use.wrappers), use)),
    ...writers,
    ...unknown,
  ];
}

/** Merges each client-side check into the release or renewal that it guards. */
function attachGuards(uses: readonly JavaScriptUse[], { lifetime }: FileLock): JavaScriptUse[] {
  const reads = uses.filter(({ command }) => command.op === 'get' || command.op === 'exists');
  const guarded = uses.map((given): JavaScriptUse => {
    if (given.role !== 'release' && given.role !== 'renew') return given;
    const use = lifetime === 'leadership' ? { ...given, isOfLeader: true } : given;
    if (use.isAtomic) return use;
    const sameKey = reads.filter((read) => haveOneKeyValue(read, use));
    const guard =
      sameKey
        .map((read) =>
          findGuard(
            read,
            use.call,
            lifetime !== 'section' || (use.role === 'renew' && answersStrangers(read, use.call, uses)),
          ),
        )
        .findLast(Boolean) ?? null;
    return guard
      ? { ...use, guard, value: guard.owner ?? use.value }
      : attachOptionalCheck({ ...use, guard }, sameKey);
  });
  return guarded.filter(
    (use) => use.role === 'readValue' || !guarded.some(({ guard }) => guard?.read === use),
  );
}
