/** Finds functions unrelated to locks. They make up most of a large file and are lowered as opaque work. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { REDIS_NAME } from './clients.ts';

const COMMAND_CALL = /\bnx\b|setnx|\.(?:delete|expire|eval|incr|exists|acquire|release)\w*\(/;

/** True if the code names Redis or a lock. */
export const isRelevant = (code: string): boolean =>
  REDIS_NAME.test(code) || COMMAND_CALL.test(code) || (code.match(/\w{4,}/g) ?? []).some(hasLockWord);

/** Short functions are cheap to execute and may build keys or tokens. */
const SHORT = 500;

/** @returns their start offsets */
export function findUnrelatedFunctions(root: Syntax): ReadonlySet<number> {
  const functions = functionsIn(root);
  const unrelated = new Map(
    functions
      // Other methods read the attributes that a constructor sets.
      .filter(({ name, text }) => name !== '__init__' && text.length > SHORT && !isRelevant(text))
      .map((each) => [each.start, each]),
  );
  let frontier = functions.filter(({ start }) => !unrelated.has(start)).map(({ name }) => name);
  // Callers of a relevant function are relevant too.
  while (frontier.length > 0 && unrelated.size > 0) {
    const calls = new RegExp(`\\b(?:${frontier.join('|')})\\b`);
    const callers = [...unrelated.values()].filter(({ text }) => calls.test(text));
    for (const { start } of callers) unrelated.delete(start);
    frontier = callers.map(({ name }) => name);
  }
  return new Set(unrelated.keys());
}

/** Top-level functions and methods. */
const functionsIn = (block: Syntax): { name: string; text: string; start: number }[] =>
  childrenOf(block).flatMap((each) => {
    const node = each.type === 'decorated_definition' ? (field(each, 'definition') ?? each) : each;
    if (node.type === 'class_definition') return functionsIn(field(node, 'body') ?? node);
    if (node.type !== 'function_definition') return [];
    return [{ name: fieldText(node, 'name'), text: fieldText(node, 'body'), start: node.startIndex }];
  });
