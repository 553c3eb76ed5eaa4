/** Withholds the pass from a lock whose commands no single client accepts. With a known client, a rule names the wrong one. */
import { localSite } from '../../explore/sites.ts';
import type { Command } from '../../models/redis/server.ts';
import { calledName } from '../../syntax.ts';
import type { LockContext } from '../context.ts';

export function checkMixedDialects({ keyState, uses, baselineTrace, restOn }: LockContext): void {
  const { acquire } = keyState;
  if (acquire.client !== null || acquire.library !== null || baselineTrace.context.hasThreads) return;
  const dialect = dialectOf(acquire);
  const other = uses.find(({ command }) => ![null, dialect].includes(dialectOf(command)));
  if (dialect && other) restOn('mixedDialects', localSite(other.command));
}

/** How a SET passes its NX, an EVAL its keys, or a DELEX its condition. Null for any other call. */
function dialectOf({ site, written }: Command): 'options' | 'words' | null {
  const method = site.type === 'CallExpression' ? calledName(site) : '';
  const given = method === 'set' ? written[2] : /^(?:eval|delex)$/i.test(method) ? written[1] : undefined;
  return given?.kind === 'object' ? 'options' : given?.kind === 'constant' ? 'words' : null;
}
