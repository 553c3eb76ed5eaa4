/** Packages that take a promise or a function, and give its outcome back. */

/**
 * - `value`: the outcome as it is
 * - `pair`: `[null, value]` or `[error, …]`
 * - `settlement`: an object as in the result of `Promise.allSettled`
 */
export type ResultShape = 'pair' | 'settlement' | 'value';

interface ResultWrapper {
  readonly packages: RegExp;
  /** Absent if the package has one function. */
  readonly names?: readonly string[];
  readonly shape: ResultShape;
}

const RESULT_WRAPPERS: readonly ResultWrapper[] = [
  { packages: /^(?:await-to-js|try-to-catch)$/, shape: 'pair' },
  { packages: /^@trigger\.dev\/(?:core|sdk)(?:\/|$)/, names: ['tryCatch'], shape: 'pair' },
  { packages: /^es-toolkit(?:\/util)?$/, names: ['attemptAsync'], shape: 'pair' },
  { packages: /^p-reflect$/, names: ['default', 'pReflect'], shape: 'settlement' },
  { packages: /^(?:async-retry|exponential-backoff|p-limit|p-retry|promise-retry)$/, shape: 'value' },
  { packages: /^@opentelemetry\/api$/, names: ['startActiveSpan', 'with'], shape: 'value' },
  { packages: /^@sentry\//, names: ['startSpan', 'withScope'], shape: 'value' },
  { packages: /^dd-trace$/, names: ['trace'], shape: 'value' },
];

export const resultShapeOf = (module: string | null, name: string): ResultShape | undefined =>
  module === null
    ? undefined
    : RESULT_WRAPPERS.find(({ packages, names }) => packages.test(module) && (names?.includes(name) ?? true))
        ?.shape;

/** Heuristic: where a wrapper without a row puts the error, as in `[error, value]` and `{ error, data }`. */
export const isErrorSlot = (name: string): boolean => /^(?:0|err|error|reason)$/.test(name);

/** Heuristic: where such a wrapper puts the value. */
export const isValueSlot = (name: string): boolean => /^(?:1|data|result|value)$/.test(name);
