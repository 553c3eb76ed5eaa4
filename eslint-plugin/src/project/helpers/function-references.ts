/** Tells the engine where the project uses a function. */
import { calledName, functionName, type FunctionNode } from 'lockproof-engine/syntax';
import { defineScan } from 'lockproof-engine/scans';
import { classOf } from '../../semantic/syntax/ast.js';
import { supertypesOf } from '../../semantic/types/contracts.js';
import { callersOf } from '../../semantic/resolution/references.js';
import { findFile, nodesIn, trySearch } from '../../semantic/sources.js';
import type { CallExpression, Node } from '../../support/types.js';
import { groupBy } from '../../support/groups.js';

/** The expressions outside tests that call a function or pass it on. Null if the search is incomplete. */
export function listFunctionReferences(fn: FunctionNode): Node[] | null {
  if (!findFile(fn)) return null;
  return trySearch(() => {
    const { calls, passedOn, unreadable } = callersOf(fn);
    const callees = [...calls, ...listCallsInBaseClasses(fn)].map(({ callee }) => callee);
    return unreadable === null ? [...new Set([...callees, ...passedOn])] : null;
  });
}

/** A base class's `this.run()` reaches the method that overrides it. */
function listCallsInBaseClasses(fn: FunctionNode) {
  const owner = fn.parent.parent?.type === 'ClassBody' ? classOf(fn) : null;
  return (owner ? supertypesOf(owner) : []).flatMap((type) => callsOnThis(type).get(functionName(fn)) ?? []);
}

const callsOnThis = defineScan('calls on this', (type: Node) =>
  groupBy<string | null, CallExpression>(
    nodesIn(type)
      .filter((node) => node.type === 'CallExpression')
      .filter(({ callee }) => callee.type === 'MemberExpression' && callee.object.type === 'ThisExpression'),
    calledName,
  ),
);
