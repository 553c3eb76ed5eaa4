/** Functions, with their parameters. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { field, partsOf } from '../syntax.js';
import type { Span, Tree } from '../tree.js';
import { expression } from './expressions.js';
import type { PythonFile } from './file.js';
import { statementsOf } from './statements.js';

const FIRST = /^(?:self|cls|mcs)$/;

/** @param node a function or a lambda */
export function parametersOf(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const params = partsOf(field(node, 'parameters')).filter(
    ({ text, type }) => !FIRST.test(text) && type !== 'dictionary_splat_pattern',
  );
  return params.flatMap((param, index): Node[] => {
    const name = param.type === 'identifier' ? param : (field(param, 'name') ?? partsOf(param)[0]);
    if (!name || param.type.endsWith('_separator')) return [];
    const isRest = param.type === 'list_splat_pattern' || name.type === 'list_splat_pattern';
    if (name.type === 'dictionary_splat_pattern') return [];
    // What stands behind is given by name alone.
    if (isRest && index < params.length - 1) return [];
    const id = tree.name(name, name.text.replace(/^\*/, ''));
    if (isRest) return [tree.make(param, 'RestElement', { argument: id })];
    const value = field(param, 'value');
    return [value ? tree.make(param, 'AssignmentPattern', { left: id, right: expression(value, file) }) : id];
  });
}

/** Calls in Python wait for their answers here, so that all functions can wait. */
export function functionOf(
  node: Syntax,
  kind: 'FunctionDeclaration' | 'FunctionExpression',
  file: PythonFile,
  isAsync = true,
): Node {
  const { tree } = file;
  const [name, body] = [field(node, 'name'), field(node, 'body') ?? node];
  const start = { startIndex: body.startIndex, endIndex: body.startIndex };
  const first = partsOf(field(node, 'parameters'))[0]?.text ?? '';
  const isMethod = kind === 'FunctionExpression' && FIRST.test(first);
  const inside: PythonFile = {
    ...file,
    outer: outerNames(body.text),
    loop: null,
    isManager: file.outline.managers.has(name?.text ?? ''),
    caught: null,
  };
  return tree.make(node, kind, {
    id: kind === 'FunctionDeclaration' && name ? tree.name(name, name.text) : null,
    params: parametersOf(node, file),
    body: tree.block(body, [
      ...(isMethod
        ? [tree.declare(start, tree.name(start, first), tree.make(start, 'ThisExpression'), 'const')]
        : []),
      ...(file.idle.has(node.startIndex) || file.isTest(node)
        ? [elsewhere(node, start, tree)]
        : statementsOf(body, inside)),
    ]),
    async: isAsync,
    generator: yields(body),
    expression: false,
  });
}

/** What a function does that has nothing to do with locks: something, and it takes its time. */
function elsewhere(node: Syntax, at: Span, tree: Tree): Node {
  const work = tree.name(at, `work@${node.startIndex}`);
  return tree.make(at, 'ReturnStatement', { argument: tree.wait(at, tree.call(at, work, [])) });
}

/** The names in `global order_lock` and `nonlocal token`. */
const outerNames = (text: string): ReadonlySet<string> =>
  new Set(
    [...text.matchAll(/^[ \t]*(?:global|nonlocal)[ \t]+(.+)$/gm)].flatMap(([, names = '']) =>
      names.split(/[\s,]+/),
    ),
  );

/** Does it hand out values itself, and none of the functions in it? */
const yields = (body: Syntax): boolean =>
  /\byield\b/.test(body.text) &&
  body.descendantsOfType('yield').some((each) => {
    let at = each.parent;
    while (at && at.id !== body.id && !/^(?:function_definition|lambda)$/.test(at.type)) at = at.parent;
    return at?.id === body.id;
  });
