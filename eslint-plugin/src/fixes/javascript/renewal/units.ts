/**
 * Finds where a unit of work begins. A check that throws between two writes leaves the first one without the second, so that a
 * retry repeats it. A unit is the whole section or, if a loop does all of the writing, one pass of that loop.
 *
 *     const invoice = await load(id);
 *     // A check fits here.
 *     await charge(invoice);
 *     // It does not fit here: the charge would stay unrecorded.
 *     await markPaid(id);
 *
 * A write through the handle of a transaction does not count within its callback, because the error rolls it back.
 */
import { ancestorsOf, contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import { onlyBegins } from '../../../locks/work/calls.ts';
import { listOutlines } from '../../../locks/work/index.ts';
import type { Outline } from '../../../locks/work/outline.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { runFlow } from '../../../semantic/flow/forward.ts';
import { isInTryHandler, isInvocation } from '../../../semantic/syntax/functions.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';

/** The order of the writes in one function of the work. */
export class WriteOrder {
  private readonly fn: Node;
  private readonly acquire: Node;
  private readonly isFollowed: boolean;
  /** The writes, and the calls that may lead to one. */
  private readonly writes: readonly Node[];

  /** @param isFollowed true if the function's caller writes after it has returned */
  constructor({ fn, effects, callbacks, calls }: Outline, acquire: Node, isFollowed: boolean) {
    this.fn = fn;
    this.acquire = acquire;
    this.isFollowed = isFollowed;
    const writing = calls.filter(({ callee }) => listOutlines(callee).some((one) => one.effects.size > 0));
    this.writes = [...effects, ...callbacks.keys(), ...writing.map(({ call }) => call)];
  }

  /** True if no other write may precede this call or assignment, among its operands or earlier in its unit. */
  isFirst(site: Node): boolean {
    const isOperand = (write: Node): boolean =>
      write !== site && contains(site, write) && functionOf(write) === functionOf(site);
    return !this.writes.some(isOperand) && !this.followsWrite(site);
  }

  /** True in a loop whose passes are no units of their own, because a later write may record all of them. */
  interruptsBatch(place: Node): boolean {
    return ancestorsOf(place)
      .filter((node) => isLoop(node) && contains(this.fn, node) && !contains(node, this.acquire))
      .some((loop) => this.precedesWrite(loop) && !this.isRolledBackWhole(loop));
  }

  /** The order of the source is enough here: counting a write of another branch only costs a check. */
  precedesWrite({ range: [, end] }: Node): boolean {
    return this.isFollowed || this.writes.some((write) => write.range[1] > end && !isInTryHandler(write));
  }

  private isRolledBackWhole(loop: Node): boolean {
    const inLoop = this.writes.filter((write) => contains(loop, write));
    return inLoop.length > 0 && inLoop.every((write) => isRolledBack(write, loop));
  }

  /** Earlier passes of a loop do not count, but all that ran before the loop does. */
  private followsWrite(place: Node): boolean {
    const body = [place, ...ancestorsOf(place)].find(isBody);
    if (!body?.parent) return false;
    if (this.followsWriteIn(body, place)) return true;
    if (body.parent === this.fn || contains(body.parent, this.acquire)) return false;
    const runner = isFunction(body.parent) ? body.parent.parent : body.parent;
    const isInHead = (write: Node): boolean =>
      write !== runner && contains(runner, write) && !contains(body, write);
    return this.writes.some(isInHead) || this.followsWrite(runner);
  }

  private followsWriteIn(body: Node, place: Node): boolean {
    // The flow does not enter callbacks, so their writes count at the call that receives them.
    const lasting = this.writes.filter((write) => !isRolledBack(write, place));
    const writes = (node: Node): boolean =>
      lasting.some((write) => write === node || (isInvocation(node) && contains(node, write)));
    let follows = false;
    runFlow<boolean>(body, false, {
      enter: (node, hasWritten) => (follows ||= hasWritten && node === place),
      transfer: (node, hasWritten) => hasWritten || writes(node),
      join: (a, b) => a || b,
    });
    return follows;
  }
}

/** True if the write goes through the handle of a transaction whose callback would throw at `place`. */
const isRolledBack = (write: Node, place: Node): boolean =>
  ancestorsOf(place).some((fn) => {
    if (!isFunction(fn) || fn.parent.type !== 'CallExpression' || !onlyBegins(fn.parent)) return false;
    const handle = fn.params[0] && bindingOf(fn.params[0]);
    return !!handle && !contains(write, fn) && readsOf(handle).some((read) => contains(write, read));
  });

/** True for the body of a loop or of a function. */
const isBody = (node: Node): boolean =>
  !!node.parent &&
  (isLoop(node.parent) || isFunction(node.parent)) &&
  'body' in node.parent &&
  node.parent.body === node;
