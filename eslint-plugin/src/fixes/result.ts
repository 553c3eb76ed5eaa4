/** The result of planning a fix. It is plain data, so it can be sent between threads. */
import type { Text } from '../support/text.ts';
import type { Range, Span } from '../support/types.ts';
import type { Reason } from './texts/reasons.ts';
import type { Title } from './texts/titles.ts';

export interface Edit {
  readonly range: Range;
  readonly text: string;
}

export interface FileChange {
  readonly path: string;
  /** The text that the edits apply to, without its byte order mark. */
  readonly before: string;
  readonly after: string;
  /** Sorted and disjoint. */
  readonly edits: readonly Edit[];
}

export interface Rewrite {
  /** `safe` removes the defect and keeps all other behaviour; `unsafe` needs a review of `changes`. */
  readonly kind: 'safe' | 'unsafe';
  readonly id: Title;
  readonly title: Text;
  /** Apply all of them or none. */
  readonly files: readonly FileChange[];
  /** What behaves differently afterwards. Empty for a safe fix. */
  readonly changes: readonly Text[];
  /** Follow-up work, such as a mock that needs another method. */
  readonly notes: readonly Text[];
  /** Files that import `lockproof` afterwards although their package does not depend on it yet. */
  readonly needsRuntime: readonly string[];
  /** The acquires of further requests that race on the same key. The lock is whole once they have moved too, as `applyFixes` sees to. */
  readonly otherRequests?: readonly Span[];
  /** Absent if the fix has to be applied on its own. */
  readonly footprint?: Footprint | undefined;
}

/** What a fix of one file depends on. */
export interface Footprint {
  /** The functions that it edits, and the shared names that it stops reading. */
  readonly claims: readonly string[];
  /** Its edits outside functions, such as imports. */
  readonly header: string;
}

export interface Declined {
  readonly kind: 'declined';
  readonly reason: Reason;
  /** Reads after "because", and names the blocking line. */
  readonly message: Text;
  readonly blockedAt: { readonly path: string; readonly line: number } | null;
}

export type Fix = Rewrite | Declined;
