/**
 * Reads what a dependency injection container is told to supply for a token.
 *
 *     { provide: Cache, useClass: MemoryCache }                NestJS
 *     container.register(Cache, { useValue: memory })          TSyringe, TypeDI
 *     container.bind(Cache).to(MemoryCache)                    InversifyJS
 */
import { defineScan } from 'lockproof-engine/scans';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { calleeName, isClass, propertyValue, stringValue, unwrap } from '../syntax/ast.ts';
import {
  evaluateResult,
  instantiate,
  targetOf,
  valuesOf,
  withoutRepeats,
  type Definition,
} from './definitions.ts';
import { chainedCall } from '../syntax/functions.ts';
import { IMPORTS, type Reach } from '../reach.ts';
import { nodesIn, searchPrograms } from '../sources.ts';
import { matching } from '../../workspace/text-facts.ts';

const RECIPES = ['useClass', 'useExisting', 'useFactory', 'useToken', 'useValue'];
export const REGISTERS = ['bind', 'rebind', 'register', 'registerInstance', 'registerSingleton', 'set'];

interface Provider {
  readonly token: Node;
  /** A class, a factory, a value, or another token. */
  readonly supply: Node;
  readonly isAlias: boolean;
}

/** The token in the `@Inject(TOKEN)` of a parameter or field. */
export function injectedTokenOf(declared: Node): Node | null {
  const holders = declared.parent?.type === 'TSParameterProperty' ? [declared, declared.parent] : [declared];
  const [token = null] = holders
    // JavaScript parsers leave the list out.
    .flatMap((node) => (node as { decorators?: TSESTree.Decorator[] }).decorators ?? [])
    .flatMap(({ expression: call }) =>
      call.type === 'CallExpression' && calleeName(call)?.toLowerCase() === 'inject' ? call.arguments : [],
    );
  return token;
}

/** The values that the project registers for a token, which is a class or an expression. */
export const providedFor = recursive(
  (token: Node, reach: Reach): readonly Definition[] => {
    const identities = identitiesOf(token);
    const provided = listSpellings(token)
      .flatMap((word) => searchPrograms(token, word, matching(mayProvide(word))))
      .flatMap((program) => registrationsIn(program))
      .flatMap(readProviders)
      .filter((provider) => identitiesOf(provider.token).some((one) => identities.includes(one)))
      .flatMap((provider) => evaluateProvider(provider, reach));
    return withoutRepeats(provided);
  },
  [],
  (reach) => reach,
);

/** Equal strings are one token. Any other token is the class or the expression that makes it. */
const identitiesOf = (token: Node): (Node | string)[] =>
  valuesOf(token, IMPORTS).flatMap(({ node }) => stringValue(node) ?? node ?? []);

function listSpellings(token: Node): string[] {
  const names = [token, ...identitiesOf(token)].flatMap((one) => {
    if (typeof one === 'string') return one;
    const name = isClass(one) ? one.id : one.parent?.type === 'VariableDeclarator' ? one.parent.id : one;
    return (name && propertyName(unwrap(name))) ?? [];
  });
  return [...new Set(names)].filter((name) => /\w/.test(name));
}

function mayProvide(word: string): RegExp {
  const call = String.raw`\.(?:${REGISTERS.join('|')})(?:<[^(]*>)?\(\s*[\w.'"]*${RegExp.escape(word)}`;
  return new RegExp(`${RECIPES.join('|')}|${call}`);
}

/** The nodes that `readProviders` may accept. */
const registrationsIn = defineScan('registrations', (program: Node) =>
  nodesIn(program).filter((node) =>
    node.type === 'CallExpression'
      ? REGISTERS.includes(calleeName(node) ?? '')
      : readProviders(node).length > 0,
  ),
);

function readProviders(node: Node): Provider[] {
  const provided = propertyValue(node, 'provide') ?? propertyValue(node, 'token');
  if (provided) return readRecipes(provided, node);
  if (node.type !== 'CallExpression' || !REGISTERS.includes(calleeName(node) ?? '')) return [];
  const [token, supply = chainedCall(node)?.arguments[0]] = node.arguments;
  // A function of the project that has such a name is no container's.
  if (!token || !supply || targetOf(node.callee, IMPORTS)) return [];
  const recipes = readRecipes(token, supply);
  return recipes.length > 0 ? recipes : [{ token, supply, isAlias: false }];
}

const readRecipes = (token: Node, options: Node): Provider[] =>
  RECIPES.flatMap((name) => {
    const supply = propertyValue(options, name);
    return supply ? { token, supply, isAlias: name === 'useExisting' || name === 'useToken' } : [];
  });

function evaluateProvider({ supply, isAlias }: Provider, reach: Reach): readonly Definition[] {
  const made = valuesOf(supply, reach).flatMap((value): readonly Definition[] => {
    if (value.kind !== 'value') return [value];
    if (isClass(value.node)) return instantiate([value], reach);
    if (isAlias) return [];
    return isFunction(value.node) ? evaluateResult(value.node, reach) : [value];
  });
  // Nothing checks a provider against the type that its consumer declares, so that type must not stand in for an unknown one.
  return [...made, ...(isAlias ? providedFor(supply, reach) : [])].map((one) =>
    one.kind === 'unknown' ? { kind: 'value', node: supply } : one,
  );
}
