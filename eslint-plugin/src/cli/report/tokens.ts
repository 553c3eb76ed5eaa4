/** A lexer for all supported languages. It only separates comments, strings, names and numbers, and every word is anonymised wherever it lands. */
import type { LanguageId } from '../../api/index.ts';

export interface Token {
  readonly kind: 'name' | 'number' | 'other' | 'string';
  readonly text: string;
  readonly offset: number;
  /** The white space before it, without comments. */
  readonly space: string;
}

const QUOTED = /"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'/;
const TRIPLE_QUOTED = /"""[^]*?"""|'''[^]*?'''/;
const SLASH_COMMENT = /\/\/.*|\/\*[^]*?\*\//;
const TEMPLATE_OR_REGEX = /`(?:\\[^]|[^`\\])*`|(?<=[(,=:!&|?] ?)\/(?:\\.|\[[^\]\n]*\]|[^/\\\n[])+\//;

const SYNTAX: Readonly<Record<LanguageId, { comment: RegExp; string: RegExp }>> = {
  javascript: { comment: SLASH_COMMENT, string: TEMPLATE_OR_REGEX },
  typescript: { comment: SLASH_COMMENT, string: TEMPLATE_OR_REGEX },
  go: { comment: SLASH_COMMENT, string: /`[^`]*`/ },
  java: { comment: SLASH_COMMENT, string: TRIPLE_QUOTED },
  python: { comment: /#.*/, string: TRIPLE_QUOTED },
  lua: { comment: /--\[=*\[[^]*?\]=*\]|--.*/, string: /\[=*\[[^]*?\]=*\]/ },
};

export function tokenize(source: string, language: LanguageId): Token[] {
  const { comment, string } = SYNTAX[language];
  const pattern = String.raw`(\s+)|(${comment.source})|(${string.source}|${QUOTED.source})|([\p{L}_$][\p{L}\p{N}_$]*)|(\d\w*)|[^]`;
  const tokens: Token[] = [];
  let space = '\n';
  for (const match of source.matchAll(new RegExp(pattern, 'gu'))) {
    const [text, isSpace, isComment, isString, isName, isNumber] = match;
    if (isSpace) space += text.replaceAll('\r', '');
    else if (!isComment) {
      tokens.push({
        kind: isString ? 'string' : isName ? 'name' : isNumber ? 'number' : 'other',
        text,
        offset: match.index,
        space,
      });
      space = '';
    }
  }
  return tokens;
}
