/** The lock that redis-py brings, and django-redis for Django's cache, which can't compare by itself. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit, Repair } from '../../../fixes/repair.js';
import type { FixEmitter } from '../../repairs/hand.js';
import { partsOfLock } from '../../repairs/parts.js';
import { commonStatement, freeName, indentAt, put } from '../../repairs/places.js';
import { argumentsOf, closest } from '../../syntax.js';
import type { FixContext } from '../../traits.js';
import { CACHE, CACHE_SECONDS, COMMANDS } from '../clients.js';
import { argumentFor } from '../commands.js';
import { isRedisClient } from './client.js';

const NAMES = ['lock', 'own_lock', 'cache_lock'];

/** For a lock that one function takes and gives back. */
export function useClientLock(root: Syntax, wrong: FixContext, hand: FixEmitter): Repair[] {
  const parts = partsOfLock(root, wrong, hand);
  const { takings = [], blind = [] } = parts ?? {};
  const calls = [...takings, ...blind].map(({ call }) => call);
  const [first] = takings;
  const start = commonStatement(calls, hand.blocks);
  const fn = first && closest(first.call, hand.functions);
  if (!first || !start || !calls.every((call) => closest(call, hand.functions)?.id === fn?.id)) return [];
  if (blind.length === 0 || blind.some(({ does }) => does !== 'deletes')) return [];
  const name = freeName(NAMES, fn ?? root);
  const { client, key, call } = first;
  const isDjangoRedis = CACHE.test(client.text) && /^(?:from|import) django_redis\b/m.test(root.text);
  if (!isDjangoRedis && !isRedisClient(client)) return [];
  const ttl =
    argumentFor('ex', COMMANDS.get('add')?.params ?? [], argumentsOf(call))?.text ?? String(CACHE_SECONDS);
  if (name === undefined || ttl === 'None') return [];
  const made = `${name} = ${client.text}.lock(${key.text}, timeout=${ttl})\n${indentAt(start)}`;
  const edits: Edit[] = [
    { range: [start.startIndex, start.startIndex], text: made },
    ...takings.map((taking) => put(taking.call, `${name}.acquire(blocking=False)`)),
    ...blind.map((sent) => put(sent.call, `${name}.release()`)),
  ];
  return [
    { title: CACHE.test(client.text) ? 'cacheLock' : 'clientLock', edits, safe: false, runtimeFound: true },
  ];
}
