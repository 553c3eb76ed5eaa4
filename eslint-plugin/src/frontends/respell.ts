/**
 * The tree-sitter grammars lag behind their languages. A respelling rewrites valid syntax that a grammar lacks into syntax that it
 * has, and keeps every offset. It decides only the shape of the tree: the text of each node still comes from the file.
 */
export type Respelling = (text: string) => string;

export const blank = (text: string): string => ' '.repeat(text.length);

/** @param replace returns a text of the same length */
export const respell =
  (pattern: RegExp, replace: (match: string) => string = blank): Respelling =>
  (text) =>
    text.replace(pattern, replace);

/** Turns a keyword into an identifier. */
export const toUpperCase = (word: string): string => word.toUpperCase();

/** A string or character literal of Go, Java or Python. */
export const STRING = /("""|''')(?:\\[^]|[^\\])*?\1|(["'])(?:\\[^]|[^\\\n])*?\2|`[^`]*`/;
