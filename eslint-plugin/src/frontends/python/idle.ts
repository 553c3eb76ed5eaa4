/** Functions that have nothing to do with locks: most of a large file. Others who call them see them as somebody else's. */
import type { Node as Syntax } from 'web-tree-sitter';
import { field, partsOf } from '../syntax.js';

const MATTERS =
  /lock|redis|valkey|cache|mutex|lease|leader|exclusive|\bnx\b|setnx|\.(?:delete|expire|eval|incr|exists)\(/i;

/** To read them costs nothing, and they may make keys and tokens. */
const SHORT = 500;

/** @returns where they begin */
export function idleIn(root: Syntax): ReadonlySet<number> {
  const functions = functionsIn(root);
  const idle = new Map(
    functions
      // What a constructor gives to its object is asked for elsewhere.
      .filter(({ name, text }) => name !== '__init__' && text.length > SHORT && !MATTERS.test(text))
      .map((each) => [each.start, each]),
  );
  let news = functions.filter(({ start }) => !idle.has(start)).map(({ name }) => name);
  // Whoever calls one that matters does so, too.
  while (news.length > 0 && idle.size > 0) {
    const calls = new RegExp(`\\b(?:${news.join('|')})\\b`);
    const callers = [...idle.values()].filter(({ text }) => calls.test(text));
    for (const { start } of callers) idle.delete(start);
    news = callers.map(({ name }) => name);
  }
  return new Set(idle.keys());
}

/** Those of the file, and the methods of its classes. */
const functionsIn = (block: Syntax): { name: string; text: string; start: number }[] =>
  partsOf(block).flatMap((each) => {
    const node = each.type === 'decorated_definition' ? (field(each, 'definition') ?? each) : each;
    if (node.type === 'class_definition') return functionsIn(field(node, 'body') ?? node);
    if (node.type !== 'function_definition') return [];
    return [
      {
        name: field(node, 'name')?.text ?? '',
        text: field(node, 'body')?.text ?? '',
        start: node.startIndex,
      },
    ];
  });
