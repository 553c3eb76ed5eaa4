/** Finds the acquires whose NX is not written in the call. They decide only which callers are executed, never a verdict. */
import { tracked } from '../../caches.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { mayAcquireInLua } from '../../knowledge/commands.ts';
import {
  ancestorsOf,
  childrenOf,
  isFunction,
  literalTextOf,
  propertyName,
  type Node,
  type TSESTree,
} from '../../syntax.ts';
import type { CallGraph } from './call-graph.ts';
import { importsOf } from './module-bindings.ts';
import { mentionsNx } from './roles.ts';

/** `redis.set(key, token, options)`, `redis.eval(ACQUIRE, …)` and custom commands, with their options or script in the same file. */
export const findIndirectAcquires = ({ calls, scripts }: CallGraph): Node[] =>
  calls.flatMap(({ node, name, role }) => {
    const script = scripts.get(name);
    const operands = script ? [script] : role === 'acquire' ? node.arguments : [];
    const hasNx = operands
      .flatMap(withInitialisers)
      .some((each) => mentionsNx(each) || hasAcquiringScript(each));
    return hasNx || (name === 'set' && hasImportedOption(node)) ? node : [];
  });

/** True for `set(key, value, EX, ttl, MODE)`: beside a TTL there is a further option, and only another file knows which. */
function hasImportedOption(call: TSESTree.CallExpression): boolean {
  const [, , first, , last] = call.arguments;
  const program = ancestorsOf(call).at(-1);
  if (!first || !last || program?.type !== 'Program') return false;
  const imported = importedNamesOf(program);
  return [first, last].some((option) => [...identifiersIn(option)].some((name) => imported.has(name)));
}

const importedNamesOf = tracked(
  (program: TSESTree.Program): ReadonlySet<string> =>
    new Set(importsOf(program).flatMap(({ aliases }) => [...aliases.values()])),
);

/** An operand, and the initialisers of the variables and fields that it names. */
function withInitialisers(operand: Node): Node[] {
  if (isFunction(operand)) return [];
  const names = [...identifiersIn(operand)];
  const scopes = ancestorsOf(operand).filter(isScope).map(initialisersOf);
  return [operand, ...scopes.flatMap((scope) => names.flatMap((name) => scope.get(name) ?? []))];
}

type Scope = TSESTree.BlockStatement | TSESTree.ClassBody | TSESTree.Program;

const isScope = (node: Node): node is Scope =>
  node.type === 'BlockStatement' || node.type === 'Program' || node.type === 'ClassBody';

/** By name, so that a file with many acquires is not walked for each. */
const initialisersOf = tracked(({ body }: Scope): ReadonlyMap<string, readonly Node[]> => {
  const found = new Map<string, Node[]>();
  const visit = (node: Node): void => {
    if (node.type === 'ExportNamedDeclaration' || node.type === 'VariableDeclaration')
      childrenOf(node).forEach(visit);
    if (node.type !== 'VariableDeclarator' && node.type !== 'PropertyDefinition') return;
    const [id, value] = 'id' in node ? [node.id, node.init] : [node.key, node.value];
    const name = propertyName(id);
    if (name && value) found.set(name, [...(found.get(name) ?? []), value]);
  };
  for (const statement of body) visit(statement);
  return found;
});

function hasAcquiringScript(node: Node): boolean {
  const text = literalTextOf(node);
  if (text === '') return !isFunction(node) && childrenOf(node).some(hasAcquiringScript);
  const words = text.toLowerCase().split(/\W/);
  const hasOption =
    words.some((word) => /^(?:set|[hm]setex)$/.test(word)) && words.some((word) => /^f?nx$/.test(word));
  return words.includes('setnx') || hasOption || mayAcquireInLua(text);
}
