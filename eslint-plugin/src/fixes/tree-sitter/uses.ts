/** Matches the uses in a lock's record with the syntax of the file. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt, CALLS, contains } from '../../frontends/syntax.ts';
import type { FileLock, LockCall } from '../../locks/index.ts';
import { findGetsOfName, findTextReaders } from '../../project/key-search/mentions.ts';
import type { LockUse, Role } from '../../project/records/index.ts';
import { distinct } from '../../support/groups.ts';
import { overlaps } from '../../support/spans.ts';
import type { Span } from '../../support/types.ts';
import { Obstacle } from '../draft/index.ts';
import { assignedValue, binderOf, findDefinitions, findOperandDefinitions } from './bindings.ts';
import { obstacleAt, spanOf, type Command, type Dialect, type Source } from './dialect.ts';
import { nameOf, scopeOf, statementOf } from './nodes.ts';
import { isAmong, listOtherUses } from './other-uses.ts';
import { findOwnerCheck, isGuardedBy, type OwnerCheck } from './owner-check.ts';

interface Acquire extends Command {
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

export interface LockSyntax {
  readonly acquires: readonly Acquire[];
  readonly actions: readonly OwnerAction[];
  readonly uses: readonly LockUse[];
  /** Null unless all acquires store the same expression. */
  readonly value: Syntax | null;
}

const actionsOf = ({ releases, renewals }: FileLock): LockCall[] => [...releases, ...renewals];

/** Throws an `Obstacle` if a command cannot be rewritten. Acquires that share a release form one lock. */
export function readLock(dialect: Dialect): LockSyntax {
  const own = actionsOf(dialect.lock);
  const sharesAction = (lock: FileLock): boolean => actionsOf(lock).some((each) => own.includes(each));
  const locks = dialect.file.locks().locks.filter((lock) => lock === dialect.lock || sharesAction(lock));
  const collect = (part: 'acquire' | 'reads' | 'releases' | 'renewals'): LockCall[] => [
    ...new Set(locks.flatMap((lock) => lock[part] ?? [])),
  ];
  const traced = collect('acquire').map((lockCall) => readAcquire(findCall(lockCall, dialect), dialect));
  const nearby = findNearbyCommands(traced, dialect);
  // A retry repeats the acquire on a path that only a refused request takes.
  const acquires = nearby
    .filter((call) => traced.some((each) => each.call.text === call.text))
    .map((call) => readAcquire(call, dialect));
  const tracedReads = collect('reads').flatMap(({ call }) => callAt(dialect.root, call) ?? []);
  const reads = inSourceOrder([...tracedReads, ...nearby]).filter(
    (call) => dialect.commandOf(call)?.name === 'get',
  );
  const checks = reads.map(findOwnerCheck);
  const actions = [
    ...collect('releases').map((lockCall) => readAction(lockCall, 'release', checks, dialect)),
    ...collect('renewals').map((lockCall) => readAction(lockCall, 'renew', checks, dialect)),
  ];
  for (const action of actions) assertSameKey(action, acquires, dialect);
  const useAt = (call: Syntax, role: Role): LockUse => ({ ...spanOf(dialect, call), role });
  const guardsAction = (index: number): boolean =>
    actions.some(({ check }) => check && check === checks[index]);
  const uses = [
    ...acquires.map(({ call }) => useAt(call, 'acquire')),
    ...actions.map(({ call, role }) => useAt(call, role)),
    ...reads.map((call, index) => useAt(call, guardsAction(index) ? 'compareOwner' : 'readValue')),
  ];
  const unexplained = nearby.map((call) => useAt(call, 'unknown')).filter((use) => !isAmong(use, uses));
  const known = [...uses, ...locks.flatMap((lock) => listOtherUses(lock, uses, dialect)), ...unexplained];
  const untraced = traced
    .flatMap((acquire) => findReaders(acquire, dialect))
    .filter((span) => !isAmong(span, known) && !isAmong(span, dialect.file.recordOf(dialect.lock).uses))
    .map((span): LockUse => ({ ...span, role: 'readValue' }));
  const [first, other] = distinct(acquires, ({ value }) => value.text);
  return { acquires, actions, uses: [...known, ...untraced], value: first && !other ? first.value : null };
}

/** A key without literal text is read wherever a GET names its setting. A `get` in the key, as in `config.get(JOB_LOCK)`, builds it. */
function findReaders({ key }: Command, dialect: Dialect): Span[] {
  const pattern = dialect.lock.acquire?.pattern;
  if (pattern) return findTextReaders(dialect.file, pattern);
  const parts = [key, ...findOperandDefinitions(key).flatMap((each) => assignedValue(each) ?? [])];
  return [...new Set(parts.flatMap(({ text }) => text.match(SETTING_NAME) ?? []))]
    .flatMap((name) => findGetsOfName(dialect.file, name))
    .filter((get) => !parts.some((part) => overlaps(get, spanOf(dialect, part))));
}

const SETTING_NAME = /\b[A-Z][A-Z\d_]+\b|(?<=\.)\w+(?:Key|_key)\b/g;

function findCall({ call, isSentElsewhere }: LockCall, { root, path }: Source): Syntax {
  const found = isSentElsewhere ? null : callAt(root, call);
  if (!found) throw new Obstacle('sentElsewhere', { path, range: call.range });
  return found;
}

function readAcquire(call: Syntax, dialect: Dialect): Acquire {
  const command = dialect.commandOf(call);
  const value = command?.args[0];
  if (command?.name !== 'set' || !value) throw obstacleAt(dialect, 'otherCommand', call);
  return { ...command, value };
}

function readAction(
  lockCall: LockCall,
  role: OwnerAction['role'],
  checks: readonly (OwnerCheck | null)[],
  dialect: Dialect,
): OwnerAction {
  const call = findCall(lockCall, dialect);
  if (lockCall.compares) return { role, call, command: null, check: null };
  const command = dialect.commandOf(call);
  if (command?.name !== (role === 'release' ? 'del' : 'expire'))
    throw obstacleAt(dialect, 'otherCommand', call);
  if (role === 'release' && (command.args.length > 0 || /^\*|\.\.\.$/.test(command.key.text)))
    throw obstacleAt(dialect, 'severalKeys', call);
  const check = checks.findLast((each) => each && isGuardedBy(each, call)) ?? null;
  return { role, call, command, check };
}

const inSourceOrder = (nodes: readonly Syntax[]): Syntax[] =>
  distinct(nodes, ({ id }) => id).sort((a, b) => a.startIndex - b.startIndex);

/**
 * The commands beside an acquire that name its key, traced or not. A key without a literal part cannot be searched for,
 * so as a heuristic the GETs of functions such as `isLocked(key)` count too.
 */
function findNearbyCommands(acquires: readonly Acquire[], dialect: Dialect): Syntax[] {
  const mayReadLock = ({ name, call }: Command, { value }: Acquire): boolean =>
    name === 'get' &&
    dialect.lock.acquire?.pattern === null &&
    (hasLockWord(nameOf(scopeOf(call))) || statementOf(call).text.includes(value.text));
  const isBeside = ({ call, key }: Command, acquire: Acquire): boolean =>
    key.text === acquire.key.text && scopeOf(call).id === scopeOf(acquire.call).id;
  return dialect.root.descendantsOfType(CALLS).filter((call) => {
    const command = dialect.commandOf(call);
    const ofClient = acquires.filter(({ client }) => client.text === command?.client.text);
    return command && ofClient.some((acquire) => isBeside(command, acquire) || mayReadLock(command, acquire));
  });
}

/** A command that also serves other keys would skip them once it compares the token. */
function assertSameKey(
  { command, check }: OwnerAction,
  acquires: readonly Acquire[],
  dialect: Dialect,
): void {
  if (!command || check) return;
  const scope = scopeOf(command.call);
  const beside = acquires.filter(({ call }) => contains(scope, call));
  const followsAcquires = ({ startIndex }: Syntax): boolean =>
    startIndex < command.call.startIndex && beside.every(({ call }) => call.startIndex < startIndex);
  const isRebound = (definition: Syntax): boolean =>
    findDefinitions(definition.text, scope).length > 1 ||
    /for_|range_/.test(binderOf(definition)?.type ?? '');
  const varies = findOperandDefinitions(command.key).some(beside.length > 0 ? followsAcquires : isRebound);
  if (varies || !beside.every(({ key }) => key.text === command.key.text))
    throw obstacleAt(dialect, 'severalKeys', command.call);
}
