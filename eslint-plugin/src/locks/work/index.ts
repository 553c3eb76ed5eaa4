/** The work under a lock, for the rule that reports its unchecked writes and for the fix that checks them. */
import {
  findOwnersAcquire,
  findRenewingCall,
  needsRenewalToWrite,
  traceWork,
  type HeldKey,
} from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { sourceOf } from '../../semantic/sources.ts';
import { bindingOf, readsOf } from '../../semantic/syntax/variables.ts';
import { closureOf, distinct } from '../../support/groups.ts';
import type { CallExpression, Node, Variable } from '../../support/types.ts';
import type { FileLock, Locks } from '../index.ts';
import { isAwaitedBy, settlesAfter } from './handoff.ts';
import { WorkOutliner, type Outline } from './outline.ts';

/** The code from an acquire to its release, in the function that has both. */
export interface WorkSection {
  readonly lock: FileLock;
  readonly key: HeldKey;
  /** That function's call that leads to the acquire. */
  readonly acquire: CallExpression;
  /** The call that returns a renewing lease; null if nothing renews the lock. */
  readonly renewal: Node | null;
  /** Its calls that the explored paths saw release the lock. */
  readonly releases: readonly Node[];
  /** A release that the function neither awaits nor hands off, such as that of an event handler. */
  readonly strayRelease: Node | undefined;
  /** The longest sleep or timeout that is known to exceed the TTL; 0 without one. */
  readonly longestWaitMs: number;
  readonly work: Outline;
  readonly outliner: WorkOutliner;
}

/** Null unless one function of the file both acquires and releases. */
export function describeSection(locks: Locks, lock: FileLock, key: HeldKey): WorkSection | null {
  const traced = traceWork(key, locks.analysis);
  if (traced?.acquire.type !== 'CallExpression') return null;
  const { acquire, owner, releases } = traced;
  const renewal = findRenewingCall(key);
  const outliner = new WorkOutliner(traced, acquire, renewal ? listResultVariables(renewal) : []);
  const { handoff } = outliner;
  const strayRelease = [...releases].find(
    (release) => !isAwaitedBy(owner, release, traced) && !(handoff && settlesAfter(handoff, release, traced)),
  );
  const waits = locks.findingsOf('waitExceedsTtl').filter((one) => one.lock === lock);
  return {
    lock,
    key,
    acquire,
    renewal,
    strayRelease,
    releases: [...releases],
    longestWaitMs: Math.max(0, ...waits.map(({ finding }) => finding.details?.ms ?? 0)),
    work: outliner.outline(owner),
    outliner,
  };
}

/** The sections in which a write may need a check, apart from those for which the engine has reported one. */
export const listUnreportedSections = tracked((locks: Locks): WorkSection[] => {
  const { locks: paths, traces } = locks.analysis;
  const reported = locks.findingsOf('unrenewedLease');
  const sections = locks.locks.flatMap((lock) => {
    const own = paths.filter(({ keyState }) =>
      lock.commands.some(({ command }) => command === keyState.acquire),
    );
    return [...Map.groupBy(own, findOwnersAcquire)].flatMap(([acquire, keys]) => {
      if (!acquire || reported.some(({ finding }) => finding.site === acquire)) return [];
      const key =
        keys.find(showsItsChecks) ?? (keys.every((one) => needsRenewalToWrite(one, traces)) ? keys[0] : null);
      return (key && describeSection(locks, lock, key)) ?? [];
    });
  });
  return distinct(sections, ({ acquire }) => acquire);
});

/** True for a lease that the runtime renews, and whose variable shows every check of it. */
function showsItsChecks(key: HeldKey): boolean {
  const renewal = findRenewingCall(key);
  const variables = renewal ? listResultVariables(renewal) : [];
  return variables.length > 0 && !variables.flatMap(readsOf).some(escapes);
}

/** True if the lease is stored elsewhere, or its signal is taken. Other code may then stop the work. */
const escapes = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression'
    ? propertyName(parent) === 'signal'
    : parent?.type === 'Property' ||
      parent?.type === 'VariableDeclarator' ||
      parent?.type === 'AssignmentExpression';

/** The variables that receive a call's result, or parts of it. */
export function listResultVariables(call: Node): Variable[] {
  const target = ancestorsOf(call).find(
    (node) => isFunction(node) || node.type === 'VariableDeclarator' || node.type === 'AssignmentExpression',
  );
  if (target?.type === 'VariableDeclarator') return [...sourceOf(call).getDeclaredVariables(target)];
  const variable = target?.type === 'AssignmentExpression' && bindingOf(target.left);
  return variable ? [variable] : [];
}

/** An outline and those of all functions that it leads to. */
export const listOutlines = (outline: Outline): Outline[] =>
  closureOf([outline], ({ calls }) => calls.map(({ callee }) => callee));

/** The owner's calls that run unknown work, with no check after them. Such work cannot be stopped, but its loss can be reported. */
export function listUnreportedWork({ unknownWork, calls, checks }: Outline): CallExpression[] {
  const leading = calls.filter(({ callee }) => listOutlines(callee).some((one) => one.unknownWork.size > 0));
  return [...new Set([...unknownWork, ...leading.map(({ call }) => call)])].filter(
    (call) => ![...checks].some(({ range }) => range[0] >= call.range[1]),
  );
}

export const listLateWrites = (outline: Outline): Node[] =>
  listOutlines(outline).flatMap(({ lateWrites }) => [...lateWrites.keys()]);

/** The first write, in any file, that a lost lease would not stop. */
export const findUncheckedWrite = ({ work }: WorkSection): Node | undefined =>
  listLateWrites(work)[0] ?? listUnreportedWork(work)[0];

export const findCallLeadingTo = ({ calls }: Outline, write: Node): Node | undefined =>
  calls.find(({ callee }) => listOutlines(callee).some(({ lateWrites }) => lateWrites.has(write)))?.call;
