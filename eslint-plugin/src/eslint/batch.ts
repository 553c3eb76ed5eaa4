/** Tells a run over many files from the single requests of an editor. ESLint does not tell a plugin which it is. */
import { REVALIDATE_MS } from '../workspace/json.ts';

/** Comparing a large repository with the disk takes as long as linting dozens of files. */
const BATCH_POLL_MS = 60_000;
const MIN_BATCH_FILES = 20;

export class Batch {
  private readonly paths = new Set<string>();
  private lintedAt = 0;

  /** Returns how old the view of the disk may be for this file. A pause, or a file that comes again, ends the batch. */
  add(path: string): number {
    const now = performance.now();
    if (now - this.lintedAt > REVALIDATE_MS || this.paths.has(path)) this.paths.clear();
    this.lintedAt = now;
    return this.paths.add(path).size > MIN_BATCH_FILES ? BATCH_POLL_MS : REVALIDATE_MS;
  }
}
