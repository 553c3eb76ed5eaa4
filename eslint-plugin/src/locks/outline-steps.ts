/** One file's part of a lock as plain data, for an editor's related locations, race diagram and lock list. */

export interface LockOutline {
  /** The same for the same key in every file, with `*` for what callers fill in; null if the key has no literal part. */
  pattern: string | null;
  /** The key as the user wrote it. */
  key: string;
  /** Null if there is no TTL, or it is not a known number. */
  ttlMs: number | null;
  /** In source order. */
  steps: readonly LockStep[];
}

export interface LockStep {
  /** `check` reads the key to compare it in the client; `script` is Lua text that stands outside of the call that runs it. */
  role: 'acquire' | 'check' | 'release' | 'renewal' | 'script';
  /** Offsets into the text without its byte order mark. */
  range: readonly [start: number, end: number];
}

/**
 * A lock that one function acquires and another releases, as a fix would write it: `lease = await acquire.text`. Where these functions
 * stand in two files, each has parts of its own.
 */
export interface LockParts {
  file: string;
  /** Stable across fixes of other locks. */
  id: string;
  /** True if the runtime is known to support its client and TTL. */
  isSafe: boolean;
  /** Null if another file acquires it. */
  acquire: { range: readonly [start: number, end: number]; text: string } | null;
  /** The file with the rest of the lock; null if this file has all of it. */
  takenIn: { file: string; pattern: string } | null;
  releases: readonly (readonly [start: number, end: number])[];
  /** The local names of these runtime exports, after the imports are added. */
  releaseLease: string;
  /** Empty in plain JavaScript. */
  leaseType: string;
  /** The edits other than the calls: added imports and removed unused constants. */
  edits: readonly { range: readonly [start: number, end: number]; text: string }[];
}
