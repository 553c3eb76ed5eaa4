/** Reports WATCH on a shared connection: another request's EXEC cancels it, so the DEL can remove B's lock. */
import { commandsOfStep } from '../../explore/trace-queries.ts';
import { readVariable } from '../../interpreter/patterns.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { commandsWith } from '../../lock/uses.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import { unwrapExpression } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';

export function checkSharedWatch({ baselineTrace, keyState, uses, report }: KeyContext): void {
  for (const command of commandsWith(uses, 'delete').filter(({ name }) => name === 'del')) {
    const watch = commandsOfStep(baselineTrace, command)
      .filter(({ name, number }) => name === 'watch' && number < command.number)
      .find(({ args }) => args.some((key) => symbolicKeyOf(key) === keyState.symbolicKey));
    // Devvit's `watch` returns a transaction, which no other request has.
    if (watch?.reply && watch.reply === command.receiver) continue;
    const sent = watch && baselineTrace.events[watch.eventIndex];
    if (sent && isShared(sent)) report({ defect: 'sharedWatch', site: command.site, related: watch });
  }
}

/** Methods that return a dedicated connection. */
const DEDICATED_CONNECTION = /^(?:duplicate|acquire|connect|getConnection|getResource|multi|pipeline)$/;

/** True if the command uses a connection that all requests share. */
function isShared({ site, scope }: TraceEvent): boolean {
  const callee = site.type === 'CallExpression' ? unwrapExpression(site.callee) : site;
  const client = callee.type === 'MemberExpression' ? unwrapExpression(callee.object) : callee;
  if (client.type !== 'Identifier') return client.type === 'MemberExpression';
  if (!scope.declaringScope(client.name)?.parent) return true;
  const value = readVariable(client.name, scope);
  if (value.kind !== 'unknown' || value.origin === 'parameter') return false;
  return !DEDICATED_CONNECTION.test(value.name) && value.path.at(-1) !== 'new';
}
