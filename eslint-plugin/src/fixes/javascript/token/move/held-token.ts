/**
 * A shutdown hook releases whichever request holds the lock in this process, so it needs that request's token. A variable of the module
 * keeps it from each successful acquire to its release. Only the hook reads that; each request still releases with its own token.
 */
import { evaluateAt, isAcquire, type Site } from '../../../../project/description/sites/index.js';
import { findDeclarationPlace, isFixedWithin } from '../../../../project/description/sites/instance.js';
import { fileOf, isTypeScript, sourceOf, spanOf } from '../../../../semantic/sources.js';
import { statementOf } from '../../../../semantic/statements.js';
import type { Node } from '../../../../support/types.js';
import { decline } from '../../../plan/draft.js';
import { ifStatement, insertBefore, lines } from '../../text/edits.js';
import { findSuccessBranch } from '../../command/match/held.js';
import type { TokenPlan } from '../plan.js';
import { insertAfterSuccess } from '../../command/write/held.js';
import type { NameToken, TokenSource } from './match.js';

export interface HeldToken {
  readonly kind: 'held';
  readonly hook: Node;
  /** The statement above which the variable is declared. */
  readonly place: Node;
  /** Each acquire and release of a request, with its statement and its token. */
  readonly updates: readonly { readonly site: Site; readonly statement: Node; readonly from: TokenSource }[];
}

export function matchHeldToken(hook: Site, requests: ReadonlyMap<Site, TokenSource>): HeldToken {
  const { ast: program } = sourceOf(hook.call);
  const place = findDeclarationPlace(program);
  const isApart = [...requests.keys()].some(({ call }) => fileOf(call) !== fileOf(hook.call));
  if (isApart || !place || !isFixedWithin(evaluateAt(hook, hook.use.key), program))
    decline('shutdownRelease', hook.call);
  const updates = [...requests]
    .filter(([site]) => isAcquire(site) || site.use.role === 'release')
    .map(([site, from]) => {
      const statement = isAcquire(site) ? findSuccessBranch(site.call)?.statement : statementOf(site.call);
      return { site, from, statement: statement ?? decline('shutdownRelease', hook.call) };
    });
  return { kind: 'held', hook: hook.call, place, updates };
}

/** Returns the name of the variable. */
export function writeHeldToken(
  plan: TokenPlan,
  { hook, place, updates }: HeldToken,
  nameToken: NameToken,
): string {
  const name = plan.names.declare(sourceOf(hook).ast, 'heldToken');
  const type = isTypeScript(hook) ? ': string | null' : '';
  plan.edits.push(insertBefore(place, lines(`let ${name}${type} = null;`, '')));
  for (const { site, statement, from } of updates) {
    const token = nameToken(from);
    plan.edits.push(
      ...(isAcquire(site)
        ? insertAfterSuccess(site.call, `${name} = ${token};`)
        : [insertBefore(statement, ifStatement(statement, `${name} === ${token}`, `${name} = null;`))]),
    );
  }
  plan.caveats.push({ change: 'shutdownKeepsLock', at: spanOf(hook) });
  return name;
}
