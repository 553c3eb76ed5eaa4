/** Recognises the releases that run when the process stops. */
import { tracked } from 'lockproof-engine/caches';
import { functionName } from 'lockproof-engine/syntax';
import { isShutdownName, words } from 'lockproof-engine/vocabulary';
import type { Locks } from '../../../locks/index.ts';
import { addTo } from '../../../support/groups.ts';
import { functionsAround, stringValue } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import type { Invocation } from '../../../semantic/syntax/functions.ts';
import { placeOf } from '../../../semantic/syntax/place.ts';
import { FILE } from '../../../semantic/reach.ts';
import { callersOf, referencesTo } from '../../../semantic/resolution/references.ts';
import { evaluateString } from '../../../semantic/strings/evaluate.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import type { OpenFile } from '../../interfaces.ts';
import { withCallers, type Site } from './index.ts';
import { isLoopItem } from './same-key.ts';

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

/** The call stacks of a file's commands, by each call on them. */
const indexStacks = tracked(({ commands }: Locks) => {
  const stacks = new Map<Node, (readonly Node[])[]>();
  for (const { command } of commands)
    for (const call of command.callStack) addTo(stacks, call, command.callStack);
  return stacks;
});

/** True if a shutdown hook of the command's own file sends it: in a run, or for each key of a list, which a run may find empty. */
export function isSentAtShutdown(file: OpenFile, command: Node): boolean {
  const stacks = indexStacks(file.locks()).get(command) ?? [];
  const [fn] = file.language ? [] : functionsAround(command);
  const isForEachKey = (call: Invocation): boolean =>
    call.arguments.length === 1 && call.arguments.every((key) => evaluateString(key).some(isLoopItem));
  return [...stacks.flat(), ...(fn ? callersOf(fn, FILE).calls.filter(isForEachKey) : [])].some(
    (call) =>
      placeOf(call).names.some((name) => isShutdownName(name) || SHUTDOWN_METHODS.has(name)) ||
      functionsAround(call).some(isRegisteredForShutdown),
  );
}
