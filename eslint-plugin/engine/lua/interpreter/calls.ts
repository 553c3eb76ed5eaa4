/** Calling values, and the functions that a script defines. */
import { unknown } from '../../interpreter/values.ts';
import { rangeOf, type lua } from '../ast.ts';
import { raise } from './errors.ts';
import { runBody } from './execute.ts';
import { Scope } from './scope.ts';
import type { Site } from './script.ts';
import { at, typeName, type Lua, type Routine } from './values.ts';

export function callValue(callee: Lua, args: readonly Lua[], site: Site): readonly Lua[] {
  if (callee.kind === 'routine') return site.script.nested(() => callee.call(args, site));
  if (callee.kind !== 'unknown') raise(`attempt to call a ${typeName(callee) ?? ''} value`);
  return [unknown(`${callee.id}()@${site.script.name(site.node)}`, 'result', { name: callee.name })];
}

export function makeRoutine(node: lua.FunctionDeclaration, owner: Scope): Routine {
  const names = node.parameters.flatMap((parameter) =>
    parameter.type === 'Identifier' ? [parameter.name] : [],
  );
  const [, end] = rangeOf(node);
  // `function locks:take(name)`
  if (node.identifier?.type === 'MemberExpression' && node.identifier.indexer === ':') names.unshift('self');
  return {
    kind: 'routine',
    id: `function:${owner.script.name(node)}`,
    call(args, { script }) {
      const scope = new Scope(owner, { script, rest: args.slice(names.length), end, prefersExit: false });
      for (const [index, name] of names.entries()) scope.declare(name, at(args, index));
      const ended = runBody(node.body, scope);
      return ended === null || ended === 'break' ? [] : ended;
    },
  };
}
