/** Describes the findings of a run in the terms of a baseline's entries. */
import { listHelperCallers } from '../../project/helpers/helper-callers.ts';
import type { LockReference } from '../../project/helpers/lock-references.ts';
import type {
  Finding,
  HelperCall,
  HelperReference,
  Location,
  LockFragment,
  Role,
} from '../../project/records/index.ts';
import { overlaps } from '../../support/spans.ts';
import type { Caller } from './callers.ts';
import type { Entry } from './format.ts';
import type { Span } from '../../support/types.ts';

interface Quote {
  /** The finding's first line, trimmed. */
  readonly code: string;
  /** The text of the finding's range. */
  readonly expression: string;
}

/** @param text of the finding's file */
export const quoteCode = ({ range, column }: Location, text: string): Quote => ({
  code: /.*/.exec(text.slice(range[0] - column + 1))?.[0].trim() ?? '',
  expression: text.slice(...range),
});

/** What a baseline needs to know of a finding. */
export type BareFinding = Location & Pick<Finding, 'cause' | 'keyPattern' | 'messageId' | 'rule' | 'within'>;

export type QuotedFinding = BareFinding & Quote;

/** Drops what formatters change: white space, quotes, parentheses, separators and the case of numbers. */
export const normalize = (code: string): string =>
  code.replace(/[\s'"`\\(),;]/g, '').replace(/\b\d\w*/g, (number) => number.toLowerCase());

/** A finding of this run, with its code normalized. */
export interface Candidate {
  readonly finding: QuotedFinding;
  readonly code: string;
  readonly expression: string;
  readonly calls: readonly HelperCall[];
  /** The key as written, if the finding is at one of its lock's commands. */
  readonly keyText: string | undefined;
  /** True for a finding such as one at a wrapper's work. No command that changes the key is sent through it, so it has no `calls`. */
  readonly isBesideCommands: boolean;
}

export interface Findings<Item = QuotedFinding> {
  readonly findings: readonly Item[];
  /** The locks of the same files. */
  readonly fragments: readonly Pick<LockFragment, 'helperCalls' | 'key' | 'keyPattern' | 'uses'>[];
  /** The references in those files to the helper that has a finding. Without it, only the calls that runs have followed count. */
  readonly referencesTo?: (finding: BareFinding) => readonly LockReference[];
  /** True if an outdated entry at a caller may stand for a helper's finding. */
  readonly standsForHelper?: (entry: Entry, finding: BareFinding) => boolean;
}

/** The references whose locks have the finding. Each use of a helper has one that lies beside its commands. */
export const listReferences = (result: Findings, candidate: Candidate): readonly HelperReference[] =>
  candidate.isBesideCommands
    ? (result.referencesTo?.(candidate.finding) ?? [])
    : listReferencesToCommand(result, candidate);

/** Leaves out the references that a run has followed without sending a command through the finding. */
function listReferencesToCommand(
  { fragments, referencesTo }: Findings,
  { finding, calls }: Candidate,
): HelperReference[] {
  const isAmong = (others: readonly HelperCall[], reference: HelperReference): boolean =>
    others.some((call) => isSamePlace(call, reference));
  return (referencesTo?.(finding) ?? [])
    .filter(({ onlyTakesLock }) => !onlyTakesLock)
    .filter(
      (reference) =>
        isAmong(calls, reference) || !fragments.some(({ helperCalls }) => isAmong(helperCalls, reference)),
    );
}

export const isSamePlace = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] === b.range[0] && a.range[1] === b.range[1];

/** True if a named function acquires a key, rightly or not. */
export const acquires = ({ fragments }: Findings, { file, key, within }: Caller): boolean =>
  within !== null &&
  fragments.some(
    ({ keyPattern, uses }) =>
      keyPattern === key &&
      uses.some((use) => use.role === 'acquire' && use.path === file && use.within === within),
  );

const READS: ReadonlySet<Role> = new Set(['compareOwner', 'readValue', 'testExists']);

export function listCandidates({ findings, fragments }: Findings): Candidate[] {
  const usesIn = Map.groupBy(
    fragments.flatMap(({ key, uses }) => uses.map((use) => ({ key, use }))),
    ({ use }) => use.path,
  );
  const callsInto = Map.groupBy(
    fragments
      .flatMap(({ helperCalls }) => helperCalls)
      .flatMap((call) => call.reaches.map(({ path }) => ({ call, path }))),
    ({ path }) => path,
  );
  return findings.map((finding) => {
    const commands = (usesIn.get(finding.path) ?? []).filter(({ use }) =>
      use.callStack.some((call) => overlaps(call, finding)),
    );
    return {
      finding,
      code: normalize(finding.code),
      expression: normalize(finding.expression),
      calls: listHelperCallers(finding, callsInto.get(finding.path)?.map(({ call }) => call) ?? []),
      keyText: commands[0]?.key,
      isBesideCommands: commands.every(({ use }) => READS.has(use.role)),
    };
  });
}
