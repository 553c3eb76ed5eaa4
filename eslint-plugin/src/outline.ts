/** A lock of one file as plain data: for related places in an editor, a picture of the race, a map of all locks. */

export interface LockOutline {
  /** The same for the same key in every file, with `*` for what callers fill in; null if the key has no literal part. */
  pattern: string | null;
  /** The key as the user wrote it. */
  key: string;
  /** Null where there is none, and where it can't be read. */
  ttlMs: number | null;
  /** In source order. */
  steps: readonly LockStep[];
}

export interface LockStep {
  /** `check` reads the key to compare it in the client; `script` is Lua text that stands outside of the call that runs it. */
  role: 'acquire' | 'check' | 'release' | 'renewal' | 'script';
  /** Offsets in the text as rules see it: without a byte order mark. */
  range: readonly [start: number, end: number];
}

/**
 * A lock that one function acquires and another releases, as a fix would write it: `lease = await acquire.text`. Where these functions
 * stand in two files, each has parts of its own.
 */
export interface LockParts {
  file: string;
  /** The same after other locks were repaired. */
  id: string;
  /** True if the runtime is known to support its client and TTL. */
  isSafe: boolean;
  /** Null where another file acquires it. */
  acquire: { range: readonly [start: number, end: number]; text: string } | null;
  /** Where the rest of the lock is; null where all of it is here. */
  takenIn: { file: string; pattern: string } | null;
  releases: readonly (readonly [start: number, end: number])[];
  /** What the file calls these exports of the runtime once it has the imports. */
  releaseLease: string;
  /** Empty in plain JavaScript. */
  leaseType: string;
  /** Beside the calls: the imports, and constants that nothing reads any more. */
  edits: readonly { range: readonly [start: number, end: number]; text: string }[];
}
