/** What request A does to a key that B holds. */
import { initialValue, meetsCompetitor, shareKey, wasRefused } from '../explore/commands.ts';
import { findForceTest, wordsOf } from '../explore/names.ts';
import { commandsOfStep } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { isParameter } from '../interpreter/values.ts';
import { isForceFlag } from '../knowledge/vocabulary.ts';
import { someInput } from '../models/databases/queries.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { contains } from '../syntax.ts';
import { isTakeoverOnRequest } from './takeovers.ts';
import { hasEffect, listUses, type KeyUse } from './uses.ts';

/**
 * True behind `if (force)`, unless the holder releases its own key and no caller has asked for the force: the program then sets that
 * flag itself, or takes it from the environment, a setting or a field.
 */
export function isForcedOnRequest(command: Command, trace: Trace): boolean {
  const test = findForceTest(command.site);
  if (!test) return false;
  const inputs = trace.run.branches.filter(
    ({ site, condition }) =>
      site === test || (!!site && contains(test.test, site)) || isForceFlag(wordsOf({ key: condition })),
  );
  if (inputs.some(({ condition }) => someInput(condition, isParameter))) return true;
  const isHolder = commandsOfStep(trace, command).some(
    (other) => other.number < command.number && shareKey(other, command, 'acquire'),
  );
  return !isHolder && !(inputs.length > 0 && isGivenToken(command, trace));
}

/** True in a function such as `release(key, token)` that is passed what an earlier step has stored. */
function isGivenToken(command: Command, { server }: Trace): boolean {
  const variables = command.activation.scopes.flatMap(({ names }) => [...names.values()]);
  return server.acquired.some(
    (held) =>
      shareKey(held.acquire, command) &&
      variables.some(({ id, kind }) => kind !== 'constant' && id === initialValue(held).id),
  );
}

/** The changes that A made to the key while B held it, from command number `from` on. */
export const damageToCompetitor = (trace: Trace, from: number, { symbolicKey }: KeyState): KeyUse[] =>
  trace.commands
    .filter((command) => command.number >= from && !isForcedOnRequest(command, trace))
    .flatMap(listUses)
    .filter((use) => hasEffect(use, 'delete', 'extend', 'write'))
    .filter(({ effect }) => effect.holder === 'B' && effect.keyState?.symbolicKey === symbolicKey)
    .filter(({ command }) => !isTakeoverOnRequest(command, trace));

/**
 * Finds an earlier release that reported the lock as lost.
 * @param uses the uses of the key in the baseline
 */
export const earlierRefusedRelease = (
  trace: Trace,
  from: number,
  { command }: KeyUse,
  uses: readonly KeyUse[],
): Command | null =>
  trace.commands.find(
    (other) =>
      other.number >= from &&
      other.number < command.number &&
      uses.some((use) => use.command.site === other.site && hasEffect(use, 'delete')) &&
      wasRefused(other) &&
      meetsCompetitor(other),
  ) ?? null;
