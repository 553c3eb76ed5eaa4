/** Compares places in source files. */
import type { Span } from './types.ts';

export const overlaps = (a: Span, b: Span): boolean =>
  a.path === b.path && a.range[0] < b.range[1] && b.range[0] < a.range[1];
