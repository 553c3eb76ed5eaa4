/**
 * Takes a token out of its slot, where the next acquire overwrites it. The slot goes if nothing else reads it.
 *
 *     async acquire(key) {                        async acquire(key, token) {
 *       const token = randomUUID();
 *       …                                           …
 *       this.tokens.set(key, token);
 *     }                                           }
 *     async release(key) {                        async release(key, token) {
 *       const token = this.tokens.get(key);
 */
import { ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import { isSharedState } from '../../../../project/description/sites/shared-state.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { isPure } from '../../../../semantic/effects/purity.ts';
import { holderOf, isEquality, outcomeAt, testsPresence } from '../../../../semantic/flow/reply-uses.ts';
import { logCallAround } from '../../../../semantic/flow/trace.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';
import { soleValueOf } from '../../../../semantic/resolution/values.ts';
import { nodesIn, textOf } from '../../../../semantic/sources.ts';
import { functionOf, unwrap, wrapped } from '../../../../semantic/syntax/ast.ts';
import { resultsOf } from '../../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import {
  asConstant,
  bindingOf,
  readsOf,
  readsOfName,
  variableNamesIn,
} from '../../../../semantic/syntax/variables.ts';
import { hasType } from '../../../../semantic/types/infer.ts';
import type { Node } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { isRecord } from '../../command/stored-value.ts';
import { removeWithComments } from '../../text/comments.ts';
import { removeAfter, replace } from '../../text/edits.ts';
import { replaceByPart } from '../tighten/write.ts';
import { makesRandomId, type TokenPlan } from '../plan.ts';
import type { Step } from './match.ts';
import { asRead, asWrite, describeSlot, findStore, mayBeSharedTable, type Slot } from './slot-accesses.ts';
import { declaresOne } from '../../../../project/description/uses/check-branches.ts';
import { overlaps } from '../../../../support/spans.ts';

/** The old token in the function of one command. The new token takes its place. */
interface OldToken {
  readonly use: JavaScriptUse;
  readonly reads: readonly Node[];
  /** The declaration of the constant that holds it. The name is missing if that holds a record around the token. */
  readonly constant?: { readonly name?: string; readonly declaration: Node };
}

export interface SlotChange {
  readonly tokens: readonly OldToken[];
  /** The slot's declaration and writes. Empty if other code needs it. */
  readonly removed: readonly Node[];
}

/** Null unless the lock has a slot, and its value serves as nothing but a token. */
export function matchSlot(uses: readonly JavaScriptUse[]): SlotChange | null {
  const [acquire, another] = uses.filter(({ role }) => role === 'acquire');
  const found = acquire?.value && !another ? findSlot(acquire.call, unwrap(acquire.value)) : null;
  if (!acquire || !found || mayPassWithoutLock(acquire)) return null;
  const { slot, made, field } = found;
  if (!makesRandomId(made) && (!isPure(made) || !hasType(made, 'string') || isRecord(made))) return null;
  const remaining = new Set(slot.accesses.filter((access) => !contains(acquire.call, access)));
  const later = uses
    .filter((use) => use !== acquire)
    .flatMap((use) => {
      const region = findRegion(use, uses);
      return [...remaining].flatMap((access) => {
        const lookup = asRead(access);
        const token = lookup && describeLookup(use, lookup, field);
        // A helper may wait for its client between the lookup and the command.
        const isCompared =
          functionOf(access) !== functionOf(acquire.call) &&
          token?.reads.some((read) => isOperand(read, [use]));
        if (!token || !(contains(region, access) || isCompared)) return [];
        remaining.delete(access);
        return token;
      });
    });
  const first = describeOldToken(acquire, made);
  const isTokenUse = (read: Node): boolean =>
    isOperand(read, uses) || testsPresence(read) || isEquality(read.parent) || !!logCallAround(read);
  const isKept = (read: Node): boolean => slot.accesses.some((access) => access === findStore(read));
  const readsOnlyToken = ({ reads, constant }: OldToken): boolean =>
    reads.every((read) =>
      field === null || constant?.name || propertyName(unwrap(read)) === field
        ? isTokenUse(read)
        : testsPresence(read),
    );
  if (later.length === 0 || !later.every(readsOnlyToken)) return null;
  // Code that gets the value in any other way may rely on its form, which only a bare id does not have.
  const isHandedOn =
    !first.reads.every((read) => isTokenUse(read) || isKept(read)) ||
    [...remaining].some((access) => !asWrite(access) && !asksForPresence(access));
  if (isHandedOn && (field !== null || !makesRandomId(made))) return null;
  const writes = [...remaining].flatMap((access) => asWrite(access) ?? []);
  const leavesEmptyBlock = (write: Node): boolean =>
    write.parent?.type === 'BlockStatement' &&
    write.parent.body.every((one) => writes.includes(one)) &&
    !removeWithFinally(write);
  const goes = writes.length === remaining.size && !writes.some(leavesEmptyBlock) && !mayBeSharedTable(slot);
  return {
    tokens: [first, ...later],
    removed: slot.declarations && goes ? [...slot.declarations, ...writes] : [],
  };
}

/** An acquire may report success without a command, as for a lock that the process has. Only the slot then tells the release what to do. */
function mayPassWithoutLock({ call }: JavaScriptUse): boolean {
  const fn = functionOf(call);
  return (
    !!fn &&
    resultsOf(fn).some(
      (result) => result.type === 'Literal' && !!result.value && outcomeAt(result, call) !== true,
    )
  );
}

const asksForPresence = (access: Node): boolean =>
  testsPresence(asRead(access) ?? access) ||
  ['has', 'keys', 'size'].includes(propertyName(access.parent ?? access) ?? '');

interface KeptValue {
  readonly slot: Slot;
  /** The expression that makes the value in the acquire's function. */
  readonly made: Node;
  /** The property for the value, if the slot keeps a record. */
  readonly field: string | null;
}

/** The slot that gets an acquire's value, or is that value. */
function findSlot(acquire: Node, value: Node): KeptValue | null {
  const isBeside = (node: Node): boolean => functionOf(node) === functionOf(acquire);
  const isInSlot = isSharedState(value);
  const [kept, other] = isInSlot
    ? []
    : readsOfName(value).filter((read) => read.parent !== acquire && findStore(read));
  const store = isInSlot ? value : kept && findStore(kept);
  const field = kept?.parent?.type === 'Property' ? propertyName(kept.parent) : null;
  const slot = store && !other ? describeSlot(store) : null;
  const assigned = (slot?.accesses ?? []).flatMap(({ parent }) =>
    parent?.type === 'AssignmentExpression' && !isEmptyValue(parent.right) ? parent.right : [],
  );
  const [made, again] = isInSlot ? assigned : [soleValueOf(value)];
  return slot && made && !again && isBeside(made) ? { slot, made, field } : null;
}

/**
 * The code around a command that waits for nothing but the commands of its kind. A read elsewhere, as in the work or in the branch
 * of a refused request, asks about the process and not about this token.
 */
function findRegion({ call }: JavaScriptUse, uses: readonly JavaScriptUse[]): Node {
  const own = uses.flatMap((use) =>
    use.role === 'acquire' ? [] : [use.call, use.guard?.read.call ?? use.call],
  );
  const doesMore = (node: Node): boolean =>
    uses.some((use) => use.role === 'acquire' && use.call === node) ||
    (node.type === 'AwaitExpression' && !own.some((command) => contains(node, command)));
  const fn = functionOf(call) ?? call;
  return ancestorsOf(call).findLast((node) => contains(fn, node) && !nodesIn(node).some(doesMore)) ?? call;
}

function describeOldToken(use: JavaScriptUse, expression: Node): OldToken {
  const whole = wrapped(expression);
  const [variable, declaration] = [asConstant(holderOf(whole)), whole.parent?.parent];
  return variable && declaresOne(declaration) && statementsIn(declaration.parent)
    ? { use, reads: readsOf(variable), constant: { name: variable.name, declaration } }
    : { use, reads: [whole] };
}

/** The token of a record is read as `slot.get(key).token`, or from a constant that holds the record. */
function describeLookup(use: JavaScriptUse, lookup: Node, field: string | null): OldToken {
  const withField = (record: Node): Node => {
    const { parent } = wrapped(record);
    return field !== null && parent?.type === 'MemberExpression' && propertyName(parent) === field
      ? wrapped(parent)
      : record;
  };
  const token = describeOldToken(use, withField(lookup));
  if (field === null || withField(lookup) !== lookup || !token.constant) return token;
  return { use, reads: token.reads.map(withField), constant: { declaration: token.constant.declaration } };
}

/** The rewrite of the lock's commands replaces these. */
const isOperand = (node: Node, uses: readonly JavaScriptUse[]): boolean =>
  uses.some(({ value, guard }) => [value, guard?.test.node].some((part) => part && contains(part, node)));

/** A helper's new parameter takes the name of the constant that it replaces. */
export const findFreedName = ({ tokens }: SlotChange, fn: Node): string | undefined =>
  tokens.find(
    ({ constant, reads: [read] }) =>
      constant &&
      read &&
      functionOf(constant.declaration) === fn &&
      variableNamesIn(fn).every(
        (name) => propertyName(name) !== constant.name || bindingOf(name) === bindingOf(read),
      ),
  )?.constant?.name;

export function writeSlotChange(
  { tokens, removed }: SlotChange,
  { refs }: TokenPlan,
  steps: readonly Step[],
): DraftEdit[] {
  const stays = (read: Node): boolean =>
    !isOperand(read, [...refs.keys()]) && !removed.some((part) => contains(part, read));
  return tokens.flatMap(({ use, reads, constant }) => {
    const token = refs.get(use);
    // A request without helpers keeps its own constant, and so does a helper that returns it.
    const isKept =
      use.role === 'acquire' && steps.some(({ site, from }) => site.use === use && from.kind === 'kept');
    if (!token || isKept) return [];
    const replaced = reads.filter((read) => stays(read) && textOf(read) !== token.text);
    return [
      ...(constant ? [removeWithComments(constant.declaration)] : []),
      ...replaced.map((read) => replace(read, token.text)),
    ];
  });
}

/** @param commands the edits of the lock's commands, which may replace some of the removed code themselves */
export function removeSlot(removed: readonly Node[], commands: readonly DraftEdit[]): DraftEdit[] {
  const isFree = ({ path = '', range }: DraftEdit): boolean =>
    !commands.some((edit) => overlaps({ path: '', ...edit }, { path, range }));
  return removed.flatMap((node) => removeWithFinally(node) ?? removeWithComments(node)).filter(isFree);
}

/** Null unless the statement is all that a `finally` has. */
function removeWithFinally({ parent: block }: Node): DraftEdit[] | null {
  const region = block?.parent;
  if (region?.type !== 'TryStatement' || region.finalizer !== block || statementsIn(block)?.length !== 1)
    return null;
  return region.handler ? [removeAfter(region.handler)] : replaceByPart(region, region.block);
}
