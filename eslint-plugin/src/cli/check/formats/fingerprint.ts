import { createHash } from 'node:crypto';
import { relativePath } from '../../shared/paths.ts';
import type { ReportedFinding } from '../result.ts';

/**
 * Identifies each finding of one report across moved lines. GitHub and GitLab store these hashes, so their input must not change.
 *
 * @param base the folder where the hashed paths start
 */
export function createFingerprinter(base: string): (finding: ReportedFinding) => string {
  const occurrences = new Map<string, number>();
  return ({ path, rule, code }) => {
    const text = JSON.stringify([relativePath(path, base), rule, code]);
    const count = (occurrences.get(text) ?? 0) + 1;
    occurrences.set(text, count);
    return createHash('sha256').update(`${text}${count}`).digest('hex').slice(0, 32);
  };
}
