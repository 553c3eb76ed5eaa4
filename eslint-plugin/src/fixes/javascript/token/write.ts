/** Turns a plan into edits: each command gets the token that the plan names for it, however that token has got there. */
import { isAcquire, type Site } from '../../../project/description/sites/index.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import type { Draft, DraftEdit } from '../../plan/draft.js';
import { makeAtomic } from '../command/make-atomic.js';
import type { LockContext } from '../command/match/plain.js';
import { asStored } from '../command/stored-value.js';
import { checkScriptReply } from '../command/write/loss.js';
import { writeTokenAsValue } from '../command/write/plain.js';
import { branchOnToken } from './move/token-branch.js';
import { TokenPlan, type TokenRef } from './plan.js';

/** The part of a lock that one fix changes: all of its requests, or one. */
export interface Scope {
  /** The commands that change together. */
  readonly sites: readonly Site[];
  /** What the matcher of a command may rely on. */
  readonly contextOf: (use: JavaScriptUse, token: TokenRef) => LockContext;
}

/** Adds the doubts about each command to the plan. @throws {Obstacle} if a command has no form */
export function writePlan(
  plan: TokenPlan,
  scope: Scope,
): Pick<Draft, 'edits' | 'importsRuntime' | 'signatures'> {
  const uses = new Set(scope.sites.map(({ use }) => use));
  const commands = [...uses].flatMap((use) => writeUse(plan, use, scope));
  const { edits: imports, importsRuntime } = plan.names.finish();
  return { edits: [...imports, ...plan.edits, ...commands], importsRuntime, signatures: plan.signatures };
}

function writeUse(plan: TokenPlan, use: JavaScriptUse, { sites, contextOf }: Scope): DraftEdit[] {
  const ref = plan.refs.get(use);
  if (!ref) return [];
  const token =
    use.role === 'acquire'
      ? ref
      : asStored(
          ref,
          sites.map((site) => site.use),
        );
  if (!keepsCommand(use) || token.isLease) {
    // A check that compares no owner also serves the callers without a token, so it stays in front of both branches.
    const command = ref.isOptional && !use.guard?.owner ? { ...use, guard: null } : use;
    const edits = makeAtomic(plan, command, token, contextOf(use, ref));
    return ref.isOptional ? branchOnToken(use, edits, ref.text) : edits;
  }
  // The file of a lone release may not look like a lock, so no finding there would add the check later.
  const isApart =
    use.role === 'release' && sites.every((site) => !isAcquire(site) || site.use.path !== use.path);
  return [...writeTokenAsValue(use, token), ...(isApart ? checkScriptReply(plan, use, token) : [])];
}

/** True for a command that only needs the token in the place of its value. */
export const keepsCommand = ({ role, isAtomic }: JavaScriptUse): boolean =>
  role === 'acquire' || role === 'compareOwner' || isAtomic;
