/** The packages that log, and as a heuristic the names of loggers and their methods. */

const LEVEL = /^(?:log|trace|debug|verbose|info|warn(?:ing)?|error|fatal)$/i;

/** Loggers, and metrics and tracing clients. */
const REPORTER =
  /(?:^|[.#]|^@[\w-]+\/)(?:console|_?log|_?logger|logging|winston|pino|sentry|metrics?|statsd|telemetry|tracer|span|debug|newrelic|prometheus)(?:\.|$)|\.(?:captureException|captureMessage|emitWarning|inc|observe|increment|addBreadcrumb|setAttribute)$/i;

export const isLogMethod = (name: string): boolean => LEVEL.test(name);

/** True for a qualified name such as `this.logger.warn` or `metrics.inc`, whose call never affects control flow. */
export function isReportingPath(path: string): boolean {
  const dot = path.lastIndexOf('.');
  return REPORTER.test(path) || (dot >= 0 && isLogMethod(path.slice(dot + 1)));
}

/** Packages that only format or record what they are given. */
const LOG_PACKAGES =
  /^(?:(?:nestjs-)?pino(?:-http)?|(?:nest-)?winston|bunyan|log4js|loglevel|loglayer|consola|debug|signale|tslog|roarr|npmlog|electron-log|chalk|kleur|picocolors|prom-client|hot-shots|dd-trace|newrelic|@(?:sentry|logtail|logtape|opentelemetry)\/.+|@aws-lambda-powertools\/logger)(?:\/|$)/;

/** Frameworks that bring a logger among other things. */
const FRAMEWORKS =
  /^(?:@nestjs\/common|fastify|egg|moleculer|probot|firebase-functions|@(?:midwayjs|adonisjs|medusajs|strapi|trigger\.dev|temporalio)\/.+)(?:\/|$)/;

/** True if this method of a package's object only logs. */
export const isLogApi = (packageName: string, method: string): boolean =>
  LOG_PACKAGES.test(packageName) || (FRAMEWORKS.test(packageName) && isLogMethod(method));

const NON_THROWING =
  /sleep|wait|delay|pause|metric|warn|print|(?:^|\.)(?:inc(?:r|rement)?|info|debug|json|send(?:Status)?|status|end|write|emit|cb|callback|next|done|resolve|reject)$/i;

/** Heuristic: true for the name of a call that waits, counts, logs or responds, and so does not throw because of what it is told. */
export const returnsNormally = (path: string): boolean => NON_THROWING.test(path);
