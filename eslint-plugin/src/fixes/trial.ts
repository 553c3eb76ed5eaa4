/** Parses a file as edits would leave it, for `OpenFile.tester`. */
import type { Program } from '../types.js';
import type { Edit } from './result.js';

export type FixVerifier = (edits: readonly Edit[]) => Program | null;

export const testerOf = (...[, , reparse]: [unknown, unknown, FixVerifier, unknown]): FixVerifier => reparse;
