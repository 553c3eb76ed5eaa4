/** The errors of the project model. */
import type { Text } from '../support/text.ts';

export class ParseError extends Error {
  override readonly name = 'ParseError';
  readonly lineNumber: number | null;

  constructor(message: string, lineNumber: number | null) {
    super(message);
    this.lineNumber = lineNumber;
  }
}

/** Unwinds a request. Unlike other errors, it is never recorded as the failure of a file. */
export class Interruption extends Error {}

/** Returns the error of a failing computation, so that one file cannot end a run. */
export function attempt<T>(compute: () => T): T | Error {
  try {
    return compute();
  } catch (error) {
    if (error instanceof Interruption) throw error;
    return error instanceof Error ? error : new Error(String(error));
  }
}

/** Like `attempt`, for a caller that has no use for the error. */
export function attemptOr<T, Fallback>(fallback: Fallback, compute: () => T | Error): T | Fallback {
  const result = attempt(compute);
  return result instanceof Error ? fallback : result;
}

/** Returns the fallback after an error of one class, and lets all others pass. */
export function recoverFrom<T, Fallback>(
  expected: new (...args: never[]) => Error,
  fallback: Fallback,
  compute: () => T,
): T | Fallback {
  try {
    return compute();
  } catch (error) {
    if (error instanceof expected) return fallback;
    throw error;
  }
}

export class CancelledError extends Interruption {
  override readonly name = 'CancelledError';
}

/** An invalid `lockproof.config.json`. */
export class ConfigError extends Interruption {
  override readonly name = 'ConfigError';
  /** The message in both languages. */
  readonly text: Text;
  readonly path: string;
  /** The message without the path. */
  readonly mistake: Text;

  constructor(path: string, { en, zh }: Text) {
    super(`${path}: ${en}`);
    this.path = path;
    this.mistake = { en, zh };
    this.text = { en: this.message, zh: `${path}：${zh}` };
  }
}

/** The trees of a file would exhaust the heap, which would end the process. */
export class HeapError extends RangeError {
  constructor() {
    super('not enough memory; raise --max-old-space-size in NODE_OPTIONS');
  }
}
