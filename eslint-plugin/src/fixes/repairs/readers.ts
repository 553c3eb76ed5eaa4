/** The code that reads a lock's value, and so limits what a step may change. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { idOfLocation } from '../../project/fragments.js';
import type { Use } from '../../project/records.js';
import { functionOf, rootOf } from '../../semantic/ast.js';
import { isEmptyValue } from '../../semantic/definitions.js';
import { fileOf, textOf } from '../../semantic/sources.js';
import { distinct } from '../../support/groups.js';
import type { CallExpression, Node } from '../../support/types.js';
import { listValueUses, type ValueUse } from './replies.js';
import type { Site } from './sites.js';
import { giveUp, type Subject } from './step.js';
import { WITHOUT_NX } from './summary.js';
import { homeOf, isInScopeAt, referencesIn } from './syntax.js';
import type { StepWriter } from './writer.js';

export interface Read {
  readonly call: CallExpression;
  readonly uses: readonly ValueUse[];
}

const isReturned = ({ node }: ValueUse): boolean =>
  node.parent?.type === 'ReturnStatement' || node.parent?.type === 'ArrowFunctionExpression';

/** Passes over the wrappers that only return the value. */
function findRead(writer: StepWriter, use: Use): Read {
  const frames = use.callStack.length > 0 ? use.callStack : [use];
  let read: Read | undefined;
  for (const frame of frames) {
    const call = writer.nodeAt(frame);
    if (call.type !== 'CallExpression') break;
    read = { call, uses: use.role === 'testExists' ? [] : listValueUses(call) };
    const isBelow =
      frames.some((one) => idOfLocation(one) === idOfLocation(use)) &&
      idOfLocation(frame) !== idOfLocation(use);
    if (!isBelow || (use.role !== 'testExists' && !read.uses.every(isReturned))) break;
  }
  return read ?? giveUp('a read that is no call');
}

/** `checks` look whether the key is free, before a SET without NX. */
export function listReads(
  writer: StepWriter,
  { locks, messageIds }: Subject,
  acquires: readonly Site[],
): Record<'checks' | 'others', Read[]> {
  const places = locks.flatMap(({ uses }) =>
    uses.filter(({ role }) => ['compareOwner', 'readValue', 'testExists'].includes(role)),
  );
  const reads = distinct(
    places.map((use) => findRead(writer, use)),
    ({ call }) => call,
  );
  const isCheck = ({ call }: Read): boolean =>
    messageIds.some((id) => WITHOUT_NX.has(id)) &&
    acquires.some(({ own }) => homeOf(own) === homeOf(call) && call.range[0] < own.range[0]);
  return { checks: reads.filter(isCheck), others: reads.filter((read) => !isCheck(read)) };
}

/** True for `owner === id || isAdmin`, which also lets others in. A test for a missing key does not. */
function admitsOthers({ node, comparison }: ValueUse): boolean {
  const { parent } = comparison ?? {};
  const widening = comparison?.operator.startsWith('=') ? '||' : '&&';
  return (
    parent?.type === 'LogicalExpression' &&
    parent.operator === widening &&
    referencesIn(parent).some(
      (name) =>
        !!comparison &&
        !contains(comparison, name) &&
        !isEmptyValue(name) &&
        textOf(name) !== textOf(rootOf(node)),
    )
  );
}

/** What the client's own check compares before a command. Undefined if that is not in scope there. */
export function findChecked(reads: readonly Read[], command: Node): ValueUse | undefined {
  const comparisons = reads
    .flatMap(({ uses }) => uses)
    .filter(({ operand }) => operand && operand.type !== 'Literal' && isInScopeAt(operand, command));
  const isAround = ({ node }: ValueUse): boolean =>
    fileOf(node) === fileOf(command) && ancestorsOf(command).some((outer) => outer === functionOf(node));
  const nearest = comparisons.some(isAround) ? comparisons.filter(isAround) : comparisons;
  if (nearest.some(admitsOthers)) giveUp('a check that admits others');
  const [use, another] = distinct(nearest, ({ operand }) => operand && textOf(operand));
  if (another) giveUp('several checks');
  return use;
}
