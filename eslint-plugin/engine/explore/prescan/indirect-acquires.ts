/** Finds the acquires whose NX is not written in the call. They decide only which callers are executed, never a verdict. */
import { identifiersIn } from '../../interpreter/facts.js';
import { ancestorsOf, childrenOf, isFunction, propertyName, type Node } from '../../syntax.js';
import type { CallGraph } from './call-graph.js';
import { mentionsNx } from './roles.js';

/** `redis.set(key, token, options)`, `redis.eval(ACQUIRE, …)` and custom commands, with their options or script in the same file. */
export const findIndirectAcquires = ({ calls, scripts }: CallGraph): Node[] =>
  calls.flatMap(({ node, name, role }) => {
    const script = scripts.get(name);
    const operands = script ? [script] : role === 'acquire' ? node.arguments : [];
    return operands.flatMap(withInitialisers).some((each) => mentionsNx(each) || hasSetNxText(each))
      ? node
      : [];
  });

/** An operand, and the initialisers of the variables and fields that it names. */
function withInitialisers(operand: Node): Node[] {
  if (isFunction(operand)) return [];
  const names = identifiersIn(operand);
  const statements = ancestorsOf(operand).flatMap((scope): Node[] =>
    scope.type === 'BlockStatement' || scope.type === 'Program' || scope.type === 'ClassBody'
      ? scope.body
      : [],
  );
  return [operand, ...statements.flatMap((statement) => initialisersIn(statement, names))];
}

function initialisersIn(node: Node, names: ReadonlySet<string>): Node[] {
  if (node.type === 'ExportNamedDeclaration' || node.type === 'VariableDeclaration')
    return childrenOf(node).flatMap((child) => initialisersIn(child, names));
  const [id, value] =
    node.type === 'VariableDeclarator'
      ? [node.id, node.init]
      : node.type === 'PropertyDefinition'
        ? [node.key, node.value]
        : [];
  return id && value && names.has(propertyName(id) ?? '') ? [value] : [];
}

function hasSetNxText(node: Node): boolean {
  const text =
    node.type === 'TemplateElement' ? node.value.raw : node.type === 'Literal' ? String(node.value) : null;
  if (text === null) return !isFunction(node) && childrenOf(node).some(hasSetNxText);
  const words = text.toLowerCase().split(/\W/);
  return words.includes('setnx') || (words.includes('set') && words.includes('nx'));
}
