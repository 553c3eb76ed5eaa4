/** Handles what other code throws. */

/** Returns null in place of an exception, for work whose failure is expected and needs no report. */
export function tryOrNull<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch {
    return null;
  }
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
