/** A shutdown hook releases whichever request holds the lock in this process, so it needs that request's token. */
import { functionName } from 'lockproof-engine/syntax';
import { words } from 'lockproof-engine/vocabulary';
import { functionsAround, stringValue } from '../../../../semantic/ast.js';
import { qualifiedNameOf } from '../../../../semantic/built-ins.js';
import { referencesTo } from '../../../../semantic/references.js';
import { fileOf, isTypeScript, sourceOf, spanOf } from '../../../../semantic/sources.js';
import type { FunctionNode, Node } from '../../../../support/types.js';
import { decline } from '../../../plan/draft.js';
import { insertBefore, lines, statementOf } from '../../text/edits.js';
import { insertAfterSuccess } from '../held.js';
import { stringRef, type TokenPlan, type TokenRef } from '../token.js';
import { findDeclarationPlace, isFixedWithin } from './instance.js';
import { evaluateAt, isAcquire, withCallers, type Site } from './sites.js';

/** The methods that NestJS calls when the application stops. */
const SHUTDOWN_METHODS = new Set(['beforeApplicationShutdown', 'onApplicationShutdown', 'onModuleDestroy']);
const PROCESS_LISTENERS = new Set(['process.addListener', 'process.on', 'process.once']);

function isRegisteredForShutdown({ parent }: Node): boolean {
  if (parent?.type !== 'CallExpression') return false;
  const event = stringValue(parent.arguments[0]);
  // Fastify has `addHook('onClose', …)`.
  return (
    event === 'onClose' ||
    (PROCESS_LISTENERS.has(qualifiedNameOf(parent.callee) ?? '') && event !== 'message')
  );
}

const runsAtShutdown = (fn: FunctionNode): boolean =>
  SHUTDOWN_METHODS.has(functionName(fn) ?? '') || [fn, ...referencesTo(fn)].some(isRegisteredForShutdown);

/** The functions that lead to a release, with those around a callback. */
const listReleasers = (site: Site): FunctionNode[] =>
  site.use.role === 'release'
    ? withCallers(site).flatMap(({ call }) => functionsAround(call).slice(0, 2))
    : [];

export const isShutdownHook = (site: Site): boolean => listReleasers(site).some(runsAtShutdown);

/** Heuristic. It keeps a fix from treating the release as a forced one. */
const isStopName = words(
  '^(?:stop|close|shut ?down|graceful|dispose|destroy|tear ?down|clean ?up|exit|quit)',
);

export const mayBeShutdownHook = (site: Site): boolean =>
  listReleasers(site).some((fn) => isStopName(functionName(fn))) || isShutdownHook(site);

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
        ? [insertBefore(statement, `if (${name} === ${text}) ${name} = null;`)]
        : [];
    plan.edits.push(edit ?? decline('shutdownRelease', hook.call));
  }
  plan.caveats.push({ change: 'shutdownKeepsLock', at: spanOf(hook.call) });
  return stringRef(name, true);
}
