/** Models context cancellation. A command on a cancelled context never reaches Redis. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import type { Tree } from '../tree.js';
import { resolveValue } from './definitions.js';
import { type GoFile } from './file.js';
import { declares, walkScopes, assignedValue } from './scopes.js';
import { sendOnChannel } from './values.js';
import { argumentsOf, closest, field } from '../syntax.js';

const NEVER_CANCELLED = /^context\.(?:Background|TODO|WithoutCancel)\(/;
const MAKES_CONTEXT = /^(?:context\.With(?:Cancel|Deadline|Timeout)(?:Cause)?|signal\.NotifyContext)$/;

/** `ctx, cancel := context.WithTimeout(…)` */
export const makesContext = (value: Syntax | undefined): boolean =>
  value?.type === 'call_expression' && MAKES_CONTEXT.test(field(value, 'function')?.text ?? '');

/** Signals are named after the creating call, because context variables are often shadowed. */
const nameOf = (made: Syntax, tree: Tree): string => `context@${tree.idOf(made)}`;

/** Declares a context's abort signal and its cancel function. */
export function openContext(made: Syntax, { tree }: GoFile): { signal: Node; cancel: Node } {
  const name = nameOf(made, tree);
  const left = tree.member(made, tree.name(made, name), 'aborted');
  const right = tree.literal(made, true);
  const end = tree.make(made, 'AssignmentExpression', { operator: '=', left, right });
  return {
    signal: tree.declare(
      made,
      tree.name(made, name),
      tree.object(made, [['aborted', tree.literal(made, false)]]),
    ),
    cancel: tree.fn(
      made,
      'FunctionExpression',
      null,
      [],
      tree.block(
        made,
        [end, sendOnChannel(made, name, tree.literal(made, true), tree)].map((step) => tree.run(made, step)),
      ),
    ),
  };
}

/** The abort signal of a call's context; null if this function never cancels it. */
export function signalOf(call: Syntax, { tree }: GoFile): Node | null {
  const [context] = argumentsOf(call);
  if (context?.type !== 'identifier') return null;
  const found = resolveContext(context.text, call);
  if (found === 'ended') return tree.object(call, [['aborted', tree.literal(call, true)]]);
  return found && tree.name(call, nameOf(found, tree));
}

/** True if the call's context may be cancelled before the call runs. */
export function mayBeCancelled(call: Syntax, file: GoFile): boolean {
  const [context] = argumentsOf(call);
  if (!context || NEVER_CANCELLED.test(resolveValue(context, file).text)) return false;
  const found = resolveContext(context.text, call);
  if (!found) return closest(call, ['defer_statement']) !== null;
  return found === 'ended' || enclosing(found)?.id !== enclosing(call)?.id;
}

const enclosing = (node: Syntax): Syntax | null =>
  closest(node, ['func_literal', 'function_declaration', 'method_declaration']);

/** Resolves a context variable to the call that created it; null if it comes from elsewhere. */
function resolveContext(name: string, from: Syntax): Syntax | 'ended' | null {
  for (const node of walkScopes(from)) {
    if (awaitsCancellation(node, name) || awaitsCancellation(field(node, 'communication'), name))
      return 'ended';
    const value = assignedValue(node, name);
    if (value) return makesContext(value) ? value : null;
    if (declares(node, name)) return null;
  }
  return null;
}

/** `<-ctx.Done()` */
const awaitsCancellation = (node: Syntax | null, name: string): boolean => node?.text === `<-${name}.Done()`;
