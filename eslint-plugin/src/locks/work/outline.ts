/**
 * Finds the writes that a lost lease would not stop. A lease can be lost unnoticed only while the holder waits, so these are the
 * writes that follow an `await` with no check in between. Called functions are outlined once each.
 */
import type { TracedWork } from 'lockproof-engine';
import {
  ancestorsOf,
  contains,
  isCleanUpBlock,
  isFunction,
  isPromiseMethod,
  propertyName,
} from 'lockproof-engine/syntax';
import { calleeName, functionOf, rootOf, unwrap } from '../../semantic/syntax/ast.ts';
import { runFlow } from '../../semantic/flow/forward.ts';
import { asParameter, parametersOf, patternOf } from '../../semantic/syntax/functions.ts';
import { outcomeAt } from '../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../semantic/sources.ts';
import { statementsIn } from '../../semantic/syntax/statements.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node, Variable } from '../../support/types.ts';
import {
  appliedBy,
  awaitsCallback,
  calleeOf,
  executorOf,
  findConsumer,
  isCall,
  isCertainWrite,
  isExternalWrite,
  isLeftToRun,
  isListMethod,
  isLockHelper,
  isPassive,
  isSelected,
  listCallees,
  listFunctions,
  mayHaveEffect,
  mayReturnPromise,
  type Call,
} from './calls.ts';
import { findHandoff, listChain } from './handoff.ts';

export interface LateWrite {
  /** The write, or the call of a function that starts with one. */
  readonly site: Node;
  /** The wait before it. */
  readonly wait: Node;
  /** False in clean-up, which has to run after a loss too, and in code that may run after the release. */
  readonly mayCheck: boolean;
}

export interface WorkCall {
  readonly call: CallExpression;
  readonly callee: Outline;
  /** False also if `call` only passes the function on. */
  readonly mayCheck: boolean;
}

/** The work of one function, with its inline callbacks. */
export interface Outline {
  readonly fn: FunctionNode;
  /** The parameter in which it receives the lease. */
  readonly lease: Variable | null;
  /** The writes that may run before the function first waits. A check in front of its call covers them. */
  readonly earlyWrites: Set<Node>;
  readonly lateWrites: Map<Node, LateWrite>;
  /** Its own calls and assignments that may change data, checked or not. Unknown work is among them. */
  readonly effects: Set<Node>;
  readonly calls: WorkCall[];
  /** The calls of work that code outside the project passes in. */
  readonly unknownWork: Set<CallExpression>;
  /** Its awaited calls of its own parameters, each with that parameter's position. */
  readonly callbacks: Map<Node, number>;
  /** Where it waits while it holds the lock, except in clean-up. */
  readonly waits: Set<Node>;
  /** The statements that may start after a wait, with no check since. */
  readonly afterWait: Set<Node>;
  readonly checks: Set<Node>;
  readonly releases: Set<Node>;
}

interface State {
  /** `perhaps` where only some paths have released the lock. */
  readonly held: 'no' | 'perhaps' | 'yes';
  /** The last wait, unless a check has followed it or the function has not waited yet. */
  readonly since: Node | 'check' | 'entry';
}

const NOT_ACQUIRED: State = { held: 'no', since: 'entry' };
const RELEASED: State = { held: 'no', since: 'check' };

function join(a: State, b: State): State {
  if (a === NOT_ACQUIRED || b === NOT_ACQUIRED) return a === NOT_ACQUIRED ? b : a;
  const isLater = b.since !== 'check' && (b.since !== 'entry' || a.since === 'check');
  return { held: a.held === b.held ? a.held : 'perhaps', since: isLater ? b.since : a.since };
}

/** A place in the work. `mayCheck` is false within a callback that may outlast the lock. */
interface Place {
  readonly outline: Outline;
  readonly mayCheck: boolean;
}

/** Beyond this many functions, a call is judged by its name. */
const MAX_FUNCTIONS = 300;

export class WorkOutliner {
  readonly handoff: CallExpression | undefined;
  readonly traced: TracedWork;
  private readonly acquire: CallExpression;
  private readonly leases: readonly Variable[];
  private readonly outlines: Outline[] = [];

  /** @param leases the owner's variables that hold the lease */
  constructor(traced: TracedWork, acquire: CallExpression, leases: readonly Variable[]) {
    this.handoff = findHandoff(traced);
    this.traced = traced;
    this.acquire = acquire;
    this.leases = leases;
  }

  outline(fn: FunctionNode, lease: Variable | null = null): Outline {
    const known = this.outlines.find((one) => one.fn === fn && one.lease === lease);
    if (known) return known;
    const outline: Outline = {
      fn,
      lease,
      earlyWrites: new Set(),
      lateWrites: new Map(),
      effects: new Set(),
      calls: [],
      unknownWork: new Set(),
      callbacks: new Map(),
      waits: new Set(),
      afterWait: new Set(),
      checks: new Set(),
      releases: new Set(),
    };
    this.outlines.push(outline);
    this.run(fn, fn === this.traced.owner ? NOT_ACQUIRED : { held: 'yes', since: 'entry' }, {
      outline,
      mayCheck: true,
    });
    return outline;
  }

  private run({ body }: FunctionNode, initial: State, place: Place): void {
    runFlow(body, initial, {
      join,
      transfer: (node, state) => this.transfer(node, state, place),
      enter: (node, { held, since }) => {
        if (held === 'yes' && typeof since !== 'string' && statementsIn(node.parent))
          place.outline.afterWait.add(node);
      },
    });
  }

  private transfer(node: Node, state: State, place: Place): State {
    const { outline } = place;
    if ((isCall(node) || node.type === 'AwaitExpression') && contains(node, this.acquire))
      return { held: 'yes', since: 'check' };
    if (node.type === 'CallExpression' && this.isRelease(node, outline)) {
      outline.releases.add(node);
      return RELEASED;
    }
    if (state.held === 'no') return state;
    if (this.isCheck(node, outline)) {
      outline.checks.add(node);
      return { ...state, since: 'check' };
    }
    const executor = executorOf(node);
    if (executor) this.run(executor, state, { ...place, mayCheck: place.mayCheck && !executor.async });
    const awaitedList = node.type === 'ForOfStatement' && node.await ? node.right : null;
    const wait = node.type === 'AwaitExpression' ? node : awaitedList;
    const isAssignment = node.type === 'AssignmentExpression' || node.type === 'UpdateExpression';
    if (!(wait ?? (isCall(node) || isAssignment)) || this.isOutsideWork(node, outline)) return state;
    // Mostly the paths without a release are those of a refusal, so only what a run did under the lock counts.
    const { isWrite, callees } = this.traced;
    if (state.held === 'perhaps' && !isWrite.has(unwrap(node)) && !callees.has(unwrap(node))) return state;
    if (isCall(node)) return this.call(node, state, place);
    if (!wait) {
      if (!isWrite.get(node) || !isSharedState(node)) return state;
      outline.effects.add(node);
      return this.write(node, state, place);
    }
    if (!this.isCleanUp(wait, outline)) outline.waits.add(wait);
    return { ...state, since: wait };
  }

  /** True for what the owner does before it has the lock, or after a refusal. */
  private isOutsideWork(node: Node, { fn }: Outline): boolean {
    const { acquire, traced } = this;
    return (
      fn === traced.owner &&
      (node.range[1] <= acquire.range[1] ||
        traced.refusal.has(unwrap(node)) ||
        outcomeAt(node, acquire) === false)
    );
  }

  /** A release that no path has reached is known by its likeness to one that was, unless the function has a lock of its own. */
  private isRelease(call: CallExpression, { fn }: Outline): boolean {
    const { releases, owner } = this.traced;
    const isAlike = (other: Node): boolean =>
      other.type === 'CallExpression' &&
      calleeName(other) === calleeName(call) &&
      operandsOf(other) === operandsOf(call);
    const acquires = (node: Node): boolean =>
      node.type === 'CallExpression' && calleeName(node) === calleeName(this.acquire);
    return [...releases].some(isAlike) && (contains(owner, fn) || !nodesIn(fn).some(acquires));
  }

  private isLease(node: Node, { lease }: Outline): boolean {
    const variable = bindingOf(unwrap(node));
    return !!variable && (variable === lease || this.leases.includes(variable));
  }

  /** `lease.throwIfLost()`, `lease.held`, and `assertHeld(lease)`. */
  private isCheck(node: Node, outline: Outline): boolean {
    if (node.type === 'CallExpression')
      return (
        node.parent.type === 'ExpressionStatement' && this.handsOverLease(node, outline) && !isPassive(node)
      );
    return (
      node.type === 'MemberExpression' &&
      CHECKS.has(propertyName(node)) &&
      this.isLease(rootOf(node), outline)
    );
  }

  private write(site: Node, state: State, place: Place, writes: Iterable<Node> = [site]): State {
    const { since } = state;
    const { outline } = place;
    // Clean-up mostly closes what the work has opened.
    const counted = [...writes].filter(
      (one) => !this.isCleanUp(site, outline) || (isCall(one) && isCertainWrite(one)),
    );
    if (since === 'check' || counted.length === 0) return state;
    if (since === 'entry') {
      for (const one of counted) outline.earlyWrites.add(one);
      return state;
    }
    const mayCheck = this.mayCheckAt(site, state, place);
    outline.lateWrites.set(site, { site, wait: since, mayCheck });
    // The check that this write needs also covers those that follow at once.
    return mayCheck ? { ...state, since: 'check' } : state;
  }

  private mayCheckAt(site: Node, { held }: State, { outline, mayCheck }: Place): boolean {
    return mayCheck && held === 'yes' && !this.isCleanUp(site, outline);
  }

  private isCleanUp(site: Node, { fn }: Outline): boolean {
    return ancestorsOf(site).some(
      (node) => isCleanUpBlock(node) && contains(fn, node) && !contains(node, this.acquire),
    );
  }

  private call(call: Call, state: State, place: Place): State {
    const { traced } = this;
    // The release waits for the promise that takes the lock along.
    const isHandedOff = !!this.handoff && listChain(this.handoff).some((link) => link === call);
    const consumer = isHandedOff ? call : findConsumer(call);
    // A call that nothing waits for counts if a run saw it write, unless it starts a task of its own.
    const entered = [...(traced.callees.get(call) ?? [])];
    const { effects } = place.outline;
    if (!consumer && entered.every(({ async }) => async) && !traced.isWrite.get(call)) {
      if (isLeftToRun(call) && isExternalWrite(call, traced)) effects.add(call);
      return state;
    }
    if (call.type !== 'CallExpression') {
      if (mayHaveEffect(call, traced)) effects.add(call);
      return isExternalWrite(call, traced) ? this.write(call, state, place) : state;
    }
    // The owner's `finally` does not wait for a promise that it returns.
    const isAwaited =
      isHandedOff || consumer?.type !== 'ReturnStatement' || functionOf(consumer) !== traced.owner;
    const inner = {
      ...place,
      mayCheck:
        (consumer ? isAwaited : !entered.some(mayReturnPromise)) && this.mayCheckAt(call, state, place),
    };
    const callees = this.enter(appliedBy(call) ?? calleeOf(call), call, inner);
    if (!callees && mayHaveEffect(call, traced)) effects.add(call);
    const writes =
      callees?.flatMap(({ earlyWrites }) => [...earlyWrites]) ??
      (isExternalWrite(call, traced) && !this.handsOverLease(call, place.outline) ? [call] : []);
    const after = this.write(call, state, place, writes);
    for (const [index, argument] of call.arguments.entries()) {
      const isRun = callees
        ? callees.some(({ callbacks }) => [...callbacks.values()].includes(index))
        : (awaitsCallback(call) || (isHandedOff && isPromiseMethod(calleeName(call)))) &&
          (index === 0 || isFunction(argument));
      if (isRun || isFunction(resolve(argument)))
        this.callBack(unwrap(argument), call, isListMethod(call) ? after : { ...after, since: call.callee }, {
          ...inner,
          mayCheck: inner.mayCheck && isRun,
        });
    }
    if (!callees?.some(({ releases }) => releases.size > 0)) return after;
    place.outline.releases.add(call);
    return { ...after, held: 'perhaps' };
  }

  /** Code outside the project that is given the lease is trusted to check it. */
  private handsOverLease(call: CallExpression, outline: Outline): boolean {
    return call.arguments.some((one) => this.isLease(one, outline));
  }

  private callBack(callback: Node, call: CallExpression, state: State, place: Place): void {
    if (isFunction(callback)) this.run(callback, state, place);
    else if (callback.type === 'Identifier' || callback.type === 'MemberExpression') {
      const callees = this.enter(callback, call, place);
      // A global, such as `Boolean` in `rows.filter(Boolean)`, is unknown too, but changes nothing.
      const root = rootOf(callback);
      const isGlobal = root.type === 'Identifier' && !bindingOf(root)?.defs.length;
      if (!callees && !isGlobal) place.outline.effects.add(call);
      this.write(call, state, place, callees?.flatMap(({ earlyWrites }) => [...earlyWrites]) ?? []);
    }
  }

  /** Outlines the functions that `called` names, as the callee or an argument of `call`. Null if they are not in the project. */
  private enter(called: Node, call: CallExpression, { outline, mayCheck }: Place): Outline[] | null {
    const { traced } = this;
    const isDirect = called === calleeOf(call);
    if (isDirect && isPassive(call)) return null;
    const parameter = asParameter(called);
    if (parameter?.fn === outline.fn && outline.fn !== traced.owner) {
      outline.callbacks.set(call, parameter.index);
      return [];
    }
    const functions =
      this.outlines.length > MAX_FUNCTIONS
        ? []
        : isDirect
          ? listCallees(call, traced)
          : listFunctions(called, traced.owner);
    if (functions.length === 0) {
      if (!(parameter ?? appliedBy(call) ?? isSelected(called))) return null;
      outline.effects.add(call);
      if (!this.handsOverLease(call, outline) && !this.isCleanUp(call, outline))
        outline.unknownWork.add(call);
      return null;
    }
    const position = isDirect ? call.arguments.findIndex((one) => this.isLease(one, outline)) : -1;
    const callees = functions
      .filter((fn) => fn !== traced.owner && !isLockHelper(fn))
      .map((fn) => {
        const receiver = parametersOf(fn)[position];
        return this.outline(
          fn,
          receiver ? bindingOf(patternOf(receiver)) : contains(outline.fn, fn) ? outline.lease : null,
        );
      });
    for (const callee of callees) {
      const index = outline.calls.findIndex((one) => one.call === call && one.callee === callee);
      outline.calls[index < 0 ? outline.calls.length : index] = { call, callee, mayCheck };
    }
    return callees;
  }
}

const CHECKS: ReadonlySet<string | null> = new Set(['aborted', 'held', 'throwIfAborted', 'throwIfLost']);

const operandsOf = ({ callee, arguments: args }: CallExpression): string =>
  [rootOf(callee), ...args].map(textOf).join().replaceAll(/\s/g, '');

/** False for a field of a record that the function has loaded itself: saving the record is the write. */
function isSharedState(assignment: Node): boolean {
  const [, target = assignment] = nodesIn(assignment);
  const [definition] = bindingOf(rootOf(target))?.defs ?? [];
  return definition?.node.type !== 'VariableDeclarator' || !functionOf(definition.node);
}
