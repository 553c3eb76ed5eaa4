/** The code that reads a lock's value, and so limits what a step may change. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { idOfLocation } from '../../project/verdict/fragments.js';
import type { Location, Use } from '../../project/records/index.js';
import { functionOf, rootOf } from '../../semantic/syntax/ast.js';
import { isEmptyValue } from '../../semantic/resolution/definitions.js';
import { textOf } from '../../semantic/sources.js';
import { variableNamesIn } from '../../semantic/syntax/variables.js';
import { distinct } from '../../support/groups.js';
import type { CallExpression, Node } from '../../support/types.js';
import { listValueUses, type ValueUse } from './replies.js';
import { giveUp } from './step.js';
import { isInScopeAt } from './syntax.js';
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
  const isUse = (frame: Location): boolean => idOfLocation(frame) === idOfLocation(use);
  let read: Read | undefined;
  for (const frame of frames) {
    const call = writer.nodeAt(frame);
    if (call.type !== 'CallExpression') break;
    read = { call, uses: use.role === 'testExists' ? [] : listValueUses(call) };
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

/** True for `owner === id || isAdmin`, which also lets others in. A test for a missing key does not. */
function admitsOthers({ node, comparison }: ValueUse): boolean {
  if (!comparison) return false;
  const { parent, operator } = comparison;
  const widens =
    parent.type === 'LogicalExpression' && parent.operator === (operator.startsWith('=') ? '||' : '&&');
  const isOther = (name: Node): boolean =>
    !contains(comparison, name) && !isEmptyValue(name) && textOf(name) !== textOf(rootOf(node));
  return widens && variableNamesIn(parent).some(isOther);
}

/** What the client's own check compares before a command. Undefined if that is not in scope there. */
export function findChecked(reads: readonly Read[], command: Node): ValueUse | undefined {
  const comparisons = reads
    .flatMap(({ uses }) => uses)
    .filter(({ operand }) => operand && operand.type !== 'Literal' && isInScopeAt(operand, command));
  const isAround = ({ node }: ValueUse): boolean =>
    ancestorsOf(command).some((outer) => outer === functionOf(node));
  const nearest = comparisons.some(isAround) ? comparisons.filter(isAround) : comparisons;
  if (nearest.some(admitsOthers)) giveUp('a check that admits others');
  const [use, another] = distinct(nearest, ({ operand }) => operand && textOf(operand));
  if (another) giveUp('several checks');
  return use;
}
