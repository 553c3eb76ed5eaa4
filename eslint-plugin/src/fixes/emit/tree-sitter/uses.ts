/** Matches the uses in a lock's record with the syntax of the file. */
import type { Node as Syntax } from 'web-tree-sitter';
import { callAt, CALLS, contains } from '../../../frontends/syntax.js';
import type { Act, Lock } from '../../../locks/index.js';
import { Obstacle, type Span } from '../../plan/draft.js';
import type { LockUse } from '../../plan/lock.js';
import { obstacleAt, spanOf, type Command, type Dialect, type Source } from './dialect.js';
import { scopeOf } from './nodes.js';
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

export interface Use extends LockUse {
  readonly acquire?: Acquire;
  readonly action?: OwnerAction;
}

export interface LockSyntax {
  readonly acquires: readonly Acquire[];
  readonly actions: readonly OwnerAction[];
  readonly uses: readonly Use[];
}

const actionsOf = ({ releases, renewals }: Lock): Act[] => [...releases, ...renewals];

/** Throws an `Obstacle` if a command cannot be rewritten. Acquires that share a release form one lock. */
export function readLock(dialect: Dialect): LockSyntax {
  const { source } = dialect;
  const own = actionsOf(source.lock);
  const locks = source.file
    .locks()
    .locks.filter((lock) => lock === source.lock || actionsOf(lock).some((act) => own.includes(act)));
  const collect = (select: (lock: Lock) => readonly Act[]): Act[] => [...new Set(locks.flatMap(select))];
  const acquires = collect(({ acquire }) => (acquire ? [acquire] : [])).map((act) =>
    readAcquire(act, dialect),
  );
  const reads = findReads(
    collect((lock) => lock.reads),
    acquires,
    dialect,
  );
  const checks = reads.map(findOwnerCheck);
  const actions = [
    ...collect(({ releases }) => releases).map((act) => readAction(act, 'release', checks, dialect)),
    ...collect(({ renewals }) => renewals).map((act) => readAction(act, 'renew', checks, dialect)),
  ];
  const uses: Use[] = [
    ...acquires.map((acquire): Use => ({ ...spanOf(source, acquire.call), role: 'acquire', acquire })),
    ...actions.map((action): Use => ({ ...spanOf(source, action.call), role: action.role, action })),
    ...reads.map((call, index): Use => ({
      ...spanOf(source, call),
      role: actions.some(({ check }) => check && check === checks[index]) ? 'compareOwner' : 'readValue',
    })),
  ];
  return {
    acquires,
    actions,
    uses: [...uses, ...locks.flatMap((lock) => listOtherUses(lock, uses, source))],
  };
}

function findCall({ call, isSentElsewhere }: Act, { root, path }: Source): Syntax {
  const found = isSentElsewhere ? null : callAt(root, call);
  if (!found) throw new Obstacle('sentElsewhere', { path, range: call.range });
  return found;
}

function readAcquire(act: Act, { source, commandOf }: Dialect): Acquire {
  const call = findCall(act, source);
  const command = commandOf(call);
  const value = command?.args[0];
  if (command?.name !== 'set' || !value) throw obstacleAt(source, 'otherCommand', call);
  return { ...command, value };
}

function readAction(
  act: Act,
  role: OwnerAction['role'],
  checks: readonly (OwnerCheck | null)[],
  { source, commandOf }: Dialect,
): OwnerAction {
  const call = findCall(act, source);
  if (act.compares) return { role, call, command: null, check: null };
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

/** The traced GETs, and those beside an acquire that run only when the lock is busy. */
function findReads(
  traced: readonly Act[],
  acquires: readonly Acquire[],
  { source, commandOf }: Dialect,
): Syntax[] {
  const nearby = acquires.flatMap(({ call, key }) =>
    scopeOf(call)
      .descendantsOfType(CALLS)
      .filter((each) => commandOf(each)?.key.text === key.text),
  );
  const calls = [...traced.flatMap(({ call }) => callAt(source.root, call) ?? []), ...nearby];
  return [...new Map(calls.map((call) => [call.id, call])).values()]
    .filter((call) => commandOf(call)?.name === 'get')
    .sort((a, b) => a.startIndex - b.startIndex);
}

const overlaps = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] < b.range[1] && b.range[0] < a.range[1];

/** The uses and gaps that the fix does not rewrite. */
function listOtherUses(lock: Lock, known: readonly Use[], source: Source): Use[] {
  const { uses, gaps } = source.file.recordOf(lock);
  const others = uses.filter((use) => !known.some((each) => overlaps(each, use.callStack[0] ?? use)));
  // Another critical section on the same key releases its own acquisition, whatever this one stores.
  const hasOwnAcquire = ({ path }: Span): boolean =>
    others.some((use) => use.role === 'acquire' && use.path === path);
  return [
    ...others.flatMap(({ role, path, range }): Use[] => {
      const span = { path, range };
      if (role === 'compareOwner')
        return hasOwnAcquire(span) && guardsOwnRelease(span, source) ? [] : [{ ...span, role: 'readValue' }];
      if (role === 'acquire' || role === 'release' || role === 'renew')
        return hasOwnAcquire(span) ? [] : [{ ...span, role: 'unknown' }];
      return [{ ...span, role }];
    }),
    ...gaps.map(({ path, range }): Use => ({ path, range, role: 'unknown' })),
  ];
}

/** True for a GET that guards a release in the function that also acquires. */
function guardsOwnRelease(span: Span, { root, path, file }: Source): boolean {
  const get = span.path === path ? callAt(root, { range: [...span.range] }) : null;
  const check = get && findOwnerCheck(get);
  if (!check?.isExclusive) return false;
  return file.locks().locks.some(({ acquire, releases }) => {
    const set = acquire && callAt(root, acquire.call);
    const deletes = releases.flatMap(({ call }) => callAt(root, call) ?? []);
    return !!set && contains(scopeOf(set), check.branch) && deletes.some((call) => isGuardedBy(check, call));
  });
}
