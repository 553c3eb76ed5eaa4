/** Tells the engine what an unknown receiver may be. It asks `receiversOf` with a growing reach, and names the results for the engine. */
import { dirname, relative } from 'node:path';
import { isLibrary, type Lineage, type Owner, type ReceiverHost } from 'lockproof-engine';
import { propertyName } from 'lockproof-engine/syntax';
import { defineScan } from 'lockproof-engine/scans';
import { isReleaseName } from 'lockproof-engine/vocabulary';
import { catchesEveryError, mayReject } from '../../semantic/effects/rejections.ts';
import { isCommandOnMemoryStore, isMemoryStore } from '../../semantic/redis/memory-stores.ts';
import { declaredProperty } from '../../semantic/resolution/members.ts';
import { isClass, membersOf } from '../../semantic/syntax/ast.ts';
import { supertypesOf } from '../../semantic/types/contracts.ts';
import { select, valuesOf, type Definition } from '../../semantic/resolution/definitions.ts';
import { areDifferentKeys, isGivenOnly, isSentForOtherKeys } from '../../semantic/strings/passed-keys.ts';
import { FILE, IMPLEMENTERS, RECEIVERS, type Reach } from '../../semantic/reach.ts';
import { hasOwnLocks } from '../../semantic/resolution/references.ts';
import {
  fileOf,
  findFile,
  nodesIn,
  nodesOfType,
  openProgram,
  searchPrograms,
  SearchTooLarge,
} from '../../semantic/sources.ts';
import { receiversOf } from '../../semantic/resolution/targets.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import type { Node } from '../../support/types.ts';
import type { Model } from '../interfaces.ts';
import { helpersReceivedBy, isLockMethod, listImportingProviders } from '../helpers/providers.ts';
import { matching } from '../../workspace/text-facts.ts';
import { addTo } from '../../support/groups.ts';

export const createReceiverHost = (model: Model): ReceiverHost => ({
  // The method may be inherited: `class Locks extends Redlock`.
  libraryOf: (receiver, method) =>
    declaredValuesOf(receiver)
      .flatMap((value) => (value.kind === 'instance' ? select([value], method, reachOf(receiver)) : value))
      .flatMap((value) => (value.kind === 'package' && isLibrary(value.name) ? value.name : []))[0] ?? null,
  *candidatesOf(receiver, method) {
    try {
      for (const owners of findOwners(model, receiver, method))
        yield [...new Set(owners)].map((owner) => lineageOf(owner, receiver));
    } catch (error) {
      if (!(error instanceof SearchTooLarge)) throw error;
    }
  },
  providersOf(receiver, method) {
    const values = declaredValuesOf(receiver);
    const isKnown = values.every((value) => isConcrete(value) || value.kind === 'package');
    const providers = isKnown ? [] : listImportingProviders(model, fileOf(receiver).path, method);
    return [...listMixins(receiver, method), ...listOwners(providers, receiver, method)].map((owner) =>
      describeOwner(owner, receiver),
    );
  },
  isMemoryStore: (receiver, method) => readsImports(receiver) && isMemoryStore(receiver, method),
  mayReject: (call) =>
    call.type === 'CallExpression' && readsImports(call)
      ? !isCommandOnMemoryStore(call) && mayReject(call)
      : null,
  catchesEveryError: (call) =>
    call.type === 'CallExpression' && readsImports(call) && catchesEveryError(call),
  areDifferentKeys,
  isGivenOnly,
  isSentForOtherKeys,
  resemblesHelper(callee) {
    const method = propertyName(callee);
    const helpers = isOpen(callee) ? helpersReceivedBy(model, findFile(callee)) : [];
    const isCalledBeside = (name: string): boolean => listCalledOn(callee, receiverNameOf(callee)).has(name);
    return (
      helpers.some(({ name, role }) => name === method && role === 'acquire') &&
      helpers.some(({ name, role }) => role === 'release' && isCalledBeside(name))
    );
  },
});

/** True if a callee may be any function: a method that its object is not known to have, or a parameter or global. */
function isOpen(callee: Node): boolean {
  const values = declaredValuesOf(callee);
  if (values.length === 0) return false;
  if (callee.type !== 'MemberExpression') return values.every(({ kind }) => kind === 'unknown');
  const isKnown = declaredValuesOf(callee.object).some(isConcrete) && values.some(isConcrete);
  return !isKnown && !hasOwnLocks(callee.object, reachOf(callee));
}

/** A node that the engine synthesized has none. */
const declaredValuesOf = (receiver: Node): Definition[] =>
  findFile(receiver) ? valuesOf(receiver, reachOf(receiver)) : [];

const readsImports = (node: Node): boolean => !!findFile(node)?.settings.imports;

const reachOf = (node: Node): Reach => (fileOf(node).settings.imports ? RECEIVERS : FILE);

/** The classes and object literals that the receiver may be. Each further list takes a wider search. */
function* findOwners(model: Model, receiver: Node, method: string): Generator<Node[]> {
  const values = declaredValuesOf(receiver);
  yield listConcrete(values);
  if (values.every(isConcrete) || hasOwnLocks(receiver, reachOf(receiver))) return;
  if (values.some(({ kind }) => kind === 'shape' || kind === 'instance'))
    yield listConcrete(receiversOf(receiver, method, IMPLEMENTERS));
  const helpers = helpersReceivedBy(model, findFile(receiver));
  // No summary lists a store's generic `remove`, so a helper that the file calls on the same receiver speaks for it.
  const hasHelper = helpers.some(
    ({ name }) => name === method || listCalledOn(receiver, propertyName(receiver)).has(name),
  );
  if (hasHelper) yield listConcrete(augmentedValuesOf(receiver));
  // Nor does a summary list a helper that itself only receives its store.
  const mayBeLayer =
    reachOf(receiver) !== FILE &&
    isParameter(receiver) &&
    (helpers.length > 0 || isLockMethod(method) || isReleaseName(method));
  if (hasHelper || mayBeLayer) yield listConcrete(receiversOf(receiver, method));
}

const isParameter = (node: Node): boolean => bindingOf(node)?.defs[0]?.type === 'Parameter';

const isInstantiable = (node: Node): boolean => node.type === 'ClassDeclaration' && !node.abstract;

const isConcrete = ({ kind, node }: Definition): boolean =>
  kind === 'instance' ? !node.abstract : kind === 'value' || kind === 'constructed' || kind === 'module';

const listConcrete = (values: readonly Definition[]): Node[] =>
  values.flatMap(({ kind, node }) =>
    (kind === 'instance' ? isInstantiable(node) : node?.type === 'ObjectExpression') && node ? node : [],
  );

/** The classes and object literals with a method, in some files. */
const listOwners = (paths: readonly string[], from: Node, method: string): Node[] =>
  paths
    .flatMap((path) => openProgram(from, path) ?? [])
    .flatMap((program) => ownersByMember(program).get(method) ?? []);

const ownersByMember = defineScan('owners', (program: Node) => {
  const owners = new Map<string | null, Node[]>();
  for (const node of nodesIn(program))
    if (node.type === 'ObjectExpression' || node.type === 'ClassDeclaration')
      for (const name of new Set(membersOf(node).map(propertyName))) addTo(owners, name, node);
  return owners;
});

/** The file's object literals with a method that `this` lacks: other code may have mixed them in. */
function listMixins(receiver: Node, method: string): Node[] {
  const file = receiver.type === 'ThisExpression' ? findFile(receiver) : null;
  return file ? listOwners([file.path], receiver, method).filter((owner) => !isClass(owner)) : [];
}

/** `app.gate`, after `declare module 'fastify' { interface FastifyInstance { gate: Gate } }`. */
function augmentedValuesOf(receiver: Node): Definition[] {
  const name = receiver.type === 'MemberExpression' ? propertyName(receiver) : null;
  if (name === null) return [];
  return searchPrograms(receiver, name, AUGMENTS)
    .flatMap((program) => nodesOfType(program, 'TSModuleDeclaration'))
    .filter((node) => node.declare)
    .flatMap((node) => declaredProperty(nodesIn(node), name, RECEIVERS));
}

const AUGMENTS = matching(/declare (?:module|global)\b/);

/** The methods that a node's file calls on the receivers with a name. */
const listCalledOn = (at: Node, receiver: string | null): ReadonlySet<string | null> =>
  calledOn(fileOf(at).sourceCode.ast, JSON.stringify(receiver));

/** The argument is the JSON of a `receiverNameOf`. */
const calledOn = defineScan(
  'called on',
  (program: Node, receiver) =>
    new Set(
      fileOf(program).calls.flatMap(({ callee }) =>
        JSON.stringify(receiverNameOf(callee)) === receiver ? propertyName(callee) : [],
      ),
    ),
);

const receiverNameOf = (callee: Node): string | null =>
  callee.type === 'MemberExpression' ? propertyName(callee.object) : '';

const lineageOf = (owner: Node, from: Node): Lineage =>
  (isClass(owner) ? [owner, ...supertypesOf(owner).filter(isClass)] : [owner]).map((each) =>
    describeOwner(each, from),
  );

function describeOwner(owner: Node, from: Node): Owner {
  const [home, path] = [fileOf(from).path, fileOf(owner).path];
  return {
    source: path === home ? null : `./${relative(dirname(home), path)}`,
    name: isClass(owner) ? (owner.id?.name ?? 'default') : null,
  };
}
