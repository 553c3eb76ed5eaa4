/** Renewal needs a token. For a lock without one, its fix is the token fix; the finding stays, and its next fix adds the renewal. */
import { TOKEN_DEFECTS } from 'lockproof-engine';
import { findFile } from '../../semantic/sources.js';
import type { FixRequest } from '../request.js';
import type { Fix } from '../result.js';
import { CHANGES } from '../texts.js';

/** @param singleFile true if only the reported file may be edited */
export function planTokenFirst(
  request: FixRequest,
  plan: (request: FixRequest) => Fix,
  singleFile = false,
): Fix {
  const own = plan(request);
  if (own.kind !== 'declined' || own.reason !== 'needsToken') return own;
  let reason: Fix | undefined;
  for (const first of listTokenRequests(request)) {
    const isOwnFile = first.file === request.file;
    if (singleFile && !isOwnFile) break;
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
      changes: [CHANGES.tokenFirst, ...fix.changes],
    };
  }
  return reason ?? own;
}

/** The findings whose fix gives this lock a token: those at its own calls first, then those in its helpers. */
function* listTokenRequests({ file, lock }: FixRequest): Generator<FixRequest> {
  const calls = new Set(lock?.commands.flatMap(({ command }) => command.callStack));
  for (const path of new Set([file.path, ...[...calls].flatMap((call) => findFile(call)?.path ?? [])])) {
    const home = path === file.path ? file : file.open(path);
    if (!home) continue;
    for (const found of home.locks().findingsOf('blindDelete', ...TOKEN_DEFECTS)) {
      const { call } = found.reportedCall;
      if (calls.has(call))
        yield { file: home, messageId: found.defect, node: call, lock: found.lock, finding: found.finding };
    }
  }
}
