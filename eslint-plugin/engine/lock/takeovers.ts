/** Recognises a SET that omits NX because the caller asks for that, as by `acquire(key, { force: true })`. */
import { hasSameCalls } from '../explore/call-stack.ts';
import { execute } from '../explore/execute.ts';
import { flipBranch } from '../explore/plan.ts';
import type { Trace } from '../explore/trace.ts';
import type { Value } from '../interpreter/values.ts';
import { isTakeoverName } from '../knowledge/vocabulary.ts';
import { someInput } from '../models/databases/queries.ts';
import { dependsOnInput } from '../models/redis/keys.ts';
import { causes, type Command } from '../models/redis/server.ts';

/** True if a command overwrites a key on a path where the caller has asked for force, and not on the other side of that test. */
export function isTakeoverOnRequest(command: Command, trace: Trace): boolean {
  const { context, plan, run } = trace;
  const isSameOverwrite = (other: Command): boolean => causes(other, 'write') && hasSameCalls(other, command);
  return (
    causes(command, 'write') &&
    run.branches
      .filter(({ eventIndex }) => eventIndex <= command.eventIndex)
      .filter(({ condition }) => someInput(condition, (input) => asksForForce(input, trace)))
      .some((test) => !execute(context, flipBranch(plan, test)).commands.some(isSameOverwrite))
  );
}

/** True for an argument such as `force` that is set on this path, and for a `mode` that is `'force'`. */
function asksForForce(input: Value, { run }: Trace): boolean {
  if (input.kind !== 'unknown' || !dependsOnInput(input) || run.truthOf(input) !== true) return false;
  const known = run.refine(input);
  return isTakeoverName(input.name) || (known.kind === 'constant' && isTakeoverName(String(known.value)));
}
