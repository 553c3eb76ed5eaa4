/** Tells from a class's declaration whether one instance serves all requests, or each request gets its own. */
import { bindingsIn } from '../../../explore/prescan/module-bindings.ts';
import { decoratorsOf } from '../../../interpreter/class-layout.ts';
import { identifiersIn } from '../../../interpreter/facts.ts';
import { propertyIn, type Class, type Value } from '../../../interpreter/values.ts';
import type { Caveat } from '../../../knowledge/basis.ts';
import {
  isPerRequestBase,
  isPerRequestPackage,
  isRequestScopeName,
  isSingletonDecorator,
  isTransientScopeName,
} from '../../../knowledge/concurrency.ts';
import { lastName, unwrapExpression, type Node } from '../../../syntax.ts';

export function classOf(instance: Value): Class | null {
  const owner =
    instance.kind === 'object' && instance.proto ? propertyIn(instance.proto, 'constructor') : null;
  return owner?.kind === 'class' ? owner : null;
}

/** `export const lock = new Lock()` serves every request. */
export const hasModuleInstance = ({ node, scope }: Class): boolean =>
  bindingsIn(scope.activation.module.program).some(({ value }) => {
    const created = unwrapExpression(value);
    return created.type === 'NewExpression' && lastName(created.callee) === node.id?.name;
  });

const mentions = (decorators: readonly Node[], test: (name: string) => boolean): boolean =>
  decorators.some((decorator) => [...identifiersIn(decorator)].some(test));

export const hasSingletonDecorator = ({ node }: Class): boolean =>
  mentions(decoratorsOf(node), isSingletonDecorator);

export function isSingletonService(service: Value): boolean {
  const owner = classOf(service);
  if (!owner || !hasSingletonDecorator(owner) || findRequestScope(owner)) return false;
  return !mentions(decoratorsOf(owner.node), isTransientScopeName);
}

/** Whether a framework creates an instance for each request. */
export function findRequestScope({ node, parent }: Class): Caveat | null {
  const injections = node.body.body.flatMap((member) =>
    member.type === 'MethodDefinition' && member.kind === 'constructor'
      ? member.value.params.flatMap(decoratorsOf)
      : [],
  );
  const decorators = [...decoratorsOf(node), ...injections];
  if (mentions(decorators, isRequestScopeName)) return 'objectPerRequest';
  if (mentions(decorators, isSingletonDecorator)) return null;
  // Midway's `@Provide()` defaults to one instance per request.
  if (decorators.some((decorator) => identifiersIn(decorator).has('Provide'))) return 'objectPerRequest';
  if (parent?.kind !== 'unknown') return null;
  if (isPerRequestPackage(parent.module)) return 'objectPerRequest';
  return isPerRequestBase(parent.name) ? 'overlapNotFollowed' : null;
}
