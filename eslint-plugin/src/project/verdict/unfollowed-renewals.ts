/**
 * Finds a renewal that no run has followed, as behind the injected `context.startHeartbeat(key, token)`. Nothing then shows that a lost lock
 * stops the work, so the lock cannot pass.
 */
import { listUnreadRecipients } from 'lockproof-engine';
import { analyzeScript, effectName } from 'lockproof-engine/lua';
import { functionName, isFunction } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import type { RedisCommand } from '../../semantic/redis/commands.ts';
import { targetOf, valuesOf } from '../../semantic/resolution/definitions.ts';
import { targetsOf } from '../../semantic/resolution/targets.ts';
import {
  commandsIn,
  findFile,
  nodesIn,
  nodesOfType,
  searchPrograms,
  trySearch,
} from '../../semantic/sources.ts';
import { calleeName } from '../../semantic/syntax/ast.ts';
import { inputOf } from '../../semantic/syntax/inputs.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { matching } from '../../workspace/text-facts.ts';

/** The unread calls that are given the lock, and may run a function of the project that renews a key. */
export function listUnfollowedRenewals({ acquire, commands, isRenewed }: FileLock): Node[] {
  const file = acquire && findFile(acquire.call);
  if (!file?.settings.imports || file.traits.language || isRenewed) return [];
  const recipients = commands.flatMap(({ command, effect: { keyState }, trace }) =>
    keyState?.acquire === command ? listUnreadRecipients(trace, keyState) : [],
  );
  return [...new Set(recipients)].filter(
    (call) => call.type === 'CallExpression' && trySearch(() => listCallees(call).some((fn) => renews(fn))),
  );
}

const MENTIONS_RENEWAL = matching(/expire/i);

/** A callee that cannot be resolved may be any function of its name. Only a file that mentions a renewal is searched for one. */
function listCallees(call: CallExpression): readonly Node[] {
  const name = calleeName(call);
  if (name === null || valuesOf(call.callee).some(({ kind }) => kind === 'package')) return [];
  const { functions, gap } = targetsOf(call);
  const namesakes = (gap ? searchPrograms(call, name, MENTIONS_RENEWAL) : [])
    .flatMap(nodesIn)
    .filter((node) => isFunction(node) && functionName(node) === name);
  return [...functions, ...namesakes];
}

/** How many functions may lie between a heartbeat and its command. */
const MAX_DEPTH = 3;

function renews(fn: Node, depth = MAX_DEPTH): boolean {
  if (commandsIn(fn).some(isRenewal)) return true;
  const callees =
    depth > 0 ? nodesOfType(fn, 'CallExpression').flatMap(({ callee }) => targetOf(callee) ?? []) : [];
  return callees.some((callee) => renews(callee, depth - 1));
}

/** An EXPIRE of a key that its function has built is that of other data. */
function isRenewal({ op, keys: [key], script }: RedisCommand): boolean {
  if (op === 'renewHelper') return true;
  if (!script) return op === 'expire' && !!key && !!inputOf(key);
  return analyzeScript(script.text).effects.some(
    (effect) => effectName(effect) === 'extends' && effect.guard !== 'unguarded',
  );
}
