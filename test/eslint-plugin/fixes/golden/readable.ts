/** What users read of a golden case: each key is a pattern or an expression of theirs, and each message is a whole sentence. */
import type { Files } from '../../../support/project.ts';
import type { Fixed } from '../fix-project.ts';

/** `this`, an object, a function, or nothing. */
const NO_KEY = /^(?:this$|self$|\{|function\b|(?:async )?(?:\([^()]*\)|\w+) =>|$)/;

/** An unfilled placeholder, a missing value, or the start of a sentence in the middle of one. */
const BROKEN_SENTENCE =
  /\{\{\w+\}\}|\[object |undefined|\bNaN\b|``| {2}| [,.:](?: |$)|[a-z,] Th(?:e|is) |^(?:the|this|an?) /;

/** True if the code stands in the text, and starts and ends at no word's middle. */
function isWrittenIn(text: string, code: string): boolean {
  const parts = text.replaceAll(/\s+/g, ' ').split(code);
  return parts.slice(1).some((after, index) => !/\w$/.test(parts[index] ?? '') && !/^\w/.test(after));
}

export function listUnreadable(before: Files, { files, found, left, locks }: Fixed): string[] {
  const texts = [...Object.values(before), ...Object.values(files)];
  const findings = [...found, ...left];
  const keys = [
    ...locks.map(({ key, keyPattern }) => ({ key, pattern: keyPattern })),
    ...findings.flatMap(({ outline }) => outline ?? []),
  ];
  const isExpression = (key: string): boolean =>
    !NO_KEY.test(key) && texts.some((text) => isWrittenIn(text, key));
  return [
    ...keys.flatMap(({ key, pattern }) =>
      key === (pattern ?? '*') || isExpression(key) ? [] : `key: ${key}`,
    ),
    ...findings.flatMap(({ message }) =>
      message.includes('`this`') || BROKEN_SENTENCE.test(message.replaceAll(/`[^`]+`/g, 'CODE'))
        ? message
        : [],
    ),
  ];
}
