/** Lowers Python functions. */
import type { Node } from '../../support/types.ts';
import { childrenOf, closest, field, type Syntax } from '../syntax.ts';
import { startOf, type Span, type Tree } from '../tree.ts';
import { applyAtomic } from './database.ts';
import { lowerExpression } from './expressions.ts';
import type { PythonFile } from './file.ts';
import { lowerStatements } from './statements.ts';

const RECEIVER = /^(?:self|cls|mcs)$/;

/** `key=key` captures the outer variable. In JavaScript, that default would read the parameter itself. */
const capturesOuterName = (param: Syntax): boolean => {
  const value = field(param, 'value');
  return !!value && value.text === field(param, 'name')?.text;
};

const capturedValueOf = (param: Syntax, tree: Tree): Node => tree.name(param, `default@${tree.idOf(param)}`);

/** Evaluates such defaults where the function is defined. */
export const captureDefaults = (definition: Syntax, file: PythonFile): Node[] =>
  childrenOf(field(definition, 'parameters'))
    .filter(capturesOuterName)
    .map((param) =>
      file.tree.declare(
        param,
        capturedValueOf(param, file.tree),
        lowerExpression(field(param, 'value') ?? param, file),
        'var',
      ),
    );

/** @param node a function or a lambda */
export function lowerParameters(node: Syntax, file: PythonFile, hasCapturedDefaults = false): Node[] {
  const { tree } = file;
  const params = childrenOf(field(node, 'parameters')).filter(
    ({ text, type }) => !RECEIVER.test(text) && type !== 'dictionary_splat_pattern',
  );
  return params.flatMap((param, index): Node[] => {
    const name = param.type === 'identifier' ? param : (field(param, 'name') ?? childrenOf(param)[0]);
    if (!name || param.type.endsWith('_separator')) return [];
    const isRest = param.type === 'list_splat_pattern' || name.type === 'list_splat_pattern';
    if (name.type === 'dictionary_splat_pattern') return [];
    // Parameters after `*args` are keyword-only.
    if (isRest && index < params.length - 1) return [];
    const id = tree.name(name, name.text.replace(/^\*/, ''));
    if (isRest) return [tree.make(param, 'RestElement', { argument: id })];
    // A lambda has no statement before it, so its body reads the outer variable instead.
    if (node.type === 'lambda' && params.slice(index).every(capturesOuterName)) return [];
    const value = field(param, 'value');
    if (!value) return [id];
    const isCaptured = hasCapturedDefaults && capturesOuterName(param);
    const right = isCaptured ? capturedValueOf(param, tree) : lowerExpression(value, file);
    return [tree.make(param, 'AssignmentPattern', { left: id, right })];
  });
}

/** Python calls block, so functions are lowered as async and calls are awaited. */
export function lowerFunction(
  node: Syntax,
  kind: 'FunctionDeclaration' | 'FunctionExpression',
  file: PythonFile,
  isAsync = true,
): Node {
  const { tree } = file;
  const [name, body] = [field(node, 'name'), field(node, 'body') ?? node];
  const start = startOf(body);
  const first = childrenOf(field(node, 'parameters'))[0]?.text ?? '';
  const isMethod = kind === 'FunctionExpression' && RECEIVER.test(first);
  const inside: PythonFile = {
    ...file,
    outer: outerNames(body.text),
    loop: null,
    isManager: file.outline.managers.has(name?.text ?? ''),
    caught: null,
  };
  const id = kind === 'FunctionDeclaration' && name ? tree.id(name) : null;
  const params = lowerParameters(node, file, kind === 'FunctionDeclaration');
  const statements =
    file.unrelated.has(node.startIndex) || file.isTest(node)
      ? [opaqueBody(node, start, tree)]
      : applyAtomic(decoratorsOf(node), lowerStatements(body, inside), tree);
  const block = tree.block(body, isMethod ? [tree.declareReceiver(start, first), ...statements] : statements);
  return tree.fn(node, kind, id, params, block, { async: isAsync, generator: yields(body) });
}

const decoratorsOf = ({ parent }: Syntax): Syntax[] =>
  parent?.type === 'decorated_definition' ? childrenOf(parent).slice(0, -1) : [];

/** Replaces the body of an unrelated function with opaque, slow work. */
function opaqueBody(node: Syntax, at: Span, tree: Tree): Node {
  const work = tree.name(at, `work@${tree.idOf(node)}`);
  return tree.returns(at, tree.invoke(at, work, []));
}

/** The names in `global order_lock` and `nonlocal token`. */
const outerNames = (text: string): ReadonlySet<string> =>
  new Set(
    [...text.matchAll(/^[ \t]*(?:global|nonlocal)[ \t]+(.+)$/gm)].flatMap(([, names = '']) =>
      names.split(/[\s,]+/),
    ),
  );

/** True if the function itself yields, ignoring nested functions. */
const yields = (body: Syntax): boolean =>
  /\byield\b/.test(body.text) &&
  body
    .descendantsOfType('yield')
    .some((each) => closest(each, ['function_definition', 'lambda'])?.id === body.parent?.id);
