/** Heuristics that rule out receivers which share method names with a Redis client. */
import type { Unknown, Value } from '../../interpreter/values.ts';
import { isOtherStore, suggestsOtherReceiver } from '../../knowledge/clients.ts';
import { isClientName } from '../../knowledge/vocabulary.ts';
import { receiverName, type Node } from '../../syntax.ts';
import { calleePath } from '../platform.ts';
import { packageOf } from './begin.ts';

const NOT_A_KEY: ReadonlySet<Value['kind']> = new Set(['class', 'collection', 'function', 'object']);

/** True if the origin of a method, or the form of its arguments, shows that it belongs to another store. */
export function isOfOtherStore(name: string, callee: Value, [key, value]: readonly Value[]): boolean {
  // Deno KV spells a key as a list. A Redis client takes a list only in place of all arguments, or of several keys.
  if (key?.kind === 'list' && (name === 'set' ? !!value : name === 'get' && key.items.length > 1))
    return true;
  return callee.kind === 'unknown' && isOtherStore(callee.module ?? callee.path[0] ?? '');
}

export function isOtherReceiver(
  self: Value | null,
  method: string,
  args: readonly Value[],
  site: Node,
): boolean {
  const [key] = args;
  if (!key || NOT_A_KEY.has(key.kind)) return true;
  // `api.get('/orders', handler)`
  if (key.kind === 'constant' && String(key.value).startsWith('/')) return true;
  // In Egg, `app.redis.get('orders')` selects one of several clients.
  if (self?.kind === 'promise' && self.value.kind === 'unknown' && self.value.name === 'get') return false;
  if (self?.kind !== 'unknown') return self !== null && packageOf(self) === null;
  if (key.kind === 'list' && method === 'delete' && /kv$/i.test(self.name)) return true;
  if (self.module === 'config' || self.module === 'nconf') return true;
  if (suggestsOtherReceiver(self.name) || suggestsOtherReceiver(constructorOf(self))) return true;
  // `c.get('user')` is Hono's context, but `c` may also name a client.
  if (self.name === 'c' && key.kind === 'constant') return true;
  // `env.CACHE.delete(key)`: a binding of Cloudflare
  if (method === 'delete' && /\benv\.\w+$/.test(calleePath(self, self.name))) return true;
  // No client has a `has`, and a wrapper's would be awaited.
  if (method === 'has' && isUsedAtOnce(site)) return true;
  const written = receiverName(site);
  const isLikeMap = /^(?:delete|remove|has)$/.test(method) || isUsedLikeMap(self, method, args, site);
  return isLikeMap && !isClientName(`${self.id} ${written}`);
}

/** True for `tokens.set(key, token)` and `tokens.get(key)` on a global or an import that was not read, if nothing waits for a reply. */
const isUsedLikeMap = (self: Unknown, method: string, args: readonly Value[], site: Node): boolean =>
  (self.origin === 'import' || self.origin === 'global') &&
  packageOf(self) === null &&
  args.length === (method === 'get' ? 1 : method === 'set' ? 2 : 0) &&
  site.type === 'CallExpression' &&
  site.arguments.length === args.length &&
  isUsedAtOnce(site);

const SYNCHRONOUS_USES: ReadonlySet<string | undefined> = new Set([
  'BinaryExpression',
  'ExpressionStatement',
  'IfStatement',
  'UnaryExpression',
  'VariableDeclarator',
]);

function isUsedAtOnce(value: Node): boolean {
  const { parent } = value;
  if (parent?.type === 'ConditionalExpression') return parent.test === value;
  return parent?.type === 'LogicalExpression' ? isUsedAtOnce(parent) : SYNCHRONOUS_USES.has(parent?.type);
}

const constructorOf = ({ path }: Unknown): string => (path.at(-1) === 'new' ? (path.at(-2) ?? '') : '');
