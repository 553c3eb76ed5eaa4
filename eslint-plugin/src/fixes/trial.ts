/** Tests repairs: has the engine run the program as they would leave it. */
import {
  verifyFix,
  type Finding,
  type Host,
  type FixVerification,
  type AnalysisResult,
} from 'lockproof-engine';
import type { Program } from '../types.js';
import type { Edit } from './repair.js';

/** Null for edits that overlap, and for a text that does not parse. */
export type FixVerifier = (edits: readonly Edit[]) => FixVerification | null;

/** @param reparse reads the file as edits would leave it */
export function testerOf(
  verdict: () => AnalysisResult,
  host: () => Host,
  reparse: (edits: readonly Edit[]) => Program | null,
  leaves: readonly Finding['defect'][],
): FixVerifier {
  const known = new Map<string, FixVerification | null>();
  return (edits) => {
    const id = JSON.stringify(edits);
    let trial = known.get(id);
    if (trial === undefined) {
      const program = reparse(edits);
      const changed = edits.map(({ range }) => range);
      trial = program && verifyFix(verdict(), { program, changed, leaves }, host());
      known.set(id, trial);
    }
    return trial;
  };
}
