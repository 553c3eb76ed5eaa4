/** Models `fetch` calls to the Upstash REST API (https://upstash.com/docs/redis/features/restapi). */
import { splitText } from '../../interpreter/built-in/substrings.ts';
import { fulfilled } from '../../interpreter/promises.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import {
  concat,
  constant,
  leavesOf,
  listOf,
  nativeFunction,
  plainObject,
  TRUE,
  unknown,
  type Value,
} from '../../interpreter/values.ts';

/** The client whose reply format the API has. */
export const REST_CLIENT = unknown('redis over HTTP', 'import', { module: '@upstash/redis' });

/** Extracts a command such as `['SET', key, value, 'NX']`; null if the call does not go to Redis. */
export function readRest({ name, args: [url, options] }: ExternalCall): readonly Value[] | null {
  if (name !== 'fetch' || !url || !leadsToRedis(url)) return null;
  const body = options?.kind === 'object' ? options.properties.get('body') : undefined;
  if (!body) return url.kind === 'template' ? wordsOf(url.parts.slice(1)) : null;
  const [command] = body.kind === 'unknown' && body.name === 'JSON.stringify' ? body.from : [parseBody(body)];
  return command?.kind === 'list' ? command.items : null;
}

/** A body without symbolic parts has already become text. */
function parseBody(body: Value): Value {
  const toValue = (parsed: unknown): Value =>
    Array.isArray(parsed) ? listOf(body.id, parsed.map(toValue)) : constant(String(parsed));
  try {
    return body.kind === 'constant' ? toValue(JSON.parse(String(body.value))) : body;
  } catch {
    return body;
  }
}

const leadsToRedis = (url: Value): boolean =>
  leavesOf(url).some((leaf) => leaf.kind === 'unknown' && /redis|upstash|kv_rest/i.test(leaf.id));

/** `/set/key/value?NX=true&EX=60` */
const wordsOf = (parts: readonly Value[]): Value[] =>
  splitText(parts, /[/?&=]/)
    .map((word) => word.filter(({ id }) => id !== '""').map(decoded))
    .filter(([first]) => first && first.id !== '"true"')
    .map(concat);

/** `encodeURIComponent(key)` means `key`. */
const decoded = (value: Value): Value =>
  value.kind === 'unknown' && value.name === 'encodeURIComponent' ? (value.from[0] ?? value) : value;

/** The commands of a request to `/pipeline` or `/multi-exec`; null for a single command. */
export const splitPipeline = (words: readonly Value[]): Value[][] | null =>
  words.length > 0 && words.every((word) => word.kind === 'list') ? words.map(({ items }) => items) : null;

/** A response whose `json()` resolves to `{ result }`, or for a pipeline to a list of those. */
export function responseWith(reply: Value | Value[], { scope, site }: ExternalCall): Value {
  const id = scope.activation.idAt(site);
  const wrap = (result: Value, index = 0): Value => plainObject(`body ${index}:${id}`, [['result', result]]);
  const body = Array.isArray(reply) ? listOf(`body:${id}`, reply.map(wrap)) : wrap(reply);
  const response = plainObject(`response:${id}`, [
    ['ok', TRUE],
    ['status', constant(200)],
    ['json', nativeFunction(`json:${id}`, () => fulfilled(`json:${id}`, body))],
  ]);
  return fulfilled(id, response);
}
