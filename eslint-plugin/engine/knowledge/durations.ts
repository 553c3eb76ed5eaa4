/** The units of a TTL, and the options that limit a wait. */

/** `THIRTY_SECONDS` names a duration, not a unit. */
const NOT_AFTER_NUMBER = String.raw`(?:^|(?<!\d|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|teen|ty|few|several)_)`;

/** Each with its length in milliseconds. */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/(?:^|_)(?:ms|msecs?|millis|milli_?seconds?)$/i, 1],
  [new RegExp(`${NOT_AFTER_NUMBER}(?:secs?|seconds)$|_s$`, 'i'), 1000],
  [new RegExp(`${NOT_AFTER_NUMBER}(?:mins|minutes)$`, 'i'), 60_000],
  [new RegExp(`${NOT_AFTER_NUMBER}(?:hrs|hours)$`, 'i'), 3_600_000],
];

/** Heuristic: the length in milliseconds of the unit that a name such as `ttlMs` or `RETRY_MINUTES` ends in. */
export function unitInName(name: string): number | undefined {
  const words = name.replaceAll(/(?<=[a-z\d])(?=[A-Z])/g, '_');
  return UNITS.find(([pattern]) => pattern.test(words))?.[1];
}

/** The length of a TTL's unit, by the option of SET that has that unit. */
export const MS_PER_UNIT: Readonly<Record<string, number>> = { EX: 1000, PX: 1 };

/** The SDKs in which `create` is the request itself, and `timeout` always its limit. */
export const REQUEST_SDKS: ReadonlySet<string | null> = new Set([
  '@anthropic-ai/sdk',
  'groq-sdk',
  'openai',
  'stripe',
]);
