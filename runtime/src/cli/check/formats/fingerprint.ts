import { createHash } from 'node:crypto';
import { relativePath } from '../../paths.js';
import type { ReportedFinding } from '../result.js';

/** Identifies each finding of one report across moved lines. Code scanning stores these hashes, so their input must not change. */
export function createFingerprinter(): (finding: ReportedFinding) => string {
  const occurrences = new Map<string, number>();
  return ({ path, rule, code }) => {
    const text = JSON.stringify([relativePath(path), rule, code]);
    const count = (occurrences.get(text) ?? 0) + 1;
    occurrences.set(text, count);
    return createHash('sha256').update(`${text}${count}`).digest('hex').slice(0, 32);
  };
}
