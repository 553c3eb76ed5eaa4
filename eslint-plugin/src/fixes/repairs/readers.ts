/** The code that reads a lock's value, and so limits what a step may change. */
import { idOfLocation } from '../../project/verdict/fragments.ts';
import type { Location, Use } from '../../project/records/index.ts';
import { outcomeAt, widenTest } from '../../semantic/flow/reply-uses.ts';
import { distinct } from '../../support/groups.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { listValueUses, type ValueUse } from './replies.ts';
import { giveUp } from './step.ts';
import type { StepWriter } from './writer.ts';

export interface Read {
  readonly call: CallExpression;
  readonly uses: readonly ValueUse[];
  /** False for the call of a wrapper, which may convert the value. */
  readonly isDirect: boolean;
}

const isReturned = ({ node }: ValueUse): boolean =>
  node.parent?.type === 'ReturnStatement' || node.parent?.type === 'ArrowFunctionExpression';

/** Passes over the wrappers that only return the value. */
function findRead(writer: StepWriter, use: Use): Read {
  const frames = use.callStack.length > 0 ? use.callStack : [use];
  const isUse = (frame: Location): boolean => idOfLocation(frame) === idOfLocation(use);
  let read: Read | undefined;
  for (const frame of frames) {
    const call = writer.nodeAt(frame);
    if (call.type !== 'CallExpression') break;
    read = { call, uses: use.role === 'testExists' ? [] : listValueUses(call), isDirect: !read };
    const isBelow = frames.some(isUse) && !isUse(frame);
    if (!isBelow || !read.uses.every(isReturned)) break;
  }
  return read ?? giveUp('a read that is no call');
}

export function listReads(writer: StepWriter): Read[] {
  const reads = writer.subject.uses
    .filter(({ role }) => ['compareOwner', 'readValue', 'testExists'].includes(role))
    .map((use) => findRead(writer, use));
  return distinct(reads, ({ call }) => call);
}

/** The comparison of the client's own check, which every way to a command has passed. */
export function findChecked(reads: readonly Read[], command: Node): ValueUse & { readonly operand: Node } {
  const [use, another] = reads.flatMap(({ call, uses, isDirect }) =>
    uses.filter(({ comparison }) => {
      const test = comparison && widenTest(comparison, comparison.operator.startsWith('='));
      return isDirect && !!test && outcomeAt(command, call, [test]) === true;
    }),
  );
  if (!use?.operand || use.operand.type === 'Literal' || another) giveUp('no check of the whole owner');
  return { ...use, operand: use.operand };
}
