/** The strings that a key expression may evaluate to. */
import { isDistinctive } from 'lockproof-engine/key-patterns';
import { propertyValuesOf, unwrap, wrapped } from '../../semantic/syntax/ast.ts';
import { builderOf } from '../../semantic/strings/builders.ts';
import type { Node } from '../../support/types.ts';
import { valuesOf } from '../../semantic/resolution/definitions.ts';
import { asParameter, resultsOf } from '../../semantic/syntax/functions.ts';
import { callersOf } from '../../semantic/resolution/references.ts';
import {
  evaluateString,
  keyPatternOf,
  keyPatternsOf,
  type CallStack,
  type Part,
} from '../../semantic/strings/evaluate.ts';
import { bindingOf, isReassigned, writesOf } from '../../semantic/syntax/variables.ts';
import { bounded } from '../../semantic/budget.ts';

const MAX_CALLER_DEPTH = 2;
const MAX_CHOICE_DEPTH = 3;

/**
 * The key as written, with each of its alternatives, and as each caller of a lock helper completes it.
 * @param isExhaustive also asks the callers of a key that has enough words to be found by them
 */
export const listSpellings = (key: Node, stack: CallStack = [], isExhaustive = false): Part[][] =>
  spellThroughCallers(key, stack, isExhaustive, 0);

const spellThroughCallers = bounded(
  (key: Node, stack: CallStack, isExhaustive: boolean, depth: number): Part[][] => {
    const parts = evaluateString(key, stack);
    const isSpecific = (keyPatternOf(parts).match(/\p{L}+/gu)?.length ?? 0) > 1;
    if (isSpecific && !isExhaustive) return [parts];
    const fn = depth < MAX_CALLER_DEPTH && parts.map(({ node }) => asParameter(node)?.fn).find(Boolean);
    return [
      parts,
      ...expandChoices(parts, stack),
      ...(fn
        ? callersOf(fn).calls.flatMap((call) =>
            spellThroughCallers(key, [...stack, call], isExhaustive, depth + 1),
          )
        : []),
    ];
  },
);

/** The places that hand a function on, as `setInterval(run, 500, KEY)` does, if its key is known only by what it is given. */
export function listUnseenCallers(key: Node, stack: CallStack): Node[] {
  const parts = evaluateString(key, stack);
  if (isDistinctive(keyPatternOf(parts))) return [];
  return parts
    .flatMap(({ node }) => asParameter(node) ?? [])
    .flatMap(({ fn }) => callersOf(fn).passedOn.filter(mayGetArguments));
}

/** True for the `run` of `keys.forEach(run)` and of `run.bind(null, KEY)`. */
function mayGetArguments(reference: Node): boolean {
  const value = wrapped(reference);
  const { parent } = value;
  if (parent?.type !== 'MemberExpression')
    return parent?.type === 'CallExpression' && parent.callee !== value;
  if (parent.property === value) return mayGetArguments(parent);
  const call = parent.parent;
  return call.type === 'CallExpression' && (call.arguments.length > 1 || mayGetArguments(call));
}

/** The most specific patterns of a key. An unknown key counts only if one of its spellings is still unknown. */
export function listPatterns(key: Node, stack: CallStack = []): string[] {
  const [written = ['*'], ...completed] = listSpellings(key, stack).map(keyPatternsOf);
  return completed.length > 0 ? completed.flat() : written;
}

/** Replaces the first hole that chooses between values, such as `name ?? 'job:lock'`, by each of them. */
function expandChoices(parts: readonly Part[], stack: CallStack, depth = 0): Part[][] {
  const index = parts.findIndex((part) => 'hole' in part && listChoices(part.node).length > 0);
  const hole = depth < MAX_CHOICE_DEPTH ? parts[index] : undefined;
  // A builder's results are read both for any call and with the arguments of this one.
  const stacks = hole?.node.type === 'CallExpression' ? [stack, [hole.node, ...stack]] : [stack];
  return (hole ? listChoices(hole.node) : []).flatMap((choice) =>
    stacks.flatMap((calls) => {
      const chosen = parts.toSpliced(index, 1, ...evaluateString(choice, calls));
      return [chosen, ...expandChoices(chosen, stack, depth + 1)];
    }),
  );
}

function listChoices(node: Node): readonly Node[] {
  switch (node.type) {
    case 'ConditionalExpression':
      return [node.consequent, node.alternate];
    case 'LogicalExpression':
      return [node.left, node.right];
    case 'Identifier': {
      const variable = bindingOf(node);
      return variable && isReassigned(variable)
        ? writesOf(variable).flatMap(({ writeExpr }) => writeExpr ?? [])
        : [];
    }
    case 'MemberExpression':
      return node.computed ? valuesOf(node.object).flatMap((table) => listEntries(table.node)) : [];
    case 'CallExpression': {
      const fn = builderOf(node);
      return fn ? resultsOf(fn) : [];
    }
    default:
      return [];
  }
}

function listEntries(table: Node | null): Node[] {
  if (table?.type === 'ArrayExpression') return table.elements.filter((element) => element !== null);
  return propertyValuesOf(table).map(unwrap);
}
