/** Contexts that a function ends itself. What is sent on one afterwards never gets to Redis. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { type GoFile } from './file.js';
import { declares, outwards, valueGiven } from './scopes.js';
import { signalled } from './values.js';
import { argumentsOf, around, field } from '../syntax.js';

const MAKES_CONTEXT = /^(?:context\.With(?:Cancel|Deadline|Timeout)(?:Cause)?|signal\.NotifyContext)$/;

/** `ctx, cancel := context.WithTimeout(…)` */
export const makesContext = (value: Syntax | undefined): boolean =>
  value?.type === 'call_expression' && MAKES_CONTEXT.test(field(value, 'function')?.text ?? '');

/** The signal of a context, by the place that makes it: names are used again. */
const nameOf = ({ startIndex }: Syntax): string => `context@${startIndex}`;

/** A context that goes on, and the function that ends it. */
export function openContext(made: Syntax, { tree }: GoFile): { signal: Node; cancel: Node } {
  const name = nameOf(made);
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
        [end, signalled(made, name, tree.literal(made, true), tree)].map((step) => tree.run(made, step)),
      ),
    ),
  };
}

/** What tells whether the context of a call has ended; null where nobody here ends it. */
export function signalOf(call: Syntax, { tree }: GoFile): Node | null {
  const [context] = argumentsOf(call);
  if (context?.type !== 'identifier') return null;
  const found = lookUp(context.text, call);
  if (found === 'ended') return tree.object(call, [['aborted', tree.literal(call, true)]]);
  return found && tree.name(call, nameOf(found));
}

/** Can the context of a call have ended before it? A function that is called later may find it so. */
export function mayHaveEnded(call: Syntax): boolean {
  const [context] = argumentsOf(call);
  const found = context && lookUp(context.text, call);
  return found === 'ended' || (!!found && enclosing(found)?.id !== enclosing(call)?.id);
}

const enclosing = (node: Syntax): Syntax | null =>
  around(node, ['func_literal', 'function_declaration', 'method_declaration']);

/** The call that made a context, as a name means it at a place; null for a context from elsewhere. */
function lookUp(name: string, from: Syntax): Syntax | 'ended' | null {
  for (const node of outwards(from)) {
    if (isEnd(node, name) || isEnd(field(node, 'communication'), name)) return 'ended';
    const value = valueGiven(node, name);
    if (value) return makesContext(value) ? value : null;
    if (declares(node, name)) return null;
  }
  return null;
}

/** `<-ctx.Done()` */
const isEnd = (node: Syntax | null, name: string): boolean => node?.text === `<-${name}.Done()`;
