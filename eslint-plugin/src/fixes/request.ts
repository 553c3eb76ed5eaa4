import type { Finding } from 'lockproof-engine';
import type { FileLock } from '../locks/index.ts';
import type { OpenFile } from '../project/interfaces.ts';
import type { Node, Span } from '../support/types.ts';
import type { Language } from '../frontends/traits.ts';
import type { Candidate } from './draft/index.ts';

/** A rule's report, as far as a fix depends on it. */
export interface FixRequest {
  readonly file: OpenFile;
  readonly messageId: string;
  readonly node: Node;
  readonly lock?: FileLock | undefined;
  /** Absent for reports that come from syntax alone. */
  readonly finding?: Finding | undefined;
  /** Set if the node is a call that passes no token to a helper that takes one. */
  readonly cause?: Node | undefined;
  /** For a helper's finding: a call of the one lock to fix. */
  readonly caller?: Span | undefined;
  /** For a helper's finding: a call of the one lock to fix if they cannot all be fixed at once. */
  readonly fallbackCaller?: Span | undefined;
  /** True if no later fix may edit another file, as in the editor on save. */
  readonly singleFile?: boolean | undefined;
}

export interface FixContext {
  readonly file: OpenFile;
  readonly lock: FileLock;
  readonly finding: Finding;
}

/** Go, Java or Python. Each is bundled with its own writer, so that JavaScript projects load none of them. */
export interface FixingLanguage extends Language {
  /** Unverified drafts, best first. */
  readonly fix: (context: FixContext) => readonly Candidate[];
}
