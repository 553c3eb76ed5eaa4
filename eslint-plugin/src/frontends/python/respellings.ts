/** Valid Python that tree-sitter-python cannot parse. */
import { blank, respell, STRING, type Respelling } from '../respell.ts';

/** A line break with the comment before it and the indentation after it. */
const LINE_BREAK = /(?:#[^\n]*|\r)?\n[ \t]*/;
/** The star in `pair = *[1], 2`. */
const UNPACKS_LITERAL = /\*(?=[[({"'])(?<=(?:[=,]|\breturn|\byield|\bin) *\*)/;
const TOKEN = new RegExp(`${STRING.source}|${LINE_BREAK.source}|${UNPACKS_LITERAL.source}|[()[\\]{}]`, 'g');

/** Within brackets, the grammar ends a block at a line that is indented less than its statement. Outside them, it unpacks only names. */
const respellByDepth: Respelling = (text) => {
  let depth = 0;
  let statementIndent = 0;
  return text.replace(TOKEN, (token) => {
    if ('([{'.includes(token)) depth += 1;
    else if (')]}'.includes(token)) depth -= 1;
    else if (token === '*') return depth === 0 ? ' ' : token;
    else if (!/^["']/.test(token)) {
      const indent = token.length - token.indexOf('\n') - 1;
      if (depth === 0) statementIndent = indent;
      else if (indent < statementIndent) return blank(token);
    }
    return token;
  });
};

export const RESPELLINGS: readonly Respelling[] = [
  respell(/\r(?!\n)/g, () => '\n'),
  respellByDepth,
  // class Box[T = int]
  respell(/\[(?<=\b(?:class|def|type) +\w+\[)(?:[^[\]]|\[(?:[^[\]]|\[[^[\]]*\])*\])*\](?=\s*[(:=])/g),
  // lazy import json
  respell(/\blazy (?= *(?:import|from) )/g, () => 'pass;'),
  // {**part for part in parts}
  respell(/\*\*(?<=\{\s*\*\*)(?=[\w.]+\s+for\b)/g),
];
