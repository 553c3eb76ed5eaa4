/**
 * A fix that calls `delIfOwner` in place of `del` adds that method wherever the call may look for it, or nowhere: in each function that
 * the call can run, in those that they forward to, and in the types that declare them.
 */

import { isFunction } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import type { Site } from '../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { calleeName, isClass, unwrap } from '../../../semantic/syntax/ast.ts';
import {
  listSignatures,
  maySatisfy,
  methodsNamed,
  nameOfType,
  subtypesOf,
  supertypesOf,
  type Signature,
} from '../../../semantic/types/contracts.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { parametersOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { DECLARED } from '../../../semantic/reach.ts';
import {
  fileOf,
  isTypeScript,
  nodesIn,
  openProgram,
  projectOf,
  searchPrograms,
} from '../../../semantic/sources.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { getOrInsert } from '../../../support/groups.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { isPublished } from '../../../workspace/manifests.ts';
import { caveatAt, caveatAtStub, decline, type Caveat } from '../../draft/index.ts';
import { forwardToMember } from './stub-members.ts';
import { membersNamed, siblingOf } from '../../../project/description/tests/stubs.ts';
import { followImports } from '../../../project/description/tests/test-files.ts';
import { isOneString, matchKeyArguments, type KeyArgument } from './forwarded-keys.ts';
import { matchImplementation, type Implementation } from './implementations.ts';
import { matchOtherList, type ListParameter } from './one-key.ts';
import {
  declarationOfSignature,
  findCopy,
  findWrapperDeclaration,
  type WrapperDeclaration,
} from './declaration.ts';
import {
  gainsResult,
  matchWrapperCopy,
  returnsReply,
  takesToken,
  tokenPositionOf,
  type WrapperCopy,
} from './copy.ts';

export interface WrapperFamily {
  /** How a call imports its function by name, for the calls that do. */
  readonly imports: ReadonlyMap<CallExpression, WrapperDeclaration>;
  /** The position of the token among the arguments of each call. */
  readonly positions: ReadonlyMap<CallExpression, number>;
  /** The copies that send the script, without those that an earlier fix has written. */
  readonly senders: readonly WrapperCopy[];
  readonly relatives: readonly Relative[];
  /** The functions that have the name of a copy already. */
  readonly reused: readonly Node[];
  /** The classes, literals, interfaces and modules that get a member. */
  readonly gaining: readonly Node[];
  readonly keyArguments: ReadonlyMap<CallExpression, KeyArgument>;
  /** The copies that must lose their `override`, because no base class gets one. */
  readonly withoutBase: readonly Node[];
  /** True if the call has one copy, whose result tells whether the key was changed. */
  readonly showsOutcome: boolean;
  readonly doubts: readonly Caveat[];
}

/** A copy that sends no script itself. */
export type Relative = {
  readonly declaration: WrapperDeclaration;
  /** The position of the token among its parameters. */
  readonly position: number;
  readonly oneKey: ListParameter | null;
} & (Exclude<Implementation, { kind: 'sends' }> | { readonly kind: 'declares'; readonly fn: Signature });

/** Each function and signature that needs a copy, with a call that reaches it. */
interface Members {
  readonly implementations: ReadonlyMap<Implementation, CallExpression>;
  readonly signatures: ReadonlyMap<Signature, CallExpression>;
  readonly doubts: readonly Caveat[];
}

/** @param needsOutcome true if the caller would act on a lost lease */
export function matchWrapperFamily(
  use: JavaScriptUse,
  site: Site | undefined,
  needsOutcome: boolean,
): WrapperFamily {
  const { implementations, signatures, doubts } = collectMembers(use);
  const keepsResult = implementations.size + signatures.size > 1;
  const keyArguments = matchKeyArguments(use, implementations, site);
  const senders = [...implementations].flatMap(([one, call]) => {
    if (one.kind !== 'sends') return [];
    const { listed: key = use.key, isArray = false } = keyArguments.get(call) ?? {};
    const copy = matchWrapperCopy({ ...use, call, command: one.command, key }, site, isArray);
    if (isArray && !copy.oneKey) decline('severalKeys', use.call);
    return { ...copy, keepsResult, call };
  });
  const lists = [...implementations].flatMap(([one, call]) => {
    const [forwarded] = one.kind === 'forwards' ? one.calls : [];
    const list = forwarded
      ? keyArguments.get(forwarded)?.list
      : senders.find(({ fn }) => fn === one.fn)?.oneKey;
    return list ? { fn: one.fn, call, list } : [];
  });
  const positions = matchPositions({ implementations, signatures, doubts });
  const placeToken = (
    fn: FunctionNode | Signature,
    call: CallExpression,
  ): Pick<Relative, 'oneKey' | 'position'> => {
    const [own, beside] = [lists.find((one) => one.fn === fn), lists.find((one) => one.call === call)];
    return {
      position: positions.get(call) ?? call.arguments.length,
      oneKey: own?.list ?? (beside ? matchOtherList(fn, beside.list) : null),
    };
  };
  const relatives: Relative[] = [];
  const imports = new Map<CallExpression, WrapperDeclaration>();
  for (const [one, call] of implementations) {
    if (one.kind !== 'sends')
      relatives.push(matchRelative({ ...one, ...placeToken(one.fn, call) }, call, use));
    const declaration = findWrapperDeclaration(one.fn, call);
    if (declaration?.source) imports.set(call, declaration);
  }
  for (const [fn, call] of signatures) {
    const declaration =
      (takesToken(fn, call) ? declarationOfSignature(fn) : null) ?? decline('wrapperOutOfReach', call);
    relatives.push({ kind: 'declares', fn, declaration, ...placeToken(fn, call) });
  }
  // The copy for one key takes no list, which a forwarder may pass, and which the type of a property would demand.
  const passesOneKey = (call: CallExpression): boolean => {
    const { argument, list, listed } = keyArguments.get(call) ?? {};
    return !!list || !!listed || (!!argument && isOneString(argument));
  };
  const needsList = relatives.find((one) =>
    one.kind === 'forwards'
      ? !one.calls.every(passesOneKey)
      : one.fn.type === 'TSFunctionType' && !one.oneKey,
  );
  if (needsList && lists.length > 0) decline('severalKeys', needsList.fn);
  if (senders.length === 0) decline('sentElsewhere', use.call);
  const all = [...senders, ...relatives];
  const members = all.map(({ declaration }) => declaration.whole);
  const isNew = ({ declaration }: Relative | WrapperCopy): boolean => !findCopy(declaration);
  // A copy from an earlier fix may have dropped a result that no caller read.
  const hasResult = (copy: WrapperCopy): boolean => {
    const written = findCopy(copy.declaration);
    return (
      (returnsReply(copy) || gainsResult(copy)) &&
      (!written || (isFunction(written) && resultsOf(written).length > 0))
    );
  };
  const showsOutcome = needsOutcome && !keepsResult && senders.every(hasResult);
  return {
    imports,
    positions,
    showsOutcome,
    keyArguments,
    senders: senders
      .filter(isNew)
      .map((copy) => (showsOutcome && returnsReply(copy) ? { ...copy, keepsResult: true } : copy)),
    relatives: relatives.filter(isNew),
    reused: all.flatMap(({ fn, declaration }) => (isFunction(fn) ? (findCopy(declaration) ?? []) : [])),
    gaining: all.filter(isNew).flatMap(({ declaration: { whole } }) => findType(whole) ?? []),
    withoutBase: members.filter((member) => overridesNothing(member, members)),
    doubts: relatives.some(isNew) ? doubts : [],
  };
}

const findType = ({ parent }: Node): Node | null | undefined =>
  parent?.type === 'ClassBody' ? parent.parent : parent;

/** All functions and signatures of a call have to take the token in one place. A stand-in ignores it, so it follows the others. */
function matchPositions({ implementations, signatures }: Members): Map<CallExpression, number> {
  const positions = new Map<CallExpression, number>();
  const readers = [...implementations].flatMap(([{ fn, kind }, call]) =>
    kind === 'standsIn' ? [] : { fn, call },
  );
  for (const { fn, call } of [...readers, ...[...signatures].map(([fn, call]) => ({ fn, call }))])
    if (getOrInsert(positions, call, () => tokenPositionOf(fn)) !== tokenPositionOf(fn))
      decline('otherWrapper', fn);
  return positions;
}

function collectMembers(use: JavaScriptUse): Members {
  const functions = new Map<FunctionNode, CallExpression>();
  const signatures = new Map<Signature, CallExpression>();
  const doubts: Caveat[] = [];
  const add = (found: readonly FunctionNode[], call: CallExpression): void => {
    for (const fn of found) if (!functions.has(fn)) functions.set(fn, call);
  };
  const extendType = (type: Node | null, call: CallExpression): void => {
    const name = calleeName(call);
    const owner = findDeclaringType(type, name) ?? decline('wrapperOutOfReach', call);
    add(methodsNamed(owner, name), call);
    const [signature, overload] = listSignatures(owner, name);
    if (overload) decline('wrapperOutOfReach', call);
    if (!signature || signatures.has(signature)) return;
    signatures.set(signature, call);
    add(listImplementers(owner, signature, name), call);
    if (isPublished(fileOf(owner).path)) doubts.push(caveatAt('widerInterface', owner));
    doubts.push(...listTestImplementers(owner, call));
  };
  const follow = (call: CallExpression): void => {
    add(targetsOf(call).functions, call);
    for (const type of listDeclaredTypes(call)) extendType(type, call);
  };
  follow(use.call);
  const implementations = new Map<Implementation, CallExpression>();
  for (const [fn, call] of functions) {
    const implementation = matchImplementation(fn, use);
    implementations.set(implementation, call);
    if (implementation.kind === 'forwards') implementation.calls.forEach(follow);
    // TypeScript rejects a literal with a method that its declared type lacks.
    const [declared] = fn.parent.type === 'Property' ? supertypesOf(fn.parent.parent) : [];
    if (declared) extendType(declared, call);
  }
  return { implementations, signatures, doubts };
}

/** The classes and interfaces in which the compiler looks for a call's method. Null stands for a type that cannot be read. */
export function listDeclaredTypes({ callee }: CallExpression): (Node | null)[] {
  const member = unwrap(callee);
  if (member.type !== 'MemberExpression' || !isTypeScript(member)) return [];
  return valuesOf(member.object, DECLARED).flatMap(({ kind, node }) => {
    if (kind === 'unknown' || kind === 'package') return [null];
    return kind === 'instance' || kind === 'shape' ? [node] : [];
  });
}

/** The type itself, or the nearest one above it, that has a method which is not optional. */
export const findDeclaringType = (type: Node | null, name: string | null): Node | undefined =>
  (type ? [type, ...supertypesOf(type)] : []).find(
    (one) => methodsNamed(one, name).length > 0 || listSignatures(one, name).some(declarationOfSignature),
  );

/** The methods of the classes and literals that are declared to have a type, or that stand beside its name and have its shape. */
function listImplementers(type: Node, signature: Signature, name: string | null): FunctionNode[] {
  const typeName = nameOfType(type);
  const beside = (typeName ? searchPrograms(type, typeName) : [])
    .flatMap(nodesIn)
    .flatMap((node): Node | Node[] => {
      if (node.type === 'NewExpression')
        return valuesOf(node).flatMap((made) => (made.kind === 'instance' ? made.node : []));
      return node.type === 'ObjectExpression' ? node : [];
    });
  return [...new Set([...subtypesOf(type).filter(isClass), ...beside])].flatMap((owner) =>
    methodsNamed(findDeclaringType(owner, name) ?? owner, name).filter(
      (fn) => supertypesOf(owner).includes(type) || maySatisfy(fn, signature),
    ),
  );
}

/** A test's double of the type needs the new method in order to compile, even if its test never reaches the lock. A cast one does not. */
function listTestImplementers(type: Node, call: CallExpression): Caveat[] {
  const [project, typeName, name] = [projectOf(type), nameOfType(type), calleeName(call) ?? ''];
  const copy = name + OWNER_SUFFIX;
  const naming = (typeName ? project.filesContaining(typeName) : []).filter((path) => project.isTest(path));
  const programs = [...followImports(project, naming, (path) => project.isTest(path))]
    .flatMap((path) => openProgram(type, path) ?? [])
    .filter(isTypeScript);
  return membersNamed({ programs }, name)
    .filter((member) => !siblingOf(member, copy) && member.parent.parent.type !== 'TSAsExpression')
    .map((member): Caveat => {
      const owner = member.parent.type === 'ClassBody' ? member.parent.parent : member.parent;
      const edits = supertypesOf(owner).includes(type) ? forwardToMember(member, copy, call) : null;
      return caveatAtStub('widerInterface', member, edits);
    });
}

function matchRelative(
  implementation: Exclude<Implementation, { kind: 'sends' }> & Pick<Relative, 'oneKey' | 'position'>,
  call: CallExpression,
  use: JavaScriptUse,
): Relative {
  const { fn, kind, position, oneKey } = implementation;
  const declaration = findWrapperDeclaration(fn, call);
  const rest = parametersOf(fn).find(({ type }) => type === 'RestElement');
  if (kind === 'forwards' && rest && rest !== oneKey?.parameter) decline('severalKeys', fn);
  // A stand-in's copy ignores the token, so it cannot replace a check.
  const fits =
    kind === 'forwards'
      ? takesToken(fn, call)
      : !use.guard &&
        (parametersOf(fn).length <= position || tokenPositionOf(fn) >= position) &&
        fn.params.every((one) => one.type !== 'RestElement' || one === oneKey?.parameter);
  return declaration && fits ? { ...implementation, declaration } : decline('otherWrapper', fn);
}

function overridesNothing(member: Node, members: readonly Node[]): boolean {
  if (!('override' in member) || !member.override || member.parent.type !== 'ClassBody') return false;
  const bases = supertypesOf(member.parent.parent).filter(isClass);
  return !members.some(({ parent }) => bases.some(({ body }) => body === parent));
}
