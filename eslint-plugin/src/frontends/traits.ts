/** In what a language differs from JavaScript, where the tree does not show it. */
import type { Finding } from 'lockproof-engine';
import type { Reason } from '../fixes/by-hand.js';
import type { Repair } from '../fixes/repair.js';
import type { Candidate } from '../fixes/plan/draft.js';
import type { OpenFile } from '../open-file.js';
import type { Lock } from '../locks/index.js';

export interface FixContext {
  readonly text: string;
  /** The path of the file. */
  readonly path: string;
  readonly lock: Lock;
  /** All locks of the file. */
  readonly locks: readonly Lock[];
  readonly finding: Finding;
}

export interface Language {
  /** The page that shows the right code. */
  readonly guide: string;
  /** How its clients spell the replies of those of JavaScript, where they differ. */
  readonly replies: Readonly<Record<string, string>>;
  /** Does the GET before a DEL bring bytes, which are compared with a text and never equal it? */
  readonly comparesBytes: (text: string, finding: Finding) => boolean;
  /** Unverified drafts, best first. */
  readonly fix?: (context: { file: OpenFile; lock: Lock; finding: Finding }) => readonly Candidate[];
  /** The best one first. */
  readonly repair: (wrong: FixContext) => readonly (Repair | Reason)[];
}

export interface Traits {
  /** Null for JavaScript, where each rule has repairs of its own. */
  readonly language: Language | null;
  /** Does a call that fails end the function around it? */
  readonly throws: boolean;
}

export const JAVASCRIPT: Traits = { language: null, throws: true };
