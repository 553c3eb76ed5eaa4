/** Turns a plan into edits: each command gets the token that the plan names for it, however that token has got there. */
import { isAcquire, usesAt, type Site } from '../../../project/description/sites/index.ts';
import { listPrecautions } from '../../../project/description/sites/precautions.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { tag, type Draft, type TaggedEdit } from '../../draft/index.ts';
import { makeAtomic } from '../command/make-atomic.ts';
import type { LockContext } from '../command/match/plain.ts';
import { asStored } from '../command/stored-value.ts';
import { checkScriptReply } from '../command/write/loss.ts';
import { writeTokenAsValue } from '../command/write/plain.ts';
import { removeSlot } from './move/slots.ts';
import { branchOnToken } from './move/token-branch.ts';
import { TokenPlan } from './plan.ts';
import type { SelectedLock } from './selection.ts';

/** Adds the doubts about each command to the plan. @throws {Obstacle} if a command has no form */
export function writePlan(
  plan: TokenPlan,
  lock: SelectedLock,
  keepsRedisErrors: boolean,
): Omit<Draft, 'title'> {
  const { sites, all, request } = lock;
  const commands = sites.flatMap((site) => {
    const context = request
      ? contextInSharedHelper(site, plan)
      : {
          all,
          keepsRedisErrors,
          needsNoFlag: keepsRedisErrors,
          isPrecaution: listPrecautions(site, lock).length > 0,
        };
    return writeUse(plan, site.use, sites, context);
  });
  const draft = plan.finish([...commands, ...tag('support', removeSlot(plan.removed, commands))]);
  // The new value may be made anywhere on the token's way, so no single edit stores it.
  const acquires = request ? [request.acquire] : sites.filter(isAcquire);
  return plan.changesValue ? { ...draft, edits: tag({ kind: 'storeToken', acquires }, draft.edits) } : draft;
}

/** The helper's other callers do not move. So its errors stay, and a renewal can neither end their work nor change its result. */
function contextInSharedHelper(site: Site, { refs }: TokenPlan): LockContext {
  const isSharedRenewal = refs.get(site.use)?.isOptional && site.use.role !== 'release';
  return { all: isSharedRenewal ? [] : [site, ...site.partners], keepsRedisErrors: true };
}

function writeUse(
  plan: TokenPlan,
  use: JavaScriptUse,
  sites: readonly Site[],
  context: LockContext,
): TaggedEdit[] {
  const ref = plan.refs.get(use);
  if (!ref) return [];
  const token = use.role === 'acquire' ? ref : asStored(ref, usesAt(sites));
  if (!keepsCommand(use) || token.isLease) {
    // A check that compares no owner also serves the callers without a token, so it stays in front of both branches.
    const command = ref.isOptional && !use.guard?.owner ? { ...use, guard: null } : use;
    const edits = makeAtomic(plan, command, token, context);
    return ref.isOptional ? branchOnToken(use, edits, ref.text) : edits;
  }
  // The file of a lone release may not look like a lock, so no finding there would add the check later.
  const isApart =
    use.role === 'release' && sites.every((site) => !isAcquire(site) || site.use.path !== use.path);
  return [
    ...tag({ kind: 'passToken', sites: [] }, writeTokenAsValue(use, token)),
    ...tag('recordLoss', isApart && !context.isPrecaution ? checkScriptReply(plan.names, use, token) : []),
  ];
}

/** True for a command that only needs the token in the place of its value. */
export const keepsCommand = ({ role, isAtomic }: JavaScriptUse): boolean =>
  role === 'acquire' || role === 'compareOwner' || isAtomic;
