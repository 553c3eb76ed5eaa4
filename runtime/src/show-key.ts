/** Keys as messages show them. A key may hold a secret, such as a refresh token or a session id, and messages end up in logs. */

/** The text between separators. Hyphens, underscores and dots are none, because tokens contain them. */
const SEGMENT = /[^:/|{},\s]+/g;
/** A segment up to this length is taken for an id, such as the number of an order. */
const LONGEST_ID = 8;
const LOWER_CASE_WORDS = /^[a-z]{1,15}(?:[-_.]+[a-z]{1,15})*$/;
/** Such as `sendInvoice` or `order-10086`. A longer segment of that shape could be random. */
const SHORT_NAME = /^(?=.{1,15}$)[A-Z]?[a-z]{2,}(?:[-_.A-Z][a-z]{2,})*[-_.]?\d{0,6}$/;
/** The words before a secret, such as `sk_live_`. The start of a UUID is no word. */
const LEADING_WORDS = /^(?:(?![a-f]{8}-)[a-z]{2,15}[-_.])*/;

function showSegment(segment: string): string {
  if (segment.length <= LONGEST_ID || LOWER_CASE_WORDS.test(segment) || SHORT_NAME.test(segment))
    return segment;
  return `${LEADING_WORDS.exec(segment)?.[0] ?? ''}*`;
}

/** Replaces each segment that could be a secret with `*`. */
export const showKey = (key: string): string => key.replace(SEGMENT, showSegment);

/** Hides the same segments in a text that may quote the key, such as a reply of Redis. */
export function hideKeyIn(text: string, key: string): string {
  for (const [segment] of key.matchAll(SEGMENT)) text = text.replaceAll(segment, () => showSegment(segment));
  return text;
}
