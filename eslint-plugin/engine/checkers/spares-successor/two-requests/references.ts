/** How a file starts its own functions. */
import { isIterationName } from '../../../knowledge/concurrency.ts';
import { promiseUseOf } from '../../../lock/promise-use.ts';
import { defineScan } from '../../../scans.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  calledName,
  contains,
  functionAround,
  functionName,
  isFunction,
  nodesOfType,
  type FunctionNode,
  type Node,
  type Program,
} from '../../../syntax.ts';

/** For each name, where it occurs. */
const findNames = defineScan('uses of names', (root: Node) =>
  Map.groupBy(nodesOfType(root, 'Identifier', 'PrivateIdentifier'), ({ name }) => name),
);

/** Where the function's name occurs outside its body. A method's name stands for the whole `this.run`. */
const listReferences = (fn: FunctionNode, program: Program): Node[] =>
  (findNames(program).get(functionName(fn)?.replace(/^#/, '') ?? '') ?? [])
    .map((name) =>
      name.parent.type === 'MemberExpression' && name.parent.property === name ? name.parent : name,
    )
    .filter((use) => !contains(fn.body, use));

const callOf = (use: Node): Node | null =>
  use.parent?.type === 'CallExpression' && use.parent.callee === use ? use.parent : null;

/** True if the function is private to its file or class, is called there, and is passed on only by itself, as to `setTimeout`. */
export function isOnlyCalledDirectly(fn: FunctionNode, program: Program): boolean {
  const { parent } = fn;
  const isPrivate =
    parent.type === 'MethodDefinition' || parent.type === 'PropertyDefinition'
      ? parent.accessibility === 'private' || parent.key.type === 'PrivateIdentifier'
      : (parent.type === 'Program' || parent.type === 'VariableDeclarator') &&
        !ancestorsOf(fn).some(({ type }) => type.startsWith('Export'));
  const references = listReferences(fn, program);
  const calls = references.filter(callOf);
  return isPrivate && calls.length > 0 && references.length === calls.length + 1;
}

/** True for a pool: `Promise.all([run(), run()])`, `Array.from({ length }, run)`, or `void run()` in a loop. */
export function isStartedSideBySide(fn: FunctionNode, program: Program): boolean {
  const starts = listReferences(fn, program).flatMap((use) => {
    const call = callOf(use);
    return call ? (promiseUseOf(call) === 'awaited' ? [] : call) : isGivenToIteration(use) ? use : [];
  });
  return starts.some((start) => {
    const owner = functionAround(start);
    return (
      ancestorsInFunction(start).some(({ type }) => FOR_LOOPS.has(type)) ||
      isGivenToIteration(start) ||
      (!!owner && isGivenToIteration(owner)) ||
      starts.some((other) => other !== start && isBeside(other, start))
    );
  });
}

const isGivenToIteration = (node: Node): boolean =>
  node.parent?.type === 'CallExpression' &&
  node.parent.callee !== node &&
  (isIterationName(calledName(node.parent)) || calledName(node.parent) === 'from');

const FOR_LOOPS: ReadonlySet<string> = new Set(['ForStatement', 'ForInStatement', 'ForOfStatement']);
const LISTS: ReadonlySet<string> = new Set(['ArrayExpression', 'BlockStatement', 'Program']);
const CHOICES: ReadonlySet<string> = new Set(['ConditionalExpression', 'IfStatement', 'SwitchCase']);

/** True for two items of one array, or two statements of one block. */
function isBeside(a: Node, b: Node): boolean {
  const [first, second] = [a, b].map((node) =>
    ancestorsOf(node).find((each) => LISTS.has(each.type) || CHOICES.has(each.type) || isFunction(each)),
  );
  return !!first && first === second && LISTS.has(first.type);
}
