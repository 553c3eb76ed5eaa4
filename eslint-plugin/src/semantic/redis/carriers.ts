/**
 * The clients that other packages hand out, such as `await queue.client` of BullMQ and `await store.getClient()` of Keyv. The package
 * decides which library that is. The spelling of a SET does not, because these clients drop a foreign one without an error.
 */
import {
  CARRIERS,
  CLIENT_LIBRARIES,
  packagesOf,
  returnsPromises,
  type Carrier,
  type ClientLibrary,
} from 'lockproof-engine/clients';
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { dependsOn, installedMajor } from '../../workspace/packages.ts';
import type { Reach } from '../reach.ts';
import { valuesOf, type Definition } from '../resolution/definitions.ts';
import { resolve } from '../resolution/values.ts';
import { findFile, importsReach } from '../sources.ts';
import { calleeName } from '../syntax/ast.ts';

/** The row for the installed version of a package. An unknown version is taken for a current one. */
export const carrierNamed = (name: string, path: string | undefined): Carrier | undefined =>
  CARRIERS.find((row) => row.name === name && (installedMajor(path, name) ?? Infinity) >= (row.since ?? 0));

const carrierOf = (definition: Definition, receiver: Node): Carrier | undefined =>
  definition.kind === 'package' ? carrierNamed(definition.name, findFile(receiver)?.path) : undefined;

/** The package that every definition of a receiver comes from, if it hands out clients. */
export function findCarrier(receiver: Node): Carrier | undefined {
  const [only, ...others] = new Set(
    valuesOf(receiver, importsReach(receiver)).map((one) => carrierOf(one, receiver)),
  );
  return others.length === 0 ? only : undefined;
}

const isInstalled = (library: ClientLibrary, path: string | undefined): boolean =>
  packagesOf(library).some((name) => dependsOn(path, name));

/** Null if the project has another client that the package may have been given in place of its own. */
export const libraryOfCarrier = (
  { library, alsoWraps }: Carrier,
  path: string | undefined,
): ClientLibrary | null => (alsoWraps?.some((other) => isInstalled(other, path)) ? null : library);

/** `adapter` for an object of such a package that is not known to be its client. Undefined for any other definition. */
export function findCarriedClient(
  definition: Definition,
  receiver: Node,
  reach: Reach,
): ClientLibrary | 'adapter' | undefined {
  const carrier = carrierOf(definition, receiver);
  if (!carrier) return undefined;
  const { path } = findFile(receiver) ?? {};
  const library = libraryOfCarrier(carrier, path);
  const isClient = carrier.members?.includes(findMember(definition, receiver, reach) ?? '') ?? true;
  // The version of node-redis is read from the project's own dependency, which may be an older one than the package's.
  return library && isClient && returnsPromises(library, installedMajor(path, 'redis')) ? library : 'adapter';
}

/** The method or property of a package's object that has given the receiver. A definition keeps only a call. */
function findMember({ node }: Definition, receiver: Node, reach: Reach): string | null {
  if (node) return node.type === 'CallExpression' ? calleeName(node) : null;
  const read = resolve(receiver);
  const isOfPackage =
    read.type === 'MemberExpression' && valuesOf(read.object, reach).some((one) => carrierOf(one, receiver));
  return isOfPackage ? propertyName(read) : null;
}

/** The rows of the installed packages that hand out a client. */
export const listInstalledCarriers = (path: string): Carrier[] =>
  CARRIERS.filter((row) => dependsOn(path, row.name) && carrierNamed(row.name, path) === row);

/** The libraries that a file's project depends on, itself or through such a package. */
export const listInstalledLibraries = (path: string): ClientLibrary[] => [
  ...CLIENT_LIBRARIES.filter((library) => isInstalled(library, path)),
  ...listInstalledCarriers(path).map(({ library }) => library),
];
