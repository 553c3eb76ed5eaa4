/** Lockproof's extensions to the Language Server Protocol. */
import type {
  Annotation,
  Finding,
  Lock,
  ObligationRow,
  RepairStep,
  Role,
} from 'eslint-plugin-lockproof/project';
import {
  NotificationType,
  NotificationType0,
  ProgressType,
  RequestType,
  RequestType0,
  type CodeAction,
  type Diagnostic,
  type Location,
  type PartialResultParams,
  type Range,
  type TextDocumentPositionParams,
  type WorkspaceEdit,
} from 'vscode-languageserver-protocol';

export interface InitializationOptions {
  /** Allows the server to run the workspace's ESLint configuration. */
  readonly trusted?: boolean;
  /** Set by the VS Code extension, which has the race panel and registers the commands of `names.ts`. */
  readonly drawsRace?: boolean;
}

type DocumentState =
  | 'clean'
  | 'findings'
  /** No finding here, but the analysis has a gap, or one of the file's locks is undecided, suppressed or wrong elsewhere. */
  | 'inconclusive'
  /** Disabled, excluded, too large, or not parsable. */
  | 'skipped'
  | 'failed'
  /** This text crashed the analysis twice, and is not tried again. */
  | 'quarantined';

export const ANALYSED: ReadonlySet<DocumentState> = new Set(['clean', 'findings', 'inconclusive']);

export interface StatusParams {
  readonly uri: string;
  /** The version of the text that was checked. */
  readonly version: number;
  readonly state: DocumentState;
  readonly findings: number;
  readonly ms: number;
  /** Localized. */
  readonly reason?: string | undefined;
}

/** Server to client, after an open document or its result has changed. */
export const StatusNotification = new NotificationType<StatusParams>('lockproof/status');

/** Client to server: the user now trusts the workspace. */
export const TrustedNotification = new NotificationType0('lockproof/trusted');

/** Client to server: the URIs of the files to scan. */
export const ListFilesRequest = new RequestType0<string[], void>('lockproof/listFiles');

export interface ScanParams extends PartialResultParams {
  readonly uris: readonly string[];
}

export interface ScanPart {
  /** Files analysed since the scan began. */
  readonly looked: number;
  /** Files with findings that were not in an earlier part. */
  readonly results: readonly ScannedFile[];
}

export interface ScannedFile {
  readonly uri: string;
  readonly diagnostics: readonly Diagnostic[];
}

export interface SkippedFiles {
  /** Localized. */
  readonly reason: string;
  readonly count: number;
}

export interface ScanResult {
  /** Includes the skipped files. */
  readonly looked: number;
  /** Files with findings. */
  readonly files: number;
  readonly findings: number;
  /** Files that may contain a lock and were not fully checked. */
  readonly unchecked: number;
  readonly skipped: readonly SkippedFiles[];
  /** Findings that a comment, an exclusion or the level `off` hides. */
  readonly suppressed: number;
  readonly ms: number;
  readonly cancelled: boolean;
}

/** Client to server: analyse these files and keep their results current. A cancelled scan returns what it has found. */
export const ScanRequest = new RequestType<ScanParams, ScanResult, void>('lockproof/scan');
export const ScanProgress = new ProgressType<ScanPart>();

/** Client to server: the scan's complete file list, after files were created or deleted. */
export const ScanFilesNotification = new NotificationType<ScanParams>('lockproof/scanFiles');

export interface Note extends Location {
  readonly message: string;
}

export interface Problem extends Note {
  readonly severity: Finding['severity'];
}

export interface LockUse extends Location {
  readonly role: Role;
  /** The findings on this command, also inside a helper. */
  readonly problems: readonly Problem[];
}

export interface MainFinding extends Problem {
  readonly hasRace: boolean;
}

export interface HelperDefect extends MainFinding {
  readonly id: string;
  /** The helper's function, or else its file. */
  readonly label: string;
}

export interface LockEntry extends Pick<Lock, 'confidence' | 'lifetime' | 'ttlMs'> {
  /** `warning`: none of its findings is an error. `suppressed`: all of them are hidden. */
  readonly verdict: Lock['verdict'] | 'suppressed' | 'warning';
  /** Unique in the window. */
  readonly id: string;
  readonly label: string;
  readonly evidence: readonly string[];
  readonly uses: readonly LockUse[];
  /** The findings that lie on none of `uses`, apart from those of `helperDefect`. */
  readonly otherFindings: readonly Problem[];
  /** The finding that Fix and Show the race refer to. */
  readonly mainFinding: MainFinding | null;
  /** The defect of a helper that makes this lock wrong. The view shows it once, above all of its locks. */
  readonly helperDefect: HelperDefect | null;
  /** What was shown and assumed of a lock without a finding. Empty for Go, Java and Python, and for a key that may be no lock. */
  readonly obligations: readonly ObligationEntry[];
  /** What a pass rests on: runs of two requests, then assumptions. Empty for other verdicts. */
  readonly basis: readonly (Note & { readonly isAssumption: boolean })[];
  /** The findings that a comment, an exclusion or the level `off` hides. */
  readonly suppressed: readonly Note[];
  readonly gaps: readonly Note[];
  /** What to do about an undecided lock. */
  readonly advice: string | null;
}

export interface ObligationEntry extends Pick<ObligationRow, 'name' | 'remedy' | 'title'> {
  /** `suppressed`: a hidden finding refutes it. */
  readonly status: ObligationRow['status'] | 'suppressed';
  /** The gaps of an obligation that is not shown, and else its runs and assumptions. */
  readonly notes: LockEntry['basis'];
}

export interface ScanUpdate {
  /** Files whose findings have changed. */
  readonly results: readonly ScannedFile[];
  /** All locks: the most severe first. */
  readonly locks: readonly LockEntry[];
  readonly unchecked: readonly Note[];
  readonly skipped: readonly SkippedFiles[];
  /** False if every file was skipped or has failed. */
  readonly hasChecked: boolean;
  /** False after a cancelled scan, whose `locks` lack those that it has not reached. */
  readonly isComplete: boolean;
}

/** Server to client, at the end of a scan and whenever its results change. */
export const ScanUpdateNotification = new NotificationType<ScanUpdate>('lockproof/scanUpdate');

/** Client to server: the locks that the open documents take part in, the most severe first. */
export const OpenLocksRequest = new RequestType0<readonly LockEntry[], void>('lockproof/openLocks');

export interface AnnotateParams {
  readonly lockId: string;
  readonly annotation: Annotation;
}

/** Client to server: the edit that marks a listed lock as a lock or as none; null if no comment can be placed. */
export const AnnotateRequest = new RequestType<AnnotateParams, WorkspaceEdit | null, void>(
  'lockproof/annotate',
);

export interface Race {
  /** The key's pattern, or its expression if it has no literal part. */
  readonly key: string;
  readonly steps: readonly RaceStep[];
  /** The consequence, as one sentence. */
  readonly cost: string;
}

export type Contender = 'A' | 'B';

export interface RaceStep {
  readonly who: Contender;
  readonly text: string;
  /** Set for the decisive step only, like `redis`. */
  readonly code: string | null;
  /** The command and its reply. */
  readonly redis: string | null;
  /** The name of the enclosing function. */
  readonly within: string | null;
  readonly uri: string;
  readonly range: Range | null;
  /** The lock's holder after this step. */
  readonly holder: Contender | null;
  readonly isHarm: boolean;
}

export interface Place {
  readonly uri: string;
  /** The file's name. */
  readonly name: string;
  /** Counts from 1. */
  readonly line: number;
}

export interface EditorStep extends Omit<RepairStep, 'places'> {
  readonly places: readonly Place[];
  /** True for what follows the numbered steps: an example, or what to do instead. */
  readonly isAlternative: boolean;
}

export interface RepairByHand {
  readonly finding: FindingParams;
  readonly rule: string;
  /** Of its quick fix. */
  readonly title: string;
  /** What to do, in one clause, and why there is no fix if the user can act on that. */
  readonly summary: string;
  /** The code that stands in the way of a fix. */
  readonly obstacle: Place | null;
  /** The language of the steps' code. */
  readonly language: string;
  /** May be empty. */
  readonly steps: readonly EditorStep[];
}

export interface FixableRace extends Race {
  readonly findingId: string;
  /** False until the finding's fix has been planned on the current code. Until then, `advice` is empty and `fixed` is null. */
  readonly isPlanned: boolean;
  /** What the fix does, or why there is none. */
  readonly advice: string;
  readonly repair?: RepairByHand | undefined;
  readonly fixed: {
    /** By URI. The client compares them with its documents to see that this very fix was applied. */
    readonly texts: Readonly<Record<string, string>>;
    /** The verifier's replay on those texts; null for a race that it cannot replay. */
    readonly race: Race | null;
  } | null;
}

export interface FindingParams extends TextDocumentPositionParams {
  /** Replaces the position. An id survives edits that move its finding. */
  readonly findingId?: string | undefined;
}

/**
 * Client to server: the race of a finding in an open document. It starts no plan; `FixRequest` does.
 * A finding that is named by its id and has no race gets one without steps, which carries its repair.
 */
export const RaceRequest = new RequestType<FindingParams, FixableRace | null, void>('lockproof/race');

export interface PlannedRace {
  readonly uri: string;
  readonly race: FixableRace;
}

/** Server to client: the fix of a finding with a race or a repair has been planned. It precedes the answer that holds the fix. */
export const PlannedRaceNotification = new NotificationType<PlannedRace>('lockproof/plannedRace');

export type Work = 'install' | 'plan';

export interface WorkProgress {
  readonly work: Work;
  /** Localized, or a line of the package manager's output. */
  readonly message: string;
}

/** Server to the extension: what a long request is doing now. */
export const ProgressNotification = new NotificationType<WorkProgress>('lockproof/progress');

/** Server to the extension: save these files if they have unsaved edits, because the server is about to write them. False if that fails. */
export const SaveRequest = new RequestType<{ readonly uris: readonly string[] }, boolean | null, void>(
  'lockproof/save',
);

/** Client to server: the best action for a finding. An unsafe edit asks for a preview, since the user has not seen its title. */
export const FixRequest = new RequestType<FindingParams, CodeAction | null, void>('lockproof/fix');

/** Client to server: all fixes of a finding, the best one first. */
export const FixesRequest = new RequestType<FindingParams, CodeAction[], void>('lockproof/fixes');

/** Client to server: installs the runtime wherever the finding's fix imports it. Returns null, or why it has not. */
export const AddRuntimeRequest = new RequestType<FindingParams, string | null, void>('lockproof/addRuntime');

/** Client to server: all safe fixes of the scanned files, as one edit; null if there is none. */
export const FixWorkspaceRequest = new RequestType0<WorkspaceEdit | null, void>('lockproof/fixWorkspace');

export interface DebugInfo {
  /** Versions, settings, memory and recent timings, without source text. */
  readonly markdown: string;
}

export const DebugInfoRequest = new RequestType0<DebugInfo, void>('lockproof/debugInfo');
