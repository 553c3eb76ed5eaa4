/** Valid Go that tree-sitter-go cannot parse. */
import { respell, toUpperCase, type Respelling } from '../respell.ts';

/** The arguments of a call that hold a type which cannot be read as an expression. */
const TYPE_ARGUMENT =
  /\(\**(?:(?:\[|map\[)[^{)]*(?:(?:interface|struct)\{\})?\)|(?:<-)?chan\b|func\b|struct\b|interface\b)/;

export const RESPELLINGS: readonly Respelling[] = [
  // new(30 * time.Second)
  respell(new RegExp(`\\bnew(?=\\()(?!${TYPE_ARGUMENT.source})`, 'g'), toUpperCase),
  // func (c Cache) Get[T any](key string)
  respell(/\[(?<=^func\s*\([^)]*\)\s*\w+\[)(?:[^[\]]|\[[^[\]]*\])*\]/gm),
  // A last declaration without a line break
  (text) => (text.endsWith('\n') ? text : `${text}\n`),
];
