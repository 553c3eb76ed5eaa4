/** Matches the uses in a lock's record with the syntax of the file. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt, CALLS, contains, field } from '../../frontends/syntax.js';
import type { LockUse } from '../../project/records.js';
import { distinct } from '../../support/groups.js';
import type { LockCall, FileLock } from '../../locks/index.js';
import { findGetsOfName, findTextReaders } from '../../project/key-search/mentions.js';
import { Obstacle } from '../plan/draft.js';
import type { Span } from '../../support/types.js';
import { assignedValue, binderOf, findDefinitions, listVariables } from './bindings.js';
import { obstacleAt, spanOf, type Command, type Dialect, type Source } from './dialect.js';
import { scopeOf, statementOf } from './nodes.js';
import { overlaps } from '../../support/spans.js';
import { listOtherUses } from './other-uses.js';
import { findOwnerCheck, isGuardedBy, type OwnerCheck } from './owner-check.js';

export interface Acquire extends Command {
  readonly value: Syntax;
}

/** A release or a renewal. */
export interface OwnerAction {
  readonly role: 'release' | 'renew';
  readonly call: Syntax;
  /** Null for a script that compares the token already. */
  readonly command: Command | null;
  readonly check: OwnerCheck | null;
}

interface TreeSitterUse extends LockUse {
  readonly acquire?: Acquire;
  readonly action?: OwnerAction;
}

export interface LockSyntax {
  readonly acquires: readonly Acquire[];
  readonly actions: readonly OwnerAction[];
  readonly uses: readonly TreeSitterUse[];
}

const actionsOf = ({ releases, renewals }: FileLock): LockCall[] => [...releases, ...renewals];

/** Throws an `Obstacle` if a command cannot be rewritten. Acquires that share a release form one lock. */
export function readLock(dialect: Dialect): LockSyntax {
  const { source } = dialect;
  const own = actionsOf(source.lock);
  const locks = source.file
    .locks()
    .locks.filter(
      (lock) => lock === source.lock || actionsOf(lock).some((lockCall) => own.includes(lockCall)),
    );
  const collect = (select: (lock: FileLock) => readonly LockCall[]): LockCall[] => [
    ...new Set(locks.flatMap(select)),
  ];
  const traced = collect(({ acquire }) => (acquire ? [acquire] : [])).map((lockCall) =>
    readAcquire(findCall(lockCall, source), dialect),
  );
  const nearby = findNearbyCommands(traced, dialect);
  // A retry repeats the acquire on a path that only a refused request takes.
  const acquires = nearby
    .filter((call) => traced.some((each) => each.call.text === call.text))
    .map((call) => readAcquire(call, dialect));
  const tracedReads = collect((lock) => lock.reads).flatMap(({ call }) => callAt(source.root, call) ?? []);
  const reads = inSourceOrder([...tracedReads, ...nearby]).filter(
    (call) => dialect.commandOf(call)?.name === 'get',
  );
  const checks = reads.map(findOwnerCheck);
  const actions = [
    ...collect(({ releases }) => releases).map((lockCall) =>
      readAction(lockCall, 'release', checks, dialect),
    ),
    ...collect(({ renewals }) => renewals).map((lockCall) => readAction(lockCall, 'renew', checks, dialect)),
  ];
  const uses: TreeSitterUse[] = [
    ...acquires.map((acquire): TreeSitterUse => ({
      ...spanOf(source, acquire.call),
      role: 'acquire',
      acquire,
    })),
    ...actions.map((action): TreeSitterUse => ({
      ...spanOf(source, action.call),
      role: action.role,
      action,
    })),
    ...reads.map((call, index): TreeSitterUse => ({
      ...spanOf(source, call),
      role: actions.some(({ check }) => check && check === checks[index]) ? 'compareOwner' : 'readValue',
    })),
  ];
  for (const action of actions) assertSameKey(action, acquires, source);
  const unexplained = nearby
    .map((call): TreeSitterUse => ({ ...spanOf(source, call), role: 'unknown' }))
    .filter((use) => !uses.some((each) => overlaps(each, use)));
  const known = [...uses, ...locks.flatMap((lock) => listOtherUses(lock, uses, source)), ...unexplained];
  const untraced = traced
    .flatMap((acquire) => findReaders(acquire, source))
    .filter((span) => !known.some((use) => overlaps(use, span)) && !isRecorded(span, source))
    .map((span): TreeSitterUse => ({ ...span, role: 'readValue' }));
  return { acquires, actions, uses: [...known, ...untraced] };
}

/** A key without literal text is read wherever a GET names its setting. A `get` in the key, as in `config.get(JOB_LOCK)`, builds it. */
function findReaders({ key }: Command, source: Source): Span[] {
  const pattern = source.lock.acquire?.pattern;
  if (pattern) return findTextReaders(source.file, pattern);
  const definitions = listVariables(key).flatMap(({ text }) => findDefinitions(text, scopeOf(key)));
  const parts = [key, ...definitions.flatMap((each) => assignedValue(each) ?? [])];
  return [...new Set(parts.flatMap(({ text }) => text.match(SETTING_NAME) ?? []))]
    .flatMap((name) => findGetsOfName(source.file, name))
    .filter((get) => !parts.some((part) => overlaps(get, spanOf(source, part))));
}

const SETTING_NAME = /\b[A-Z][A-Z\d_]+\b|(?<=\.)\w+(?:Key|_key)\b/g;

const isRecorded = (span: Span, { file, lock }: Source): boolean =>
  file.recordOf(lock).uses.some((use) => overlaps(use, span));

function findCall({ call, isSentElsewhere }: LockCall, { root, path }: Source): Syntax {
  const found = isSentElsewhere ? null : callAt(root, call);
  if (!found) throw new Obstacle('sentElsewhere', { path, range: call.range });
  return found;
}

function readAcquire(call: Syntax, { source, commandOf }: Dialect): Acquire {
  const command = commandOf(call);
  const value = command?.args[0];
  if (command?.name !== 'set' || !value) throw obstacleAt(source, 'otherCommand', call);
  return { ...command, value };
}

function readAction(
  lockCall: LockCall,
  role: OwnerAction['role'],
  checks: readonly (OwnerCheck | null)[],
  { source, commandOf }: Dialect,
): OwnerAction {
  const call = findCall(lockCall, source);
  if (lockCall.compares) return { role, call, command: null, check: null };
  const command = commandOf(call);
  if (command?.name !== (role === 'release' ? 'del' : 'expire'))
    throw obstacleAt(source, 'otherCommand', call);
  if (role === 'release' && (command.args.length > 0 || /^\*|\.\.\.$/.test(command.key.text)))
    throw obstacleAt(source, 'severalKeys', call);
  return {
    role,
    call,
    command,
    check: checks.findLast((check) => check && isGuardedBy(check, call)) ?? null,
  };
}

const inSourceOrder = (nodes: readonly Syntax[]): Syntax[] =>
  distinct(nodes, ({ id }) => String(id)).sort((a, b) => a.startIndex - b.startIndex);

/**
 * The commands beside an acquire that name its key, traced or not. A key without a literal part cannot be searched for,
 * so as a heuristic the GETs of functions such as `isLocked(key)` count too.
 */
function findNearbyCommands(acquires: readonly Acquire[], { source, commandOf }: Dialect): Syntax[] {
  const mayReadLock = ({ name, call, client }: Command, acquire: Acquire): boolean =>
    name === 'get' &&
    source.lock.acquire?.pattern === null &&
    client.text === acquire.client.text &&
    (hasLockWord(field(scopeOf(call), 'name')?.text) || statementOf(call).text.includes(acquire.value.text));
  const isBeside = ({ call, client, key }: Command, acquire: Acquire): boolean =>
    key.text === acquire.key.text &&
    client.text === acquire.client.text &&
    scopeOf(call).id === scopeOf(acquire.call).id;
  return source.root.descendantsOfType(CALLS).filter((call) => {
    const command = commandOf(call);
    return (
      !!command && acquires.some((acquire) => isBeside(command, acquire) || mayReadLock(command, acquire))
    );
  });
}

/** A command that also serves other keys would skip them once it compares the token. */
function assertSameKey({ command, check }: OwnerAction, acquires: readonly Acquire[], source: Source): void {
  if (!command || check) return;
  const scope = scopeOf(command.call);
  const beside = acquires.filter(({ call }) => contains(scope, call));
  const varies = listVariables(command.key).some(({ text }) => {
    const definitions = findDefinitions(text, scope);
    return beside.length > 0
      ? definitions.some(
          ({ startIndex }) =>
            startIndex < command.call.startIndex && beside.every(({ call }) => call.startIndex < startIndex),
        )
      : definitions.length > 1 || definitions.some((each) => /for_|range_/.test(binderOf(each)?.type ?? ''));
  });
  if (varies || !beside.every(({ key }) => key.text === command.key.text))
    throw obstacleAt(source, 'severalKeys', command.call);
}
