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
