/** Django's cache cannot compare and delete, but the django-redis backend has a lock. */
import { argumentsOf, closest } from '../../../frontends/syntax.ts';
import type { PreviewDraft } from '../../draft/index.ts';
import { freeName } from '../bindings.ts';
import { findDeclarationPoint } from '../carriers.ts';
import type { Dialect, Source } from '../dialect.ts';
import { insertBefore, replace } from '../edits.ts';
import { discardingStatement, inSameFunction, isNull, methodName, scopeOf, statementOf } from '../nodes.ts';
import { assertNoCleanUpAfter } from '../statements.ts';
import { readLock } from '../uses.ts';
import { classifyReceiver } from './client.ts';

/** True if django-redis is the only cache backend that the project names. */
function usesDjangoRedis({ file: { project } }: Source): boolean {
  const isNamed = (backend: string): boolean =>
    project.filesContaining(backend).some((path) => path.endsWith('.py'));
  return isNamed('django_redis.cache.RedisCache') && !isNamed('django.core.cache.backends');
}

export function useDjangoRedisLock(dialect: Dialect): PreviewDraft | null {
  const { acquires, actions, uses } = readLock(dialect);
  const [acquire, other] = acquires;
  if (!acquire || other || methodName(acquire.call) !== 'add') return null;
  if (classifyReceiver(acquire.client, dialect) !== 'djangoCache' || !usesDjangoRedis(dialect)) return null;
  // The lock stores a value that `cache.get` cannot decode.
  if (!uses.every(({ role }) => role === 'acquire' || role === 'release')) return null;
  const releases = actions.map(({ call }) => call);
  // The lock keeps its token per thread.
  if (!releases.every((call) => inSameFunction(call, acquire.call) && discardingStatement(call))) return null;
  const start = findDeclarationPoint([acquire.call], releases);
  const ttl = argumentsOf(acquire.call).length === 3 && acquire.args[1];
  if (start?.id !== statementOf(acquire.call).id || !ttl || isNull(ttl)) return null;
  for (const call of releases) assertNoCleanUpAfter(call, closest(call, ['finally_clause']), dialect);
  const lock = freeName(['lock', 'cache_lock'], [scopeOf(start)]);
  return {
    title: 'cacheLock',
    edits: [
      insertBefore(start, `${lock} = ${acquire.client.text}.lock(${acquire.key.text}, timeout=${ttl.text})`),
      replace(acquire.call, `${lock}.acquire(blocking=False)`),
      ...releases.map((call) => replace(call, `${lock}.release()`)),
    ],
    caveats: [{ change: 'stopsWhenLost' }],
  };
}
