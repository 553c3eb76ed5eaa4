/**
 * A wrong lock with a safe fix. Each program defines `job`, which takes a client, an id and the work, and holds
 * `lock:<id>` for a minute, so that one driver per language can run them all.
 */
export interface Program {
  readonly name: string;
  readonly source: string;
  /** A part of the fixed source. */
  readonly fixed: string;
  /** True if the race needs an expiry between GET and DEL, which the driver does not arrange. */
  readonly hasNarrowRace?: boolean;
  /** Set if failing work skips the release. That finding stays after the fix. */
  readonly lacksFinally?: true;
}
