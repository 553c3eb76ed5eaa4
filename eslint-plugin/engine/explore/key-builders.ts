/** Runs a key's builder on a receiver that the run knows nothing about, such as an injected table of keys or the settings. */
import { callFunction } from '../interpreter/calls.ts';
import { propertyOf } from '../interpreter/members.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { serviceOf } from '../interpreter/services.ts';
import type { Value } from '../interpreter/values.ts';
import { isKeyBuilderName } from '../knowledge/vocabulary.ts';
import { calledName, isOfType } from '../syntax.ts';
import { singletonAt } from './inner-entries.ts';
import { mayBuildKey } from './prescan/key-builders.ts';
import { literalsWith } from './receivers.ts';
import type { AnalysisContext } from './trace.ts';

/** Undefined if the call is none of a builder, or the project does not tell which one it is. */
export function callKeyBuilder(
  { self, callee, name, args, site, scope }: ExternalCall,
  { files, findKeyBuilder }: AnalysisContext,
): Value | undefined {
  if (self?.kind !== 'unknown' || callee.kind !== 'unknown' || site.type !== 'CallExpression')
    return undefined;
  if (isOfType(site.parent, 'AwaitExpression', 'ExpressionStatement')) return undefined;
  const owner = isKeyBuilderName(name) && calledName(site) === name ? findKeyBuilder?.(site) : null;
  const { run, activation } = scope;
  const file =
    owner && (owner.source === null ? activation.module : files.find(activation.module.path, owner.source));
  if (!file) return undefined;
  const object = run.untraced(() => {
    const home = activation.module.openFile(file);
    const type = owner.name === null ? null : home.read(owner.name);
    if (type) return type.kind === 'class' ? serviceOf(type, activation) : null;
    const [literal] = literalsWith(file.program, name);
    return literal && singletonAt(literal, home);
  });
  const builder = object && propertyOf(object, name, scope);
  return object && builder?.kind === 'function' && mayBuildKey(builder.node, args)
    ? callFunction(builder, object, args, site, activation)
    : undefined;
}
