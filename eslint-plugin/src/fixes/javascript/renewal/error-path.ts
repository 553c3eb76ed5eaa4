/**
 * Follows the error of a check. The author's handlers were written for failed work, and a lost lease is something else: the next
 * holder may have done the work already. So the error has to leave the section unseen, and reach a caller that waits for it.
 *
 *     try { await confirm(id); } catch { await refund(id); }      would refund what the next holder has confirmed
 *     await Promise.race([build(id), timeout]);                   would throw after the release, with no caller to see it
 *     setInterval(tick, 1000);                                    would end the process
 */
import {
  contains,
  endsWithThrow,
  isFunction,
  isJump,
  isPromiseMethod,
  rejectionHandlerOf,
} from 'lockproof-engine/syntax';
import {
  awaitsCallback,
  findConsumer,
  isCall,
  isCertainWrite,
  isLeftToRun,
  isListMethod,
  mayHaveEffect,
  type Call,
} from '../../../locks/work/calls.ts';
import type { WorkSection } from '../../../locks/work/index.ts';
import type { Outline } from '../../../locks/work/outline.ts';
import { calledOn, calleeName, functionOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { isCollection } from '../../../semantic/redis/clients.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { chainedCall } from '../../../semantic/syntax/functions.ts';
import { FILE } from '../../../semantic/reach.ts';
import { nodesIn, spanOf } from '../../../semantic/sources.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';
import { catchObstacle, Obstacle } from '../../draft/index.ts';
import {
  followRejection,
  followThrow,
  listTriesAround,
  type ErrorStop,
} from '../../../project/description/errors.ts';
import { isConditionalIn } from './check-site.ts';

/** The way of an error out of one function of the work. Each method returns what stands in that way, or null. */
export class ErrorPath {
  private readonly section: WorkSection;
  private readonly outline: Outline;

  constructor(section: WorkSection, outline: Outline) {
    this.section = section;
    this.outline = outline;
  }

  /**
   * For an error that is thrown in front of a statement.
   * @param request the one call of the lock's function that can lead here, if that is known
   */
  fromThrow(place: Node, request?: CallExpression): Obstacle | null {
    const fn = functionOf(place);
    const attempts = listTriesAround(place).filter((attempt) => functionOf(attempt) === fn);
    const [handler] = attempts.flatMap((attempt) => this.findReaction(attempt) ?? []);
    if (handler) return new Obstacle('lossCaught', spanOf(handler));
    if (!fn || fn === this.outline.fn)
      return this.outsideSection(() =>
        request
          ? [...followThrow(place, new Set(fn && [fn])), ...followRejection(request)]
          : followThrow(place),
      );
    return this.runsAsStep(fn.parent)
      ? this.fromRejection(fn.parent, request)
      : new Obstacle('checksAfterRelease', spanOf(place));
  }

  /** For an error with which the promise of a call rejects. */
  fromRejection(call: CallExpression, request?: CallExpression): Obstacle | null {
    const next = chainedCall(call);
    const isChained = !!next && isPromiseMethod(calleeName(next));
    const hasLeft = isChained
      ? this.outline === this.section.work && this.releasesIn(call)
      : call === this.section.outliner.handoff;
    if (hasLeft) return this.outsideSection(() => followRejection(call));
    if (isChained) {
      const handler = this.findHandlerOf(next);
      return handler ? new Obstacle('lossCaught', spanOf(handler)) : this.fromRejection(next, request);
    }
    return isAwaitedAlone(call)
      ? this.fromThrow(call, request)
      : new Obstacle('checksAfterRelease', spanOf(call));
  }

  /** True for `.then` and a library's transaction. A function of the project may retry or race its callback. */
  private runsAsStep(node: Node): node is CallExpression {
    return (
      node.type === 'CallExpression' &&
      awaitsCallback(node) &&
      !isListMethod(node) &&
      !this.outline.calls.some(({ call }) => call === node)
    );
  }

  private findReaction({ block, handler, finalizer }: TSESTree.TryStatement): Node | null {
    if (contains(block, this.section.acquire) && this.releasesIn(block)) return null;
    if (handler && !this.passesErrorOn(handler.body)) return handler;
    return finalizer && (mayDropError(finalizer) || this.writesInCleanUp(finalizer)) ? finalizer : null;
  }

  private findHandlerOf(link: CallExpression): Node | null {
    const isFinally = calleeName(link) === 'finally';
    const handler = isFinally ? link.arguments[0] : rejectionHandlerOf(link);
    if (!handler) return null;
    const body = bodyOf(handler);
    const reacts = isFinally ? this.writesInCleanUp(body) : !this.passesErrorOn(body);
    return reacts ? handler : null;
  }

  /** True for a handler that may log, roll back and release, and then always throws. */
  private passesErrorOn(body: Node): boolean {
    return endsWithThrow(body) && !mayDropError(body) && this.listWrites(body).length === 0;
  }

  /** An unknown call in a `finally` mostly closes something. Behind a condition, as in `if (!isDone)`, it may undo the work. */
  private writesInCleanUp(body: Node): boolean {
    return this.listWrites(body).some(
      (call) =>
        (isCertainWrite(call) && !isOnCollection(call)) || (hasPromise(call) && isConditionalIn(body, call)),
    );
  }

  /** Outside the section, a handler may end the error, as long as it does not take it for a reason to write. */
  private outsideSection(follow: () => Iterable<ErrorStop>): Obstacle | null {
    if (this.outline !== this.section.work) return null;
    return catchObstacle(() => {
      for (const { kind, node } of follow()) {
        if (kind === 'unhandled') return new Obstacle('lossUnhandled', spanOf(node));
        if (kind === 'handler' && this.listWrites(bodyOf(node)).length > 0)
          return new Obstacle('lossCaught', spanOf(node));
      }
      return null;
    });
  }

  private listWrites(body: Node): Call[] {
    const { traced } = this.section.outliner;
    const isOfRelease = (call: Call): boolean =>
      [...this.outline.releases].some((release) => contains(release, call) || contains(call, release));
    return nodesIn(body)
      .filter(isCall)
      .filter((call) => hasPromise(call) || call.parent.type === 'ExpressionStatement')
      .filter((call) => !isOfRelease(call) && mayHaveEffect(call, traced));
  }

  private releasesIn(node: Node): boolean {
    return [...this.outline.releases].some((release) => contains(node, release));
  }
}

const hasPromise = (call: Call): boolean => !!findConsumer(call) || isLeftToRun(call);

/** True for `running.delete(id)` on a `Set` or `Map` of the process. */
const isOnCollection = (call: Call): boolean =>
  call.type === 'CallExpression' && isCollection(calledOn(call) ?? call, FILE);

/** The code of a handler, which may be given by its name. */
function bodyOf(handler: Node): Node {
  if (handler.type === 'CatchClause' || isFunction(handler)) return handler.body;
  return targetOf(handler)?.body ?? handler;
}

/** True if a `return`, `break` or `continue` may take the place of the error. */
const mayDropError = (body: Node): boolean =>
  nodesIn(body).some(
    (node) => isJump(node) && node.type !== 'ThrowStatement' && functionOf(node) === functionOf(body),
  );

/** False in `Promise.race`, and in `Promise.all` too: once one member has failed, the others run on after the release. */
function isAwaitedAlone(promise: Node): boolean {
  const { parent } = wrapped(promise);
  if (parent?.type === 'ConditionalExpression' || parent?.type === 'LogicalExpression')
    return isAwaitedAlone(parent);
  return !!parent && findConsumer(promise) === parent;
}
