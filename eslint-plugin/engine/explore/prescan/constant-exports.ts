/** Finds the exports that a module initialises without a call, such as keys and scripts. They are cheap to load. */
import { tracked } from '../../caches.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { addedExportIn, bindingsOf } from '../../interpreter/top-level.ts';
import {
  boundNames,
  calledName,
  childrenOf,
  isFunction,
  lastName,
  type ClassNode,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';

const constantsOf = tracked(
  (program: Program) =>
    new Set([...program.body.flatMap(constantsIn), ...(exportsNamedText(program) ? ['*'] : [])]),
);

/** True for `const SCRIPT = '…'; exports.SCRIPT = SCRIPT`. */
const exportsNamedText = (program: Program): boolean =>
  program.body.some((statement) => {
    const value = addedExportIn(statement)?.value;
    const declaration =
      value?.type === 'Identifier' ? bindingsOf(program).get(value.name)?.declaration : null;
    return (
      declaration?.type === 'VariableDeclarator' &&
      declaration.parent.kind === 'const' &&
      !!declaration.init &&
      isWrittenText(declaration.init)
    );
  });

/** True if an export is initialised without a call. */
export function isConstant(program: Program, name: string): boolean {
  const names = constantsOf(program);
  return names.has(name) || names.has('*') || (name === '*' && program.body.some(exportsConstants));
}

const exportsConstants = (statement: Node): boolean =>
  statement.type === 'ExportNamedDeclaration' && constantsIn(statement).length > 0;

function constantsIn(statement: Node): string[] {
  switch (statement.type) {
    case 'ExportAllDeclaration':
      return ['*'];
    case 'ExportNamedDeclaration':
      if (!statement.declaration) return ['*'];
      return constantsIn(statement.declaration);
    case 'ExportDefaultDeclaration':
      return calls(statement.declaration) ? [] : ['default'];
    case 'VariableDeclaration':
      return statement.declarations.flatMap(({ id, init }) => (init && calls(init) ? [] : boundNames(id)));
    case 'ExpressionStatement': {
      const { expression } = statement;
      const isExport =
        expression.type === 'AssignmentExpression' && identifiersIn(expression.left).has('exports');
      return isExport &&
        (expression.right.type === 'ObjectExpression' || isWrittenText(expression.right)) &&
        !calls(expression.right)
        ? ['*']
        : [];
    }
    case 'TSEnumDeclaration':
      return [statement.id.name];
    case 'FunctionDeclaration':
      return statement.id ? [statement.id.name] : [];
    case 'ClassDeclaration':
      return statement.id && isNamespace(statement) ? [statement.id.name] : [];
    default:
      return [];
  }
}

/** A class with static members only: `class Keys { static ORDER = 'order:lock:' }`. */
const isNamespace = ({ body }: ClassNode): boolean =>
  body.body.every(
    (member) =>
      ('static' in member && member.static && !calls(member)) ||
      (member.type === 'MethodDefinition' && member.kind === 'constructor'),
  );

/** True if evaluating the node at load time makes a call. */
const calls = (node: Node): boolean =>
  (node.type === 'CallExpression' &&
    !/^(?:freeze|require)$/.test(calledName(node)) &&
    !isWrittenText(node)) ||
  (node.type === 'NewExpression' && !isEmptyCollection(node)) ||
  (!isFunction(node) && childrenOf(node).some(calls));

/** A literal, also one that is trimmed or put together from lines, as scripts are: `['…', '…'].join('\n')`. */
function isWrittenText(node: Node): boolean {
  if (node.type === 'BinaryExpression') return node.operator === '+' && isWrittenText(node.left);
  if (node.type !== 'CallExpression') return node.type === 'Literal' || node.type === 'TemplateLiteral';
  const text = node.callee.type === 'MemberExpression' ? node.callee.object : null;
  return calledName(node) === 'join'
    ? text?.type === 'ArrayExpression'
    : calledName(node) === 'trim' && !!text && isWrittenText(text);
}

/** Such a table may hold the tokens of all requests. */
const isEmptyCollection = ({ callee, arguments: given }: TSESTree.NewExpression): boolean =>
  given.length === 0 && /^(?:Weak)?(?:Map|Set)$/.test(lastName(callee));
