/** Valid Java that tree-sitter-java cannot parse. */
import { respell, toUpperCase, type Respelling } from '../respell.ts';

export const RESPELLINGS: readonly Respelling[] = [
  // String @Nullable ... tags
  respell(/(?:@[\w.]+(?:\s*\((?:[^()]|\([^()]*\))*\))?\s*)+(?=\.\.\.)/g),
  // case Circle _, Square _ ->
  respell(/(?<=\bcase\s)(?:\s*[\w.<>?]+(?:\s+_|\((?:[^()]|\([^()]*\))*\))\s*,)+/g),
  // case Shape.Circle(var radius)
  respell(/(?<!\bnew\s+|[\w.])(?:\w+\.)+(?=[A-Z]\w*(?:<[^()\n]*>)?\()/g, (prefix) =>
    prefix.replaceAll('.', '_'),
  ),
  // case final String name, Point(final int x)
  respell(/\bfinal\b(?<=(?:\bcase\s|[(,])\s*final)/g),
  // import module java.base;
  respell(/\bmodule(?<=\bimport\s+module)(?=\s+\w)/g),
  // Statements before super(…) or this(…)
  respell(/\b(?:super|this)(?=\s*\()(?<![{.]\s*\w+)/g, toUpperCase),
  // Unicode escapes and currency signs in names
  respell(/(?<!\\)\\u+[\da-fA-F]{4}|\p{Sc}/gu, (letter) => '$'.repeat(letter.length)),
  // 0_755
  respell(/\b0_+(?=\d)/g, (zero) => '0'.repeat(zero.length)),
];
