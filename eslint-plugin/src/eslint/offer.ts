/** Plans a reported finding for ESLint: the first step of a safe fix, suggestions, or what to do instead. */
import { hasTrait, isTokenDefect } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import {
  findForeignChange,
  hasRequestsElsewhere,
  mayHaveFix,
  planFixes,
  planWithRuntime,
  type FixRequest,
} from '../fixes/index.ts';
import { mayImportRuntime, supportsRuntime } from '../fixes/manifest.ts';
import type { Edit, Fix, Rewrite } from '../fixes/result.ts';
import { findParserError } from '../frontends/parse/javascript.ts';
import type { FileLock } from '../locks/index.ts';
import type { OpenFile } from '../project/interfaces.ts';
import { respectDisableComments } from '../rules/disabled-code.ts';
import type { Text } from '../support/text.ts';
import { adviseByHand, adviseOn, adviseOnRefusal } from './advice.ts';

export interface Offer {
  /** A safe fix in the linted file. ESLint gets it only with the steps that follow it. */
  readonly firstStep?: Rewrite;
  /** Those steps as one edit. */
  readonly fix?: Edit;
  readonly suggestions?: readonly Rewrite[];
  /** What to do, if there is no `firstStep`. */
  readonly advice?: Text;
  /** True if `check --fix` may edit other files for this finding. */
  readonly spansFiles?: boolean;
}

interface Planned {
  readonly messageId: string;
  readonly best: Fix | undefined;
  readonly offer: Offer;
}

/** The findings that one rewrite of a lock settles together. */
const isAboutOwnership = (messageId: string): boolean =>
  hasTrait(messageId, 'ofCommand') || isTokenDefect(messageId);

/** A renewal changes only its own request, and is only ever suggested, so the other requests on the key do not matter. */
const isAboutRenewal = (messageId: string): boolean =>
  messageId === 'unrenewedLease' || messageId === 'uncheckedWrite';

/** True if the safe fix of another finding of the lock settles this one too. Otherwise this one may have a better fix of its own. */
function answers({ messageId, best }: Planned, { file, node, messageId: asked }: FixRequest): boolean {
  if (best?.kind !== 'safe') return false;
  // A new token may only change the declaration of the value, and not the acquire that is reported.
  if (best.id === 'ownToken' && isTokenDefect(asked)) return true;
  const [start, end] = node.range;
  const edits = best.files.find(({ path }) => path === file.path)?.edits ?? [];
  return (
    [messageId, asked].every(isAboutOwnership) &&
    edits.some(({ range }) => range[0] < end && start < range[1])
  );
}

/** The returned function serves one lint of the file, because a lock's analysis may outlive an edit that outdates its plans. */
export function createOffers(file: OpenFile): (request: FixRequest) => Offer {
  const plansOf = tracked<FileLock, Planned[]>(() => []);
  const isShared = tracked((lock: FileLock) => hasRequestsElsewhere(file, lock));
  return (request) => {
    const { lock, messageId } = request;
    if (file.settings.fixes === 'none') return {};
    if (lock && mayHaveFix(request) && !isAboutRenewal(messageId) && isShared(lock))
      return { spansFiles: true, advice: adviseCommand(file, adviseOnRefusal('spansFiles')) };
    const earlier = lock ? plansOf(lock) : [];
    const known = earlier.find((plan) => answers(plan, request));
    if (known) return known.offer;
    const fixes = withRuntimeOffer(request, planFixes(request, { keepsTests: true })).map((fix) =>
      respectDisableComments(file, fix),
    );
    const offer = describeFixes(request, fixes);
    earlier.push({ messageId, best: fixes[0], offer });
    return offer;
  };
}

/** Adds the fix that the runtime would allow, if the package lacks it and the best fix does without it. */
function withRuntimeOffer(request: FixRequest, planned: readonly Fix[]): readonly Fix[] {
  const { file, messageId } = request;
  const [best] = planned;
  const hasRuntimeFix = isAboutOwnership(messageId) || messageId === 'uncheckedRelease';
  if (!hasRuntimeFix || file.language || mayImportRuntime(file) || !supportsRuntime(file)) return planned;
  if (best?.kind !== 'declined' && best?.needsRuntime.length) return planned;
  const offer = planWithRuntime(request);
  return offer.kind === 'unsafe' ? [...planned, offer] : planned;
}

function describeFixes(request: FixRequest, planned: readonly Fix[]): Offer {
  const [best] = planned;
  if (!best) return {};
  const inFile = planned
    .filter((fix) => fix.kind !== 'declined')
    .filter((fix) => !findForeignChange(request, fix));
  const spansFiles = best.kind !== 'declined' && !inFile.includes(best);
  if (best.kind === 'safe' && !spansFiles) return { firstStep: best, suggestions: inFile.slice(1) };
  return {
    suggestions: inFile,
    advice: adviseCommand(request.file, adviseOn(best, spansFiles)),
    spansFiles: spansFiles && best.kind === 'safe',
  };
}

/** `lockproof check` cannot run without its parser. */
function adviseCommand(file: OpenFile, advice: Text): Text {
  const error = file.language ? null : findParserError();
  return error ? adviseByHand(error.text) : advice;
}
