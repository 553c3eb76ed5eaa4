/** A shutdown hook releases whichever request holds the lock in this process, so it needs that request's token. */
import { fileOf, isTypeScript, sourceOf, spanOf } from '../../../../semantic/sources.js';
import { statementOf } from '../../../../semantic/statements.js';
import { decline } from '../../../plan/draft.js';
import { insertBefore, lines, ifStatement } from '../../text/edits.js';
import { stringRef, type TokenPlan, type TokenRef } from '../token.js';
import { findDeclarationPlace, isFixedWithin } from '../../../../project/description/sites/instance.js';
import { evaluateAt, isAcquire, type Site } from '../../../../project/description/sites/index.js';
import { insertAfterSuccess } from '../write/held.js';

/**
 * Keeps the holder's token in a variable of the module, from each successful acquire to its release. Only the hook reads it; each
 * request still releases with its own token.
 */
export function trackHeldToken(plan: TokenPlan, hook: Site, supplied: ReadonlyMap<Site, TokenRef>): TokenRef {
  const { ast: program } = sourceOf(hook.call);
  const requests = [...supplied].filter(([{ partners }]) => partners.length > 0);
  const isApart = requests.some(([{ call }]) => fileOf(call) !== fileOf(hook.call));
  const place = findDeclarationPlace(program);
  if (isApart || !place || !isFixedWithin(evaluateAt(hook, hook.use.key), program))
    decline('shutdownRelease', hook.call);
  const name = plan.names.declare(program, 'heldToken');
  const type = isTypeScript(program) ? ': string | null' : '';
  plan.edits.push(insertBefore(place, lines(`let ${name}${type} = null;`, '')));
  for (const [site, { text }] of requests) {
    if (site.use.role !== 'release' && !isAcquire(site)) continue;
    const statement = statementOf(site.call);
    const [edit] = isAcquire(site)
      ? insertAfterSuccess(site.call, `${name} = ${text};`)
      : statement
        ? [insertBefore(statement, ifStatement(statement, `${name} === ${text}`, `${name} = null;`))]
        : [];
    plan.edits.push(edit ?? decline('shutdownRelease', hook.call));
  }
  plan.caveats.push({ change: 'shutdownKeepsLock', at: spanOf(hook.call) });
  return stringRef(name, true);
}
