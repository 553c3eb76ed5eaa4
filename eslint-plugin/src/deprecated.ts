/** Released names that have been replaced. */
import { mayContainLock } from './prefilter.js';

/** @deprecated Use `mayContainLock`. */
export const textMatters = mayContainLock;
