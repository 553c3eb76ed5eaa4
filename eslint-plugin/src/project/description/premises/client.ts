/** Whether an expression always yields the client that it seems to. */
import { FAILOVER_FACTORIES } from 'lockproof-engine/clients';
import { ancestorsOf, propertyName } from 'lockproof-engine/syntax';
import { PROJECT } from '../../../semantic/reach.ts';
import { recursive } from '../../../semantic/recursive.ts';
import { libraryOf } from '../../../semantic/redis/clients.ts';
import { batchOf } from '../../../semantic/redis/commands.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { callersOf, referencesTo } from '../../../semantic/resolution/references.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { commandAt, nodesByName, nodesOfType, searchPrograms, trySearch } from '../../../semantic/sources.ts';
import {
  functionOf,
  isCallOf,
  isClass,
  isWriteTarget,
  unwrap,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { argumentFor, inputOf } from '../../../semantic/syntax/inputs.ts';
import { bindingOf, isReassigned, readsOfName } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';

/** True if a pipeline or a transaction may take the client's place, as in `unlock(redis.multi(), key)` and `(batch ?? redis).del(key)`. */
export const mayBeBatch: (client: Node) => boolean = recursive(
  (client: Node) => listSources(resolve(client)).some((source) => batchOf(source) ?? mayBeBatch(source)),
  false,
);

/** The branches of a choice, or what callers pass for a parameter. */
function listSources(node: Node): Node[] {
  if (node.type === 'LogicalExpression') return [node.left, node.right];
  if (node.type === 'ConditionalExpression') return [node.consequent, node.alternate];
  const input = inputOf(node);
  const given = input ? callersOf(input.fn).calls.map((call) => argumentFor(input, call)) : [];
  return given.filter((argument) => typeof argument !== 'string');
}

/** Where the project makes a failover client. A container or a parameter may hand it to any command but one of another library. */
export function findFailoverClient(call: Node): Node | undefined {
  const receiver = commandAt(call)?.receiver;
  const library = receiver && libraryOf(receiver, PROJECT);
  if (library && library !== 'node-redis') return undefined;
  return FAILOVER_FACTORIES.flatMap((name) =>
    searchPrograms(call, name).flatMap((program) => nodesByName(program).get(name) ?? []),
  )[0];
}

/** False only for a chain of names that are set once. A call or a getter may yield a new client after a reconnection. */
export function mayBeReplaced(client: Node): boolean {
  const node = unwrap(client);
  if (node.type === 'ThisExpression') return false;
  if (node.type === 'MemberExpression')
    return (
      node.computed ||
      mayBeReplaced(node.object) ||
      isSetAnew(node, propertyName(node)) ||
      mayBeRefilled(unwrap(node.object))
    );
  if (node.type !== 'Identifier') return true;
  const variable = bindingOf(node);
  const binder = variable?.identifiers[0]?.parent;
  if (binder?.type === 'ImportSpecifier') return isSetAnew(node, propertyName(binder.imported));
  return variable?.identifiers[0] ? isReassigned(variable) : isSetAnew(node, node.name);
}

/** False only if each use of an object in sight names a member. Code that gets the whole object may write any, as `Object.assign` does. */
function mayBeRefilled(object: Node): boolean {
  const namesMember = (use: Node): boolean => {
    const { parent } = wrapped(use);
    if (parent?.type === 'MemberExpression') return !(parent.computed && isWriteTarget(parent));
    return parent?.type === 'VariableDeclarator'
      ? parent.id.type === 'ObjectPattern'
      : isCallOf(parent, ['bind']);
  };
  return !trySearch(() => listUses(object))?.every((use) => namesMember(use) || isInConstructor(use));
}

function listUses(object: Node): readonly Node[] {
  const owner = object.type === 'ThisExpression' && ancestorsOf(object).find(isClass);
  if (owner) return nodesOfType(owner, 'ThisExpression');
  const literals = valuesOf(object).flatMap(({ node }) => (node?.type === 'ObjectExpression' ? node : []));
  return literals.length > 0 ? literals.flatMap((one) => referencesTo(one)) : readsOfName(object);
}

function isInConstructor(node: Node): boolean {
  const owner = functionOf(node)?.parent;
  return owner?.type === 'MethodDefinition' && owner.kind === 'constructor';
}

/** True if anything of this name is a getter, or is assigned in a function that is no constructor. */
function isSetAnew(from: Node, name: string | null): boolean {
  if (name === null) return true;
  const word = RegExp.escape(name.replace(/^#/, ''));
  const filter = matching(new RegExp(`${word}\\s*[?|&]*=(?![=>])|\\bget #?${word}\\(`));
  const setsAnew = (node: Node): boolean => {
    if ('kind' in node && node.kind === 'get') return true;
    return isWriteTarget(node) && !!functionOf(node) && !isInConstructor(node);
  };
  const programs = trySearch(() => searchPrograms(from, name, filter));
  return programs?.some((program) => nodesByName(program).get(name)?.some(setsAnew)) ?? true;
}
