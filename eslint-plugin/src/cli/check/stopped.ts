/** A run that a signal ends before its summary still has to name the files that it has changed. */
import { writeSync } from 'node:fs';
import { tryOrNull } from '../shared/errors.ts';
import { relativePath } from '../shared/paths.ts';
import { singleLine } from '../shared/terminal.ts';
import type { Session } from './progress.ts';

/** Bypasses the terminal, which is muted once the process is ending. */
export function sayWritten(paths: readonly string[], { texts }: Session): void {
  const text = texts.check.stoppedAfterWriting(paths.map((path) => singleLine(relativePath(path))));
  tryOrNull(() => writeSync(process.stderr.fd, `lockproof: ${text}\n`));
}
