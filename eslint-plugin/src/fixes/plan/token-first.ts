/** Renewal needs a token, stored by one SET. For another lock its fix is the fix of that; the finding stays, and its next fix renews. */
import { TOKEN_DEFECTS, type Defect } from 'lockproof-engine';
import type { OpenFile } from '../../project/interfaces.ts';
import type { Node } from '../../support/types.ts';
import { findFile } from '../../semantic/sources.ts';
import type { FixRequest } from '../request.ts';
import type { Fix } from '../result.ts';
import { CHANGES, type Change } from '../texts/changes.ts';
import type { Reason } from '../texts/reasons.ts';

/** By the reason for which the renewal is declined. */
const FIRST_STEPS: Partial<Record<Reason, { readonly defects: readonly Defect[]; readonly change: Change }>> =
  {
    needsToken: { defects: ['blindDelete', ...TOKEN_DEFECTS], change: 'tokenFirst' },
    notPlainAcquire: { defects: ['nonAtomicExpiry'], change: 'expiryFirst' },
  };

export function planTokenFirst(request: FixRequest, plan: (request: FixRequest) => Fix): Fix {
  const own = plan(request);
  const step = own.kind === 'declined' && FIRST_STEPS[own.reason];
  if (!step) return own;
  let reason: Fix | undefined;
  const calls = request.lock?.commands.flatMap(({ command }) => command.callStack) ?? [];
  for (const first of listFixRequests(request.file, calls, step.defects)) {
    const isOwnFile = first.file === request.file;
    const fix = plan(first);
    if (fix.kind === 'declined') {
      // A reason names its line relative to the file of its own finding.
      if (isOwnFile) reason ??= fix;
      continue;
    }
    // A footprint lets a fix join others of the reported file, which this one may not edit.
    const { footprint, ...rest } = fix;
    return {
      ...rest,
      ...(isOwnFile && footprint && { footprint }),
      kind: 'unsafe',
      changes: [CHANGES[step.change], ...fix.changes],
    };
  }
  return reason ?? own;
}

/** The findings with these defects at the calls of a lock: those of its own file first, then those in its helpers. */
export function* listFixRequests(
  file: OpenFile,
  calls: readonly Node[],
  defects: readonly Defect[],
): Generator<FixRequest> {
  for (const path of new Set([file.path, ...calls.flatMap((call) => findFile(call)?.path ?? [])])) {
    const home = path === file.path ? file : file.open(path);
    if (!home) continue;
    const reached = home
      .locks()
      .findingsOf(...defects)
      .filter(({ reportedCall }) => calls.includes(reportedCall.call));
    for (const { defect, reportedCall, lock: own, finding, cause } of reached)
      yield { file: home, messageId: defect, node: reportedCall.call, lock: own, finding, cause };
    // The helper already takes a token, so its own findings are about other callers.
    if (reached.some(({ cause }) => cause)) return;
  }
}
