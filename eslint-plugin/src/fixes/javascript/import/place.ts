/** Where a new import or require goes. */
import { isBuiltin } from 'node:module';
import type { Node, Program, SourceCode, TSESTree } from '../../../support/types.ts';
import { startWithOwnComments } from './header.ts';
import { importEqualsSource, isDirective, requiredSource, specifierOf, type Syntax } from './syntax.ts';
import { endOfLine, indentAt, newlineOf } from './text.ts';

export interface ImportPlace {
  at: number;
  /** The white space before and after the new statement. */
  before: string;
  after: string;
  /** True if the next token would continue the new statement. */
  needsSemicolon: boolean;
}

/** Below the last import or leading require of its group, else below the directives and the file's header. */
export function placeFor(
  sourceCode: SourceCode,
  { syntax, source }: { syntax: Syntax; source: string },
  usedAt: readonly Node[],
): ImportPlace {
  const program = sourceCode.ast;
  const newline = newlineOf(sourceCode);
  const loads = syntax === 'require' ? listLeadingRequires(program, usedAt) : program.body.filter(isImport);
  const first = program.body.find((statement) => !isDirective(statement));
  const start = first && startWithOwnComments(sourceCode, first);
  const directive = program.body.findLast(isDirective);
  const hasHeader = (first ? sourceCode.getCommentsBefore(first) : []).some(
    ({ loc, range }) => loc.start.line > (directive?.loc.end.line ?? 0) && range[0] < (start ?? 0),
  );
  const neighbour = findNeighbour(program, loads, source) ?? (hasHeader ? undefined : directive);
  if (neighbour) {
    const lineEnd = endOfLine(sourceCode, neighbour.range[1]);
    return {
      at: lineEnd ?? neighbour.range[1],
      before: newline + indentAt(sourceCode, neighbour.range[0]),
      after: '',
      needsSemicolon: lineEnd === null || continuesStatement(sourceCode.getTokenAfter(neighbour)),
    };
  }
  if (first && start !== undefined) {
    const after = newline + indentAt(sourceCode, start);
    return {
      at: start,
      before: '',
      after,
      needsSemicolon: continuesStatement(sourceCode.getFirstToken(first)),
    };
  }
  const at = program.range[1];
  const before = /(?:^|[\r\n])[^\S\r\n]*$/.test(sourceCode.text.slice(0, at)) ? '' : newline;
  return { at, before, after: newline, needsSemicolon: false };
}

const continuesStatement = (token: TSESTree.Token | null): boolean =>
  token !== null && /^[([`/*+\-.,]/.test(token.value);

const isImport = (statement: Node): boolean =>
  statement.type === 'ImportDeclaration' || importEqualsSource(statement) !== null;

/** Most code lists Node's modules, then packages, then its own files. Undefined if the new line goes above them all. */
function findNeighbour({ body }: Program, loads: readonly Node[], source: string): Node | undefined {
  const lastOf = (isInGroup: (name: string) => boolean): Node | undefined =>
    loads.findLast((one) => isInGroup(specifierOf(one)?.value ?? '.'));
  if (!namesPackage(source)) return loads.at(-1);
  // A module that is loaded only for its effect, such as a polyfill, has to stay ahead.
  const [first] = loads;
  const mayLead =
    first === body[0] && !(first?.type === 'ImportDeclaration' && first.specifiers.length === 0);
  return (
    (isBuiltin(source) ? lastOf(isBuiltin) : undefined) ??
    lastOf(namesPackage) ??
    (mayLead ? undefined : loads.at(-1))
  );
}

/** Not `./redis`, `@/lib/redis`, `~/redis`, `#redis` or `src/redis`. */
const namesPackage = (source: string): boolean => !/^(?:[.#~/]|@\/|src\/)/.test(source);

/** The declarations in the leading block of requires that precede every use. */
function listLeadingRequires({ body }: Program, usedAt: readonly Node[]): Node[] {
  const leading: TSESTree.VariableDeclaration[] = [];
  for (const statement of body) {
    if (isDirective(statement)) continue;
    if (usedAt.some(({ range }) => range[0] < statement.range[1])) break;
    if (statement.type === 'VariableDeclaration') {
      if (!statement.declarations.every(({ init }) => requiredSource(init))) break;
      leading.push(statement);
    } else if (statement.type !== 'ExpressionStatement' || !requiredSource(statement.expression)) break;
  }
  return leading;
}
