/** Where a new import or require goes. */
import type { Node, Program, SourceCode, TSESTree } from '../../../support/types.js';
import { once } from '../../../support/once.js';
import { startWithOwnComments } from './header.js';
import { importEqualsSource, isDirective, programOf, requiredSource, type Syntax } from './syntax.js';
import { endOfLine, indentAt, newlineOf } from './text.js';

export interface ImportPlace {
  at: number;
  /** The white space before and after the new statement. */
  before: string;
  after: string;
  /** True if the next token would continue the new statement. */
  needsSemicolon: boolean;
}

/** Below the last import or leading require, else below the directives, else above the first statement. */
export function placeFor(sourceCode: SourceCode, syntax: Syntax, usedAt: readonly Node[]): ImportPlace {
  const program = programOf(sourceCode);
  const newline = newlineOf(sourceCode);
  const neighbour =
    (syntax === 'require' ? lastLeadingRequire(program, usedAt) : lastImport(program)) ??
    lastDirective(program);
  if (neighbour) {
    const lineEnd = endOfLine(sourceCode, neighbour.range[1]);
    return {
      at: lineEnd ?? neighbour.range[1],
      before: newline + indentAt(sourceCode, neighbour.range[0]),
      after: '',
      needsSemicolon: lineEnd === null || continuesStatement(sourceCode.getTokenAfter(neighbour)),
    };
  }
  const [first] = program.body;
  if (first) {
    const at = startWithOwnComments(sourceCode, first);
    const after = newline + indentAt(sourceCode, at);
    return { at, before: '', after, needsSemicolon: continuesStatement(sourceCode.getFirstToken(first)) };
  }
  const at = program.range[1];
  const before = /(?:^|[\r\n])[^\S\r\n]*$/.test(sourceCode.text.slice(0, at)) ? '' : newline;
  return { at, before, after: newline, needsSemicolon: false };
}

const continuesStatement = (token: TSESTree.Token | null): boolean =>
  token !== null && /^[([`/*+\-.,]/.test(token.value);

const isImport = (statement: Node): boolean =>
  statement.type === 'ImportDeclaration' || importEqualsSource(statement) !== null;

/** Prefers the last import of a package, because most code lists packages before its own files. */
const lastImport = once(({ body }: Program) => {
  const imports = body.filter(isImport);
  return imports.findLast(isOfPackage) ?? imports.at(-1);
});

const isOfPackage = (statement: Node): boolean =>
  namesPackage(statement.type === 'ImportDeclaration' ? statement.source : importEqualsSource(statement));

/** Not `./redis`, `@/lib/redis`, `~/redis`, `#redis` or `src/redis`. */
const namesPackage = (source: TSESTree.StringLiteral | null): boolean =>
  source !== null && !/^(?:[.#~/]|@\/|src\/)/.test(source.value);

const lastDirective = once(({ body }: Program) => body.findLast(isDirective));

/** The last declaration in the leading block of requires that precedes every use. As with imports, that of a package comes first. */
function lastLeadingRequire({ body }: Program, usedAt: readonly Node[]): Node | null {
  const leading: TSESTree.VariableDeclaration[] = [];
  for (const statement of body) {
    if (isDirective(statement)) continue;
    if (usedAt.some(({ range }) => range[0] < statement.range[1])) break;
    if (statement.type === 'VariableDeclaration') {
      if (!statement.declarations.every(({ init }) => requiredSource(init))) break;
      leading.push(statement);
    } else if (statement.type !== 'ExpressionStatement' || !requiredSource(statement.expression)) break;
  }
  const ofPackage = leading.findLast(({ declarations }) =>
    namesPackage(requiredSource(declarations[0].init)),
  );
  return ofPackage ?? leading.at(-1) ?? null;
}
