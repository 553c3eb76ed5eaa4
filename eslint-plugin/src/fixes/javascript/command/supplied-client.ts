/**
 * Recognises a client that no definition and no spelling identifies, but that can only be one of the package's own. The runtime
 * finds out which.
 *
 *     export async function unlock(client, key, owner) {
 *       if ((await client.get(key)) === owner) await client.del(key);
 */
import {
  dialectOf,
  isClientPackage,
  isOtherStore,
  libraryOfPackage,
  returnsPromises,
  STORES,
  UNSUPPORTED_CLIENTS,
} from 'lockproof-engine/clients';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { isFloating } from '../../../project/description/errors.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { suitsRuntime } from '../../../project/description/uses/key-operands.ts';
import { DISPATCH } from '../../../semantic/reach.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { importOf, resolve } from '../../../semantic/resolution/values.ts';
import { fileOf, nodesByName, searchPrograms, trySearch } from '../../../semantic/sources.ts';
import { calleeName, classOf, isWriteTarget, rootOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { asParameter, listChain } from '../../../semantic/syntax/functions.ts';
import { variableNamesIn } from '../../../semantic/syntax/variables.ts';
import { annotationOf } from '../../../semantic/types/type-annotations.ts';
import { closureOf } from '../../../support/groups.ts';
import type { Node } from '../../../support/types.ts';
import { DEPENDENCY_FIELDS, isObject } from '../../../workspace/json.ts';
import { manifestsAbove } from '../../../workspace/manifests.ts';
import { installedMajor } from '../../../workspace/packages.ts';
import { matching } from '../../../workspace/text-facts.ts';
import { channelOf } from './channel.ts';
import { listCommandsOn } from './client.ts';

/** A further condition only: a `cache`, a `store` or a `redisService` may be a wrapper that no search has found. */
const NAMES_CLIENT = /^[#_]?(?:(?:io)?redis|valkey|client|(?:redis|valkey)_?(?:client|conn(?:ection)?))$/i;

const NAMES_DELETE = matching(/\b(?:del|unlink)\b/);

/**
 * True for a release through such a client. The clients differ in their replies to a renewal. No script can be spelled for it, so the
 * runtime also has to take the key, and may settle later only if the code waits for it.
 */
export function suitsSuppliedClient({ call, command, key }: JavaScriptUse): boolean {
  const { receiver, op } = command;
  if (!receiver || call !== command.call || (op !== 'del' && op !== 'script')) return false;
  if (channelOf(command).library || !suitsRuntime(key)) return false;
  if (isFloating(listChain(call).at(-1) ?? call)) return false;
  const client = unwrap(receiver);
  return (
    NAMES_CLIENT.test(propertyName(client) ?? '') &&
    comesFromOutside(client) &&
    // A `set(key, value, 60)` is the method of a cache.
    listCommandsOn(client).every((one) => one.op !== 'set' || one.call.arguments.length === 2) &&
    hasOnlyRedisClients(fileOf(call).path) &&
    (op === 'script' || trySearch(() => definesMethod(call, calleeName(call) ?? '')) === false)
  );
}

/** True for a parameter or a global that no code in sight gives a value or a type. An import or a call may yield a wrapper. */
const comesFromOutside = (client: Node): boolean =>
  closureOf([rootOf(client)], listSources).every((root) => importOf(root) === null) &&
  (annotationOf(client)?.type ?? 'TSAnyKeyword') === 'TSAnyKeyword' &&
  valuesOf(client, DISPATCH).every(({ kind, node }) => kind === 'unknown' && !node);

/** The names that a variable's values start with: in its definition, in the calls of its function, or for `this` in those of the constructor. */
function listSources(root: Node): Node[] {
  const parameter = asParameter(root);
  const members = root.type === 'ThisExpression' ? (classOf(root)?.body.body ?? []) : [];
  const constructors = members.flatMap((one) =>
    one.type === 'MethodDefinition' && one.kind === 'constructor' && isFunction(one.value) ? one.value : [],
  );
  return [
    resolve(root),
    ...(parameter
      ? callersOf(parameter.fn).calls.flatMap((call) => call.arguments[parameter.index] ?? [])
      : []),
    ...constructors.flatMap((fn) => [
      ...callersOf(fn).calls.flatMap((call) => call.arguments),
      ...variableNamesIn(fn.body),
    ]),
    ...members.flatMap((one) => (one.type === 'PropertyDefinition' ? (one.value ?? []) : [])),
  ].map(rootOf);
}

/** True if the package depends on a client, and on no store whose GET and DEL the runtime could not stand in for. */
function hasOnlyRedisClients(path: string): boolean {
  const names = manifestsAbove(path)
    .flatMap(({ json }) => DEPENDENCY_FIELDS.map((field) => json[field]))
    .filter(isObject)
    .flatMap((ranges) => Object.keys(ranges));
  const isSupported = (name: string): boolean => {
    const library = libraryOfPackage(name);
    const { script, converts } = dialectOf(library);
    return !!script && converts !== 'json' && returnsPromises(library, installedMajor(path, name));
  };
  const clients = names.filter(isClientPackage);
  return (
    clients.length > 0 &&
    clients.every(isSupported) &&
    !names.some((name) => UNSUPPORTED_CLIENTS.has(name) || STORES.has(name) || isOtherStore(name))
  );
}

/** True if the project has a function or a member of that name, which a caller could pass in place of a client. */
const definesMethod = (from: Node, name: string): boolean =>
  searchPrograms(from, name, NAMES_DELETE)
    .flatMap((program) => nodesByName(program).get(name) ?? [])
    .some((node) =>
      node.type === 'MemberExpression' ? isWriteTarget(node) : node.parent?.type !== 'MemberExpression',
    );
