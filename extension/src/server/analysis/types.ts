/** The plain data that the server exchanges with its analysis thread. */
import type { LockStep } from 'eslint-plugin-lockproof/project';
import type { HostConfig, Outcome, Preset } from 'eslint-plugin-lockproof/project';
import type { Location, Range, TextDocumentEdit } from 'vscode-languageserver/node';
import type { FindingParams, FixableRace, Place, Race, RepairByHand } from '../../protocol/messages.ts';
import type { Level } from '../../protocol/settings.ts';
import type { Folder } from '../folders.ts';
import type { Language } from '../texts.ts';

export type { Place };

/** Files with equal scopes share a project model and its caches. */
export interface Scope extends HostConfig {
  /** All workspace folders of the window. */
  readonly folders: readonly Folder[];
  readonly language: Language;
  /** Allows running the project's formatter. */
  readonly isTrusted: boolean;
  readonly preset: Preset | undefined;
  /** As in ESLint, rules that `rules` does not list are off. */
  readonly onlyListedRules: boolean;
  /** The editor's levels, which include two that the project model lacks. */
  readonly levels: Readonly<Record<string, Level>>;
}

export interface Target {
  readonly scope: Scope;
  readonly path: string;
}

export interface Targets {
  readonly targets: readonly Target[];
}

export interface FindingTarget extends Target {
  readonly findingId: string;
}

export interface OpenBuffer {
  readonly uri: string;
  readonly version: number;
  readonly text: string;
}

/** What has changed since the previous task. */
export interface Changes {
  /** By path; null for a closed document. */
  readonly buffers: Map<string, OpenBuffer | null>;
  /** The files that are known to have changed on disk. */
  readonly saved: Set<string>;
  disk: boolean;
  settings: boolean;
}

export interface EditorFinding {
  /** Unique in its file, and independent of its position. */
  readonly id: string;
  readonly rule: string;
  readonly severity: Exclude<Level, 'off'>;
  readonly message: string;
  readonly range: Range;
  /** The first line of `range`, which is all that is underlined. */
  readonly underline: Range;
  readonly page: string;
  readonly related: readonly (Location & { readonly role: LockStep['role'] | 'helper' })[];
  /** True on a call of a helper that has the finding. */
  readonly isInHelper: boolean;
  readonly race: (Race & { readonly expiresAfter: string | null }) | null;
}

export interface Analysis {
  readonly mistake?: ConfigMistake;
  readonly outcome: Outcome;
  readonly findings: readonly EditorFinding[];
  readonly hasLocks: boolean;
  readonly dependencies: readonly string[];
  /** Why an open file must not be called clean, even without findings. */
  readonly doubt: string | null;
  /** What the passes of an open file's locks rest on; empty if it has no lock. */
  readonly basis: string;
  /** The number of findings that a comment, an exclusion or the level `off` hides. */
  readonly suppressed: number;
  /** The lines of the acquires that nothing in this file releases. */
  readonly loneAcquires: readonly Range[];
}

/** What the user has to know before a fix is applied. */
export interface Review {
  readonly isSafe: boolean;
  /** Behaviour changes and follow-up work. */
  readonly caveats: readonly string[];
}

export interface EditOffer extends Review {
  readonly title: string;
  /** The page of the finding's rule. Absent for the fixes of many findings. */
  readonly page?: string | undefined;
  readonly edits: readonly TextDocumentEdit[];
  /** A new file that the user may accept with the fix. */
  readonly raceTest?: { readonly uri: string; readonly text: string } | undefined;
}

/** An action that edits nothing: the argument of the `EXPLAIN` command. */
export interface Explanation {
  readonly title: string;
  readonly message: string;
  readonly links: readonly { readonly title: string; readonly uri: string; readonly line?: number }[];
  /** For a finding without a fix. The extension shows it in its panel, in place of the message. */
  readonly repair?: RepairByHand;
  readonly isWarning?: boolean;
}

/** A fix whose edits are planned only once the user has chosen it. It has a review if its first step is known. */
export interface CommandOffer extends Partial<Review> {
  readonly command: string;
  readonly title: string;
  readonly finding: FindingParams;
}

/** An invalid `lockproof.config.json`. */
export interface ConfigMistake {
  /** True if locks are checked all the same, as with a merge conflict in the baseline. */
  readonly isTolerated?: boolean;
  readonly path: string;
  readonly message: string;
}

/** What a plan adds to the race of its finding. */
export type Replay = Pick<FixableRace, 'advice' | 'fixed' | 'repair'>;

export interface Offers {
  /** The best one first. */
  readonly fixes: readonly (EditOffer | Explanation | CommandOffer)[];
  /** Absent if nothing was planned. */
  readonly replay?: Replay;
  readonly disableLine?: TextDocumentEdit | null;
  readonly disableFile?: TextDocumentEdit | null;
  /** At a call of a helper, the comment goes above the helper's line. */
  readonly disableInHelper?: { readonly place: string; readonly edit: TextDocumentEdit };
}

/** A lock without a safe fix, or all the locks of a helper that has none. */
export interface LeftLocks {
  readonly count: number;
  /** In the fixed text. */
  readonly place: Place;
  /** Reads after "because". */
  readonly reason: string;
}

export interface FixAllResult {
  readonly edits: readonly TextDocumentEdit[];
  readonly left: readonly LeftLocks[];
  /** The syntax errors that may have hidden locks from the plan. */
  readonly unparsed: readonly Place[];
  /** Why files were not looked at, as sentences. */
  readonly skipped?: readonly string[];
}

export interface HelperFixResult
  extends FixAllResult, Review, Pick<EditOffer, 'page' | 'title'>, Pick<Replay, 'fixed'> {}
