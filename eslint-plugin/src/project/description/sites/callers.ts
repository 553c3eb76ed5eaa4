/** The calls of a function on the route, and the other functions and declarations that those calls depend on. */
import { functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { recursive } from '../../../semantic/recursive.ts';
import { calledOn, stringValue, unwrap } from '../../../semantic/syntax/ast.ts';
import {
  listSignatures,
  maySatisfy,
  methodsNamed,
  nameOfType,
  ownerOf,
  searchLiterals,
  signaturesOf,
  subtypesOf,
  supertypesOf,
  type Signature,
} from '../../../semantic/types/contracts.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { asParameter, invocationOf } from '../../../semantic/syntax/functions.ts';
import { libraryOf } from '../../../semantic/redis/clients.ts';
import { PROJECT, type Reach } from '../../../semantic/reach.ts';
import { callersOf, findCallers, moduleNameOf } from '../../../semantic/resolution/references.ts';
import { fileOf, nodesIn, searchPrograms, spanOf } from '../../../semantic/sources.ts';
import { mayName, targetsOf } from '../../../semantic/resolution/targets.ts';
import type { CallExpression, FunctionNode, Node, Span } from '../../../support/types.ts';
import { isConcatenation } from '../../../semantic/flow/trace.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { isInsideApplication } from '../../../workspace/manifests.ts';
import { installedMajor } from '../../../workspace/packages.ts';
import type { RouteRecord } from './record.ts';

export interface Search {
  readonly reach: Reach;
  readonly record: RouteRecord;
  /** Rules out a reference that leads to no call. */
  readonly isInert?: (reference: Node) => boolean;
}

/** A method's relatives. A plain function has none. */
interface Family {
  /** The classes, interfaces and object types through which the method can be called. */
  readonly types: readonly Node[];
  readonly signatures: readonly Signature[];
  /** The methods that it overrides. */
  readonly overridden: readonly FunctionNode[];
}

const NO_FAMILY: Family = { types: [], signatures: [], overridden: [] };

export const familyOf: (fn: FunctionNode) => Family = recursive<FunctionNode, Family>((fn) => {
  const [owner, name] = [ownerOf(fn), functionName(fn)];
  if (!owner) return NO_FAMILY;
  const above = supertypesOf(owner);
  return {
    types: [owner, ...above],
    signatures: signaturesOf(fn),
    overridden: above.flatMap((type) => methodsNamed(type, name)),
  };
}, NO_FAMILY);

/** The functions that share this one's signature: the other targets of its calls, and its relatives, whether a call runs them or not. */
export function rivalsOf(fn: FunctionNode, calls: readonly CallExpression[]): FunctionNode[] {
  const name = functionName(fn);
  const receivers = calls.flatMap((call) => valuesOf(calledOn(call) ?? call.callee)).map(({ node }) => node);
  const types = familyOf(fn).types.filter(
    (type) => type === ownerOf(fn) || receivers.includes(type) || listSignatures(type, name).length > 0,
  );
  const found = [
    ...familyOf(fn).overridden,
    ...types.flatMap(subtypesOf).flatMap((type) => methodsNamed(type, name)),
    ...types.flatMap((type) => (name ? listLiteralMethods(type, name) : [])),
    ...calls.flatMap((call) => targetsOf(call).functions),
  ];
  return [...new Set(found)].filter((other) => other !== fn);
}

/** An object literal has a type by its shape alone, so each one counts that has the method and stands in a file that names the type. */
function listLiteralMethods(type: Node, name: string): FunctionNode[] {
  const typeName = nameOfType(type);
  return (typeName ? searchLiterals(type, typeName, name) : []).flatMap((literal) =>
    methodsNamed(literal, name),
  );
}

interface Calls {
  readonly calls: readonly CallExpression[];
  /** A place from which other calls may come, with its kind in `reason`. */
  readonly escape: Span | null;
  readonly reason: 'declaredAgain' | 'helperAsValue' | 'unresolvedCall';
  readonly isExported: boolean;
}

/** Includes the calls of the methods that it overrides or implements. A signature may change only after an exhaustive search. */
export function listCalls(fn: FunctionNode, search: Search, isExhaustive = false): Calls {
  const { reach } = search;
  const found = [fn, ...familyOf(fn).overridden].map((method) =>
    isExhaustive ? findCallers(method, reach, { isExhaustive: true }) : callersOf(method, reach),
  );
  const possible = found
    .flatMap((callers) => callers.possible)
    .filter((node) => !isExportOfDependency(node) && !isOfRedisClient(node) && mayName(node, fn))
    .filter((node) => !isOfUnrelatedType(node, fn) && !search.isInert?.(node));
  const confirmed = possible.filter((node) => standsFor(node, fn, search));
  const calls = [
    ...found.flatMap((callers, index) =>
      callers.calls.filter(
        (call) => index === 0 || call.type !== 'CallExpression' || calledOn(call)?.type !== 'Super',
      ),
    ),
    ...confirmed.flatMap((node) => invocationOf(node) ?? []),
  ];
  const passedOn = found
    .flatMap((callers) => callers.passedOn)
    .find((node) => !readsOwnProperty(node) && !search.isInert?.(node));
  const other = passedOn ?? possible.find((node) => !confirmed.includes(node));
  const path = found.find(({ unreadable }) => unreadable)?.unreadable;
  return {
    calls: [...new Set(calls)].filter((call) => call.type === 'CallExpression'),
    escape: other ? spanOf(other) : path ? { path, range: [0, 0] } : null,
    reason: passedOn ? 'helperAsValue' : other && !invocationOf(other) ? 'declaredAgain' : 'unresolvedCall',
    isExported: found.some(({ isExported }) => isExported),
  };
}

/** True for the declaration of a namesake in a type that the method's class cannot satisfy. */
const isOfUnrelatedType = (node: Node, fn: FunctionNode): boolean =>
  (node.type === 'TSMethodSignature' || node.type === 'TSAbstractMethodDefinition') &&
  fn.parent.type === 'MethodDefinition' &&
  !maySatisfy(fn, node);

/** What an installed package exports is not the project's. What its functions return may be, as with a container. */
const isExportOfDependency = (node: Node): boolean =>
  !!invocationOf(node) &&
  valuesOf(node).length > 0 &&
  valuesOf(node).every(
    (one) =>
      one.kind === 'package' && one.member !== null && installedMajor(fileOf(node).path, one.name) !== null,
  );

const isOfRedisClient = (node: Node): boolean =>
  node.type === 'MemberExpression' && libraryOf(node.object, PROJECT) !== null;

/** True for the `lock` of `lock.prefix`, which does not call it. */
const readsOwnProperty = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression' && !['apply', 'bind', 'call', null].includes(propertyName(parent));

/** True if a namesake that the search could not resolve is a declaration of the function, or is shown to call it. */
function standsFor(node: Node, fn: FunctionNode, { record }: Search): boolean {
  const { types, signatures } = familyOf(fn);
  const call = invocationOf(node);
  if (!call)
    return signatures.some((own) => own === node || own.parent === node || own.parent.parent === node);
  const targets = valuesOf(node);
  if (
    targets.some((one) => one.node === fn) &&
    targets.every(({ kind, node: target }) => kind === 'unknown' || (target && isFunction(target)))
  )
    return true;
  const callee = unwrap(node);
  const receivers = callee.type === 'MemberExpression' ? valuesOf(callee.object) : [];
  const isOfFamily = (type: Node | null): boolean => !!type && types.includes(type);
  if (receivers.length > 0 && receivers.every((receiver) => isOfFamily(receiver.node))) return true;
  return record.hasCalled(call, fn);
}

/** True if all callers of the function would be in sight: the project uses its neighbours, or it is dead code of an application. */
export function isInApplication(fn: FunctionNode): boolean {
  const { path: home, project } = fileOf(fn);
  const specifiers = searchPrograms(fn, moduleNameOf(home))
    .flatMap(nodesIn)
    .filter((node) => {
      const text = stringValue(node);
      return text?.includes(moduleNameOf(home)) && project.resolve(fileOf(node).path, text) === home;
    });
  if (specifiers.length === 0 && isInsideApplication(home) && takesText(fn)) return true;
  // A framework may call the methods of an object that it is given. One that the project calls itself is a service.
  const owner = ownerOf(fn);
  return owner
    ? nodesIn(owner).some(
        (other) =>
          isFunction(other) &&
          ownerOf(other) === owner &&
          functionName(other) !== 'constructor' &&
          callersOf(other).calls.some((call) => fileOf(call).path !== home),
      )
    : specifiers.some(importsNames);
}

/** True for the specifier of an `import`, and for that of `const { lock } = require(…)`. A re-export may serve other projects. */
const importsNames = ({ parent }: Node): boolean =>
  parent?.type === 'ImportDeclaration' ||
  (parent?.parent?.type === 'VariableDeclarator' && parent.parent.id.type === 'ObjectPattern');

/** A framework that loads a file by its place passes objects to its handlers and hooks. A lock helper gets its key, or a part of it. */
const takesText = (fn: FunctionNode): boolean =>
  nodesIn(fn.body).some(
    (node) =>
      node.type === 'Identifier' &&
      asParameter(node)?.fn === fn &&
      (isConcatenation(node.parent) ||
        hasType(node, 'string') ||
        !!fileOf(fn).facts().commandOf.get(node.parent)?.keys.includes(node)),
  );
