/**
 * Cuts a file down to the declarations at some offsets and those that they refer to. Declarations are found by a heuristic that
 * works in every language, their indentation; the caller checks that the excerpt still reproduces the finding.
 */
import type { Token } from './tokens.ts';

interface Declaration {
  /** For a class, without its members. */
  readonly tokens: readonly Token[];
  readonly parent: Declaration | null;
  /** Its code without strings and decorator lines. */
  readonly code: string;
}

const CONTINUATION = /^(?:[)\]{}.]|else|elif|except|finally|end)$/;
const CLASS = /^[\w ]*\bclass\b/;
/** Imports, constructors and grouped declarations bind many names, so they stay whenever their parent does. */
const PREAMBLE =
  /^(?:(?:package|import|from)\b|(?:const|var|type) *[({]|<\/?script|[\w ]*\b(?:constructor|__init__)\()/;
const DECLARED_NAME =
  /(?<=\b(?:class|const|enum|function|interface|let|type|var) )[\w$]+|[\w$]+(?= *[(=;:<])/g;

export function selectExcerpt(tokens: readonly Token[], offsets: readonly number[]): Token[] {
  const declarations = splitDeclarations(tokens, null);
  const anchors = new Set(offsets.map((at) => tokens.find(({ offset, text }) => offset + text.length > at)));
  const isPreamble = (each: Declaration, parent: Declaration | null): boolean =>
    each.parent === parent && PREAMBLE.test(each.code);
  const names = new Map(declarations.map((each) => [each, listDeclaredNames(each)]));
  const kept = new Set(
    declarations.filter((each) => isPreamble(each, null) || each.tokens.some((token) => anchors.has(token))),
  );
  // Iterating a Set also visits what is added meanwhile.
  for (const declaration of kept) {
    if (declaration.parent) kept.add(declaration.parent);
    const used = new Set(declaration.tokens.flatMap(listUsedNames));
    for (const [other, declared] of names) {
      if (isPreamble(other, declaration) || declared.some((name) => used.has(name))) kept.add(other);
    }
  }
  return [...kept].flatMap((each) => each.tokens).sort((a, b) => a.offset - b.offset);
}

/** In a string, only the names that follow a brace can be interpolated. */
const listUsedNames = ({ kind, text }: Token): string[] =>
  kind === 'name' ? [text] : (text.match(/(?<=\{[\w$.]*)[\w$]+/g) ?? []);

function listDeclaredNames({ code }: Declaration): string[] {
  const header = /^[^={\n]*=?/.exec(code.replace(/^func (?:\(.*?\))?/, ''))?.[0] ?? '';
  return header.replace(/\(.*/, '(').match(DECLARED_NAME) ?? [];
}

/** Null unless the token starts a line. */
const indentOf = ({ space }: Token): number | null =>
  space.includes('\n') ? space.length - space.lastIndexOf('\n') - 1 : null;

function splitDeclarations(tokens: readonly Token[], parent: Declaration | null): Declaration[] {
  const level = tokens[0] && indentOf(tokens[0]);
  const groups: Token[][] = [];
  let isDecorated = false;
  let depth = 0;
  for (const token of tokens) {
    if (groups.length === 0 || (depth === 0 && indentOf(token) === level && !CONTINUATION.test(token.text))) {
      if (!isDecorated) groups.push([]);
      isDecorated = token.text === '@';
    }
    if (token.kind === 'other')
      depth += Number('([{'.includes(token.text)) - Number(')]}'.includes(token.text));
    if (token.text === ';') isDecorated = false;
    groups.at(-1)?.push(token);
  }
  return groups.flatMap((group) => toDeclarations(group, parent));
}

function toDeclarations(tokens: readonly Token[], parent: Declaration | null): Declaration[] {
  const code = tokens
    .map(({ kind, space, text }) => space + (kind === 'string' ? '' : text))
    .join('')
    .replace(/^\s*(?:@[\w.]+(?:\([^)]*\))?\s*)*/, '');
  const keyword = CLASS.test(code) ? tokens.findIndex(({ text }) => text === 'class') : Infinity;
  const start = tokens.findIndex(
    (token, index) =>
      index > keyword && indentOf(token) !== null && /^[{:]$/.test(tokens[index - 1]?.text ?? ''),
  );
  if (start < 0) return [{ tokens, parent, code }];
  const end =
    tokens[start - 1]?.text === '{' ? tokens.findLastIndex(({ text }) => text === '}') : tokens.length;
  const shell = { tokens: [...tokens.slice(0, start), ...tokens.slice(end)], parent, code };
  return [shell, ...splitDeclarations(tokens.slice(start, end), shell)];
}
