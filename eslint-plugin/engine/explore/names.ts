/** Extracts the names around a command: its callers, its entry points and the parts of its key. */
import { identifiersIn } from '../interpreter/facts.ts';
import type { Activation } from '../interpreter/scope.ts';
import { leavesOf, type Value } from '../interpreter/values.ts';
import { canonicalName } from '../knowledge/command-aliases.ts';
import { isModelledCommand } from '../knowledge/commands.ts';
import { isForceFlag, isGenericName, isLockKeyName, isLockKeyPart } from '../knowledge/vocabulary.ts';
import { causes, type Command, type KeyState } from '../models/redis/server.ts';
import { functionName, isFunction, lastName, unwrapExpression, type Node, type TSESTree } from '../syntax.ts';
import { rootOf } from './call-stack.ts';
import type { Trace } from './trace.ts';

/** The names of the functions that a command runs in, from the inside out. */
export function callerNames({ activation }: Command): string[] {
  const names: string[] = [];
  for (let at: Activation | null = activation; at; at = logicalCaller(at)) {
    const name = at.fn && functionName(at.fn);
    if (name) names.push(name);
  }
  return names;
}

/** True for a function that is named after the command which it sends for any key: `del`, `expire`, `removeKey`. */
export const isPassThrough = (name = ''): boolean =>
  isGenericName(name) || isModelledCommand(canonicalName(name));

/** The names of the entries that ran. */
export const entryNames = ({ plan }: Trace): string[] =>
  plan.steps.flatMap((step) => ('entry' in step ? [step.entry.name] : []));

/** Drops the names that belong to another key. `saveWithLock` is named after the lock that it takes first, and not after what its work writes. */
export function selectOwnNames(
  names: readonly string[],
  own: Pick<KeyState, 'acquire'>,
  { commands }: Trace,
): string[] {
  const onKey = commands.filter(
    (command) => command === own.acquire || command.effects.some(({ keyState }) => keyState === own),
  );
  const takesOtherLock = (command: Command): boolean =>
    !onKey.includes(command) &&
    command.activation.fn !== own.acquire.activation.fn &&
    causes(command, 'acquire', 'refused') &&
    command.number <
      (onKey.find((use) => rootOf(use.activation) === rootOf(command.activation))?.number ?? 0);
  const foreign = new Set(commands.filter(takesOtherLock).flatMap(callerNames));
  return names.filter((name) => !foreign.has(name.slice(name.lastIndexOf('.') + 1)));
}

/** The caller; for a callback such as the `work` of `withLock(key, work)` or `withLock({ key, work })`, the function that passed it. */
function logicalCaller({ fn, caller }: Activation): Activation | null {
  let owner = caller;
  const isCallback = (value: Value): boolean => value.kind === 'function' && value.node === fn;
  const holdsCallback = (arg: Value): boolean =>
    arg.kind === 'object' && !arg.proto ? [...arg.properties.values()].some(isCallback) : isCallback(arg);
  for (let at = caller; at; at = at.caller) if (at.args.some(holdsCallback)) owner = at.caller;
  return owner;
}

/** The identifiers and strings that make up a key and its value. */
export const wordsOf = ({ key, value }: { readonly key: Value; readonly value?: Value }): string =>
  [...leavesOf(key), ...(value ? leavesOf(value) : [])]
    .map((leaf) => (leaf.kind === 'unknown' ? leaf.name : leaf.kind === 'constant' ? String(leaf.value) : ''))
    .join(' ');

/** True if the key argument is a variable such as `lockKey`, whatever it contains. */
export function isCalledLockKey({ name, site }: Command): boolean {
  const key = name !== 'eval' && name !== 'incr' && 'arguments' in site ? site.arguments[0] : null;
  return !!key && [...identifiersIn(key)].some((name) => isLockKeyName(name) && isLockKeyPart(name));
}

/** The `if (force) …` that a node stands in. */
export function findForceTest(node: Node): TSESTree.IfStatement | null {
  const { parent } = node;
  if (!parent || isFunction(node)) return null;
  const isForced =
    parent.type === 'IfStatement' &&
    parent.consequent === node &&
    isForceFlag(lastName(unwrapExpression(parent.test)));
  return isForced ? parent : findForceTest(parent);
}
