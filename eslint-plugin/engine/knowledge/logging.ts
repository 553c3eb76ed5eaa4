/** Heuristic: the names of loggers and their methods. */

const LEVEL = /^(?:log|trace|debug|verbose|info|warn(?:ing)?|error|fatal)$/i;

/** Loggers, and metrics and tracing clients. */
const REPORTER =
  /(?:^|[.#])(?:console|_?log|_?logger|logging|winston|pino|sentry|metrics?|statsd|telemetry|tracer|span|debug|newrelic|prometheus)(?:\.|$)|\.(?:captureException|captureMessage|inc|observe|increment|addBreadcrumb|setAttribute)$/i;

export const isLogMethod = (name: string): boolean => LEVEL.test(name);

/** True for a qualified name such as `this.logger.warn` or `metrics.inc`, whose call never affects control flow. */
export function isReportingPath(path: string): boolean {
  const dot = path.lastIndexOf('.');
  return REPORTER.test(path) || (dot >= 0 && isLogMethod(path.slice(dot + 1)));
}
