/** WATCH belongs to a connection: where others use it as well, their EXEC ends it, and the DEL of A goes through after B took the lock. */
import { hasEffect, stepIndexOf, type LockContext } from '../explore/key-context.js';
import { readVariable } from '../interpreter/patterns.js';
import type { TraceEvent } from '../interpreter/run.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import { unwrapExpression } from '../syntax.js';

export function checkSharedWatch({
  baselineTrace,
  keyState,
  uses,
  report,
}: Pick<LockContext, 'baselineTrace' | 'keyState' | 'uses' | 'report'>): void {
  for (const use of uses) {
    const { command } = use;
    if (!hasEffect(use, 'delete') || command.name !== 'del') continue;
    const watch = baselineTrace.commands.find(
      (other) =>
        other.name === 'watch' &&
        other.number < command.number &&
        stepIndexOf(baselineTrace, other) === stepIndexOf(baselineTrace, command) &&
        other.args.some((key) => symbolicKeyOf(key) === keyState.symbolicKey),
    );
    const sent = watch && baselineTrace.events[watch.eventIndex];
    if (sent && isShared(sent)) report({ defect: 'sharedWatch', site: command.site, related: watch });
  }
}

/** Calls that bring a connection which nobody else has. */
const OWN = /^(?:duplicate|acquire|connect|getConnection|getResource|multi|pipeline)$/;

/** Is a command sent on a connection that is there for all requests? */
function isShared({ site, scope }: TraceEvent): boolean {
  const callee = site.type === 'CallExpression' ? unwrapExpression(site.callee) : site;
  const client = callee.type === 'MemberExpression' ? unwrapExpression(callee.object) : callee;
  if (client.type !== 'Identifier') return client.type === 'MemberExpression';
  if (!scope.declaringScope(client.name)?.parent) return true;
  const value = readVariable(client.name, scope);
  if (value.kind !== 'unknown' || value.origin === 'parameter') return false;
  return !OWN.test(value.name) && value.path.at(-1) !== 'new';
}
