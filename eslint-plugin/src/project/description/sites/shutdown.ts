/** Recognises the releases that run when the process stops. */
import { functionName } from 'lockproof-engine/syntax';
import { words } from 'lockproof-engine/vocabulary';
import { functionsAround, stringValue } from '../../../semantic/ast.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { referencesTo } from '../../../semantic/references.js';
import type { FunctionNode, Node } from '../../../support/types.js';
import { withCallers, type Site } from './index.js';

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
