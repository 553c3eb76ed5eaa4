/** Identifies the Redis client behind an expression. */
import {
  libraryOfPackage,
  NOT_REDIS,
  NOT_REDIS_NAMES,
  STORES,
  type ClientLibrary,
} from 'lockproof-engine/clients';
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { calledOn, calleeName, propertyValue, unwrap, wrapped } from '../syntax/ast.ts';
import { findCarriedClient } from './carriers.ts';
import { declaredLibrary } from '../types/declared.ts';
import { instantiate, valuesOf, type Definition } from '../resolution/definitions.ts';
import { isInvocation } from '../syntax/functions.ts';
import { injectedTokenOf, providedFor } from '../resolution/injection.ts';
import { FILE, IMPORTS, type Reach } from '../reach.ts';
import { referencesTo } from '../resolution/references.ts';
import { annotationOf, namedType } from '../types/type-annotations.ts';
import { resolve } from '../resolution/values.ts';
import { closureOf } from '../../support/groups.ts';

/**
 * `lookAlike` never reaches Redis, like a Map. `adapter` may, but not with a library's own methods: the project's class, a cache,
 * or a choice between several. Null if it is unknown.
 */
export type Client = ClientLibrary | 'adapter' | 'lookAlike' | null;

/** By the expression's definitions, else by the type checker where the parser has one. */
export function clientOf(receiver: Node, reach: Reach): Client {
  if (isLookAlike(receiver)) return 'lookAlike';
  const provided = findProvidedLibrary(receiver, reach);
  if (provided) return provided;
  const clients = valuesOf(receiver, reach).flatMap(
    (definition) => findCarriedClient(definition, receiver, reach) ?? clientsOf(definition, reach),
  );
  const [only, another] = new Set(clients);
  const client = another ? 'adapter' : (only ?? declaredLibrary(receiver));
  return (client === null || client === 'adapter') && isNamedAsLookAlike(receiver) ? 'lookAlike' : client;
}

/** Nothing checks the type of `@Inject(TOKEN) redis: Redis` against its providers, so they decide, if they agree on a library. */
function findProvidedLibrary(receiver: Node, reach: Reach): ClientLibrary | null {
  const [only, another] = new Set(
    (reach === FILE ? [] : listProvided(receiver)).flatMap((one) =>
      one.kind === 'package' ? (findCarriedClient(one, receiver, IMPORTS) ?? clientsOf(one, IMPORTS)) : [],
    ),
  );
  return !only || another || only === 'adapter' || only === 'lookAlike' ? null : only;
}

function listProvided(receiver: Node): readonly Definition[] {
  const type = annotationOf(unwrap(receiver)) ?? annotationOf(resolve(receiver));
  const token = type?.parent.parent && injectedTokenOf(type.parent.parent);
  return token ? providedFor(token, IMPORTS) : [];
}

/** True if the program calls `connect()` on the client, or on the one that a provider makes for it. */
export const isConnectedByCall = (receiver: Node): boolean =>
  [...listProvided(receiver), ...valuesOf(receiver, IMPORTS)].some(
    ({ kind, node }) => kind === 'package' && !!node && (followsConnect(node) || leadsToConnect(node)),
  );

/** `createClient().connect()` */
const followsConnect = (made: Node | null): boolean =>
  made?.type === 'CallExpression' && (calleeName(made) === 'connect' || followsConnect(calledOn(made)));

const leadsToConnect = (made: Node): boolean =>
  [made, ...referencesTo(made, FILE)].some((use) => {
    const { parent } = wrapped(use);
    return parent?.type === 'MemberExpression' && propertyName(parent) === 'connect';
  });

/** True if a client is declared with another library's type than that of its providers. No spelling of a command suits both. */
export function hasWrongType(receiver: Node): boolean {
  const provided = findProvidedLibrary(receiver, IMPORTS);
  return (
    !!provided &&
    valuesOf(receiver, IMPORTS).some(
      (one) => one.kind === 'package' && (libraryOfPackage(one.name) ?? provided) !== provided,
    )
  );
}

/** Null for anything but a library's client. */
export function libraryOf(receiver: Node, reach: Reach): ClientLibrary | null {
  const client = clientOf(receiver, reach);
  return client === 'adapter' || client === 'lookAlike' ? null : client;
}

const isLookAlike = (receiver: Node): boolean =>
  [unwrap(receiver), resolve(receiver)].some((name) =>
    NOT_REDIS.has(namedType(annotationOf(name))?.name ?? ''),
  ) || isCollection(receiver, FILE);

/** A name such as `db` decides only where the definitions show no Redis client. */
const isNamedAsLookAlike = (receiver: Node): boolean =>
  [unwrap(receiver), resolve(receiver)].some(
    (name) => name.type === 'Identifier' && NOT_REDIS_NAMES.has(name.name),
  );

/** True if the expression is always a Map, an in-memory cache or the like. */
export function isCollection(expression: Node, reach: Reach): boolean {
  const definitions = valuesOf(expression, reach);
  return definitions.length > 0 && definitions.every(createsCollection);
}

function createsCollection({ node }: Pick<Definition, 'node'>): boolean {
  if (node?.type !== 'NewExpression') return false;
  const name = propertyName(node.callee) ?? '';
  return name === 'Proxy' ? createsCollection({ node: node.arguments[0] ?? null }) : NOT_REDIS.has(name);
}

/** Empty if the definition says nothing. */
export function clientsOf(definition: Definition, reach: Reach): NonNullable<Client>[] {
  switch (definition.kind) {
    case 'package': {
      if (STORES.has(definition.name) || isInLegacyMode(definition.node)) return ['adapter'];
      const library = libraryOfPackage(definition.name);
      return library ? [library] : [];
    }
    case 'instance':
      return definition.node.superClass
        ? listRootBases(definition.node.superClass, reach).flatMap((base) => clientsOf(base, reach))
        : ['adapter'];
    case 'shape': {
      const { parent } = definition.node;
      return parent.type === 'TSInterfaceDeclaration' && parent.extends.length > 0 ? [] : ['adapter'];
    }
    case 'unknown':
      return [];
    default:
      return ['adapter'];
  }
}

/** The bases that extend nothing in sight. A mixin's class has the bases of all its calls, so they may form cycles. */
function listRootBases(superClass: Node, reach: Reach): Definition[] {
  const listBases = (heritage: Node): readonly Definition[] => instantiate(valuesOf(heritage, reach), reach);
  const findNext = ({ kind, node }: Definition): Node | null =>
    kind === 'instance' ? node.superClass : null;
  return closureOf([superClass], (heritage) => listBases(heritage).flatMap((base) => findNext(base) ?? []))
    .flatMap(listBases)
    .filter((base) => !findNext(base));
}

/** `createClient({ legacyMode: true })` and `client.legacy()` of node-redis take callbacks and positional options. */
function isInLegacyMode(made: Node | null): boolean {
  if (!made || !isInvocation(made)) return false;
  const mode = made.arguments[0] && propertyValue(resolve(made.arguments[0]), 'legacyMode');
  if (mode) return mode.type !== 'Literal' || mode.value !== false;
  return made.type === 'CallExpression' && (calleeName(made) === 'legacy' || isInLegacyMode(calledOn(made)));
}
