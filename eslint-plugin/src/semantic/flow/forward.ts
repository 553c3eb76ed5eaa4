/** Forward data flow over the syntax of one function: visits its expressions in execution order, and joins the states of its paths. */
import { childrenOf, findJumpTarget, isFunction } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import { bounded } from '../budget.ts';

interface FlowAnalysis<State> {
  /** The state after a node, given that after its operands. It sees the nodes of a loop twice, and none of a nested function. */
  readonly transfer: (node: Node, state: State) => State;
  /** Sees the state in front of each node, also of a statement. */
  readonly enter: (node: Node, state: State) => void;
  readonly join: (a: State, b: State) => State;
}

/** Loops run twice, which is enough where a node either keeps the state or replaces it. */
export function runFlow<State>(body: Node, initial: State, analysis: FlowAnalysis<State>): void {
  new Flow(analysis).visit(body, initial);
}

/** True if one call of a function can evaluate `second` after `first`. Both stand in that function itself. */
export function mayFollow(body: Node, first: Node, second: Node): boolean {
  let follows = false;
  runFlow(body, false, {
    enter: () => undefined,
    join: (a, b) => a || b,
    transfer(node, hasPassed) {
      follows ||= hasPassed && node === second;
      return hasPassed || node === first;
    },
  });
  return follows;
}

/** The statements with a part that is visited twice. Each level of nesting doubles the work. */
const REPEATS = /^(?:DoWhile|For|ForIn|ForOf|Try|While)Statement$/;

const visitRepeated = bounded(<State>(_statement: Node, visit: () => State) => visit());

/** A state of null stands for code that no path reaches. */
class Flow<State> {
  private readonly analysis: FlowAnalysis<State>;
  /** The states at the jumps to each enclosing statement. */
  private readonly breaks = new Map<Node, State | null>();
  private readonly continues = new Map<Node, State | null>();
  /** Every state within the innermost `try`, since any of its nodes may throw. */
  private thrown: State | null = null;

  constructor(analysis: FlowAnalysis<State>) {
    this.analysis = analysis;
  }

  visit(node: Node | null, state: State | null): State | null {
    if (!node || state === null || isFunction(node)) return state;
    this.analysis.enter(node, state);
    const stepped = REPEATS.test(node.type)
      ? visitRepeated(node, () => this.step(node, state))
      : this.step(node, state);
    const after = this.join(stepped, this.breaks.get(node));
    this.thrown = this.join(this.thrown, after);
    return after;
  }

  private step(node: Node, state: State): State | null {
    switch (node.type) {
      case 'ConditionalExpression':
      case 'IfStatement': {
        const tested = this.visit(node.test, state);
        return this.join(this.visit(node.consequent, tested), this.visit(node.alternate, tested));
      }
      case 'LogicalExpression': {
        const left = this.visit(node.left, state);
        return this.join(left, this.visit(node.right, left));
      }
      case 'SwitchStatement': {
        const tested = this.visit(node.discriminant, state);
        return node.cases.reduce((above, one) => this.join(tested, this.visit(one, above)), tested);
      }
      case 'DoWhileStatement':
      case 'WhileStatement':
        return this.repeat(node, state, (before) => this.visit(node.test, before));
      case 'ForStatement':
        return this.repeat(
          node,
          this.visit(node.init, state),
          (before) => this.visit(node.test, before),
          node.update,
        );
      case 'ForInStatement':
      case 'ForOfStatement':
        return this.repeat(node, this.visit(node.right, state), (before) => this.transfer(node, before));
      case 'TryStatement':
        return this.attempt(node, state);
      case 'BreakStatement':
      case 'ContinueStatement': {
        const jumps = node.type === 'BreakStatement' ? this.breaks : this.continues;
        const target = findJumpTarget(node) ?? node;
        jumps.set(target, this.join(jumps.get(target), state));
        return null;
      }
      case 'ReturnStatement':
      case 'ThrowStatement':
        this.visit(node.argument, state);
        return null;
      default: {
        const operands = childrenOf(node).toSorted((a, b) => a.range[0] - b.range[0]);
        return this.transfer(
          node,
          operands.reduce<State | null>((before, one) => this.visit(one, before), state),
        );
      }
    }
  }

  private repeat(
    loop: Node & { body: Node },
    state: State | null,
    test: (before: State | null) => State | null,
    update: Node | null = null,
  ): State | null {
    const iterate = (before: State | null): State | null =>
      test(this.visit(update, this.join(this.visit(loop.body, before), this.continues.get(loop))));
    const first = loop.type === 'DoWhileStatement' ? state : test(state);
    return this.join(first, iterate(this.join(first, iterate(first))));
  }

  private attempt({ block, handler, finalizer }: TSESTree.TryStatement, state: State): State | null {
    const outer = this.thrown;
    this.thrown = state;
    const completed = this.join(this.visit(block, state), handler && this.visit(handler, this.thrown));
    // The `finally` is visited once for the paths that go on, and once more for those that leave.
    const leaving = this.thrown;
    const after = this.visit(finalizer, completed);
    this.visit(finalizer, leaving);
    this.thrown = this.join(outer, this.thrown);
    return after;
  }

  private transfer(node: Node, state: State | null): State | null {
    return state === null ? null : this.analysis.transfer(node, state);
  }

  private join(a: State | null = null, b: State | null = null): State | null {
    return a === null || b === null ? (a ?? b) : this.analysis.join(a, b);
  }
}
